"""Requests for an administrator's account, and the colleagues who can vouch for them."""

from __future__ import annotations

from datetime import datetime
from typing import NamedTuple

from sqlalchemy import select

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.appointments.queries import load_unproven
from micro_projects.community.people.appointments.rules import CONFIRMERS
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.community.people.matching import bare
from micro_projects.community.people.models import Person
from micro_projects.community.people.requests import queries as request_queries
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.roll.flat_rules import FlatMatch, compare_flats
from micro_projects.community.places.models import Place
from micro_projects.extensions import db


class Recovery(NamedTuple):
    """An undecided request for an administrator's account."""

    request: PersonRequest
    name: str
    """The administrator's."""
    vouchers: frozenset[int]
    """Who may vouch for it next."""
    has_first_voucher: bool


def find_administrator(place: Place, request: PersonRequest, now: datetime) -> int | None:
    """Return the top administrator whose account a request asks for. Off the roll, their name has to do."""
    details = request_queries.decrypt_form_data(request)
    person_id = request_queries.find_requester(request)
    goes_by_name = person_id is None and "national_id" not in details
    for admin in people_queries.holders(people_queries.list_ancestor_paths(place.path)[0], now, ["admin"]):
        is_named = goes_by_name and bare(admin.name) == bare(details.get("name", ""))
        entry = people_queries.entry_of(admin.person_id) if is_named else None
        lives_elsewhere = entry is not None and (
            entry.place_id != place.id
            or compare_flats(entry.household, details.get("household", "")) is FlatMatch.DIFFERENT
        )
        if not admin.acting and (admin.person_id == person_id or (is_named and not lives_elsewhere)):
            return admin.person_id
    return None


def list_recoveries(now: datetime) -> list[Recovery]:
    """Return the undecided requests. Only the top area's own office holders vouch, never a lower level's."""
    query = (
        select(PersonRequest, Person.public_name, Place.path)
        .join(Person, Person.id == PersonRequest.administrator_id)
        .join(Place, Place.id == PersonRequest.place_id)
        .where(PersonRequest.decided_at.is_(None))
        .order_by(PersonRequest.id)
    )
    rows = db.session.execute(query).all()
    if not rows:
        return []
    tops = {row.path: people_queries.list_ancestor_paths(row.path)[0] for row in rows}
    staff = leave_queries.load_staff(set(tops.values()), now).actors
    unproven = load_unproven(list(staff), now)
    recoveries = []
    for request, name, path in rows:
        colleagues = frozenset(
            key
            for key, person in staff.items()
            if person.holds_own(CONFIRMERS, tops[path])
            and key not in unproven
            and key != request.administrator_id
        )
        recoveries.append(
            Recovery(request, name, colleagues - {request.vouched_by}, request.vouched_by in colleagues)
        )
    return recoveries

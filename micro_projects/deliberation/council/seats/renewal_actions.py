"""Replace a whole council after its re-election, or reinstate one member."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from itertools import count

from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import term_queries
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.committee.actions import dissolve_committee
from micro_projects.deliberation.council.seats import actions, election_actions, member_actions, queries
from micro_projects.deliberation.council.seats.change_records import close_vacancy, note_vacancy
from micro_projects.deliberation.council.seats.models import CouncilMember, CouncilSeat
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.web import slips
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_TOO_LATE = N_("原席位已有人接任、已撤销或任期已满，不予恢复。")


def replace_members(
    by: Actor,
    place: Place,
    person_ids: Sequence[int],
    *,
    chosen: str,
    until_on: date,
    seat_name: str,
    now: datetime,
) -> None:
    """End every term today and seat these people in order. The caller has checked that `by` is a second person.

    Seats called `seat_name` are added or abolished to fit; any other that is left over becomes vacant.
    """
    today = now.astimezone(ZONE).date()
    election_actions.void_superseded(by, place, now)
    dissolve_committee(by, place.id, election_actions.SUPERSEDED, now)
    for term in term_queries.list_unexpired(place.id, "council_member", today):
        people_actions.end_role_holding(by, term, max(today, term.from_on), now)
    seats = list(queries.seats(place.id, today))
    free_numbers = (
        number
        for number in count(seats[-1].number + 1 if seats else 1)
        if not queries.number_taken(place.id, number)
    )
    while len(seats) < len(person_ids):
        seats.append(
            actions.make_seat(
                by, place, next(free_numbers), kind="group", name=seat_name, grid=None, from_on=today, now=now
            )
        )
    for seat, person_id in zip(seats, person_ids, strict=False):
        member_actions.seat_member(
            by, place, person_id, seat, chosen, from_on=today, until_on=until_on, now=now, confirmed_by=by.id
        )
    for seat in seats[len(person_ids) :]:
        close_vacancy(seat, now)
        if seat.name == seat_name and seat.from_on < today:
            seat.until_on = today
        else:
            note_vacancy(by, place, seat, today, now, early=False)


def reinstate_member(
    by: Actor, former: RoleHolding, from_on: date, until_on: date | None, now: datetime
) -> bool:
    """Resume a term ended in error. The caller has checked that `by` is a second person."""
    member = db.session.get(CouncilMember, former.id)
    if member is None:  # the role predates seats
        people_actions.add_role_holding(
            by, former.place_id, former.person_id, former.role, from_on, until_on, now, confirmed_by=by.id
        )
        return True
    seat = db.session.get_one(CouncilSeat, member.seat_id)
    vacancy = queries.open_vacancy(seat.id)
    if seat.until_on or (vacancy and not vacancy.early) or queries.is_occupied(seat.id, from_on, until_on):
        return False
    place = db.session.get_one(Place, seat.place_id)
    if vacancy:
        election_actions.void_for_reinstatement(by, place, vacancy.id, now)
    member_actions.seat_member(
        by, place, member.person_id, seat, member.chosen, from_on, until_on, now, confirmed_by=by.id
    )
    return True


def reinstate_after_dispute(by: Actor, holding_id: int, term_until: str, now: datetime) -> None:
    """Give a seat back to a member whose departure an examiner found untrue, or warn that it is too late."""
    former = db.session.get_one(RoleHolding, holding_id)
    since = max(now.astimezone(ZONE).date(), former.until_on or date.min)
    until_on = date.fromisoformat(term_until) if term_until else None
    is_over = (until_on or date.max) <= since
    is_back = former.person_id in queries.in_office(former.place_id, since, until_on)
    if not is_back and (is_over or not reinstate_member(by, former, since, until_on, now)):
        slips.warn(build_message(_TOO_LATE))

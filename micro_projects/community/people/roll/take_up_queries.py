"""Count who has joined a community, and how."""

from __future__ import annotations

from sqlalchemy import func, select

from micro_projects.community.people.invitations.queries import has_imported_list
from micro_projects.community.people.models import Account, RollEntry
from micro_projects.community.people.requests.join_models import JoinApplication
from micro_projects.community.people.requests.join_queries import joins_by_link
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.roll.take_up_rules import Share, TakeUp, count_by_building
from micro_projects.community.places.models import Place
from micro_projects.extensions import db


def load_take_up(place: Place) -> TakeUp:
    """Return a community's counts, in a constant number of queries."""
    can_sign_in = (Account.password_hash != "") & Account.closed_at.is_(None)
    homes = db.session.execute(
        select(RollEntry.household, func.count().filter(can_sign_in), func.count())
        .outerjoin(Account, Account.person_id == RollEntry.person_id)
        .where(RollEntry.place_id == place.id, RollEntry.removed_at.is_(None))
        .group_by(RollEntry.household)
        .order_by(RollEntry.household)
    ).all()
    flats = {flat: joined > 0 for flat, joined, _total in homes if flat}
    is_admitted = (PersonRequest.kind == "register") & (PersonRequest.outcome == "confirmed")
    is_waiting = PersonRequest.decided_at.is_(None)
    applied, admitted, waiting = db.session.execute(
        select(
            func.count(JoinApplication.id), func.count().filter(is_admitted), func.count().filter(is_waiting)
        )
        .outerjoin_from(PersonRequest, JoinApplication, JoinApplication.id == PersonRequest.id)
        .where(PersonRequest.place_id == place.id)
    ).one()
    return TakeUp(
        people=Share(sum(home[1] for home in homes), sum(home[2] for home in homes)),
        flats=Share(sum(flats.values()), len(flats)),
        buildings=count_by_building(flats.items()),
        has_list=has_imported_list(place.id),
        by_link=joins_by_link(place),
        applied=applied,
        admitted=admitted,
        waiting=waiting,
    )

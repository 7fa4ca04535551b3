"""Queries on members' declared interests."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from datetime import date
from typing import Any, NamedTuple

from sqlalchemy import Executable, or_, select

from micro_projects.community.people import directory
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.identity import phone_forms
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.deliberation.council.recusals.interest_rules import NO_INTEREST
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found


class DeclaredInterest(NamedTuple):
    """The public fields of a declaration of interest."""

    id: int
    person_id: int
    kind: str
    text: str
    organisation: str
    credit_code: str
    relation: str
    since_on: date
    until_on: date | None
    placed: bool
    """Whether a location was recorded. The location itself stays encrypted."""


def _list_register_columns() -> tuple[Any, ...]:
    """Return the columns selected for the register of interests; a location shows only as present or not."""
    return (
        Interest.id,
        Interest.person_id,
        Interest.kind,
        Interest.text_told,
        Interest.organisation,
        Interest.credit_code,
        Interest.relation,
        Interest.since_on,
        Interest.until_on,
        Interest.point.is_not(None),
    )


def register(place_id: int, on: date, *, ended: bool = False) -> dict[int, list[DeclaredInterest]]:
    """Return a community's declarations of interest not ended by `on`, keyed by person id; `ended` includes all."""
    query = select(*_list_register_columns()).where(Interest.place_id == place_id)
    if not ended:
        query = query.where(or_(Interest.until_on.is_(None), Interest.until_on > on))
    by_person: dict[int, list[DeclaredInterest]] = defaultdict(list)
    for row in db.session.execute(query.order_by(Interest.id)):
        by_person[row[1]].append(DeclaredInterest(*row))
    return by_person


def get_own_interest(place_id: int, person_id: int, interest_id: int) -> Interest:
    row = db.session.get(Interest, interest_id)
    own_row = (
        row if row and (row.place_id, row.person_id, row.until_on) == (place_id, person_id, None) else None
    )
    return require_found(own_row, NO_INTEREST)


def running(place_id: int, person_id: int) -> Sequence[Interest]:
    query = select(Interest).where(
        Interest.place_id == place_id, Interest.person_id == person_id, Interest.until_on.is_(None)
    )
    return db.session.scalars(query.order_by(Interest.id)).all()


def undeclared(person_id: int, place_ids: Sequence[int]) -> list[str]:
    """Return the codes of those communities in `place_ids` where the person has no current declaration of interest."""
    return list(db.session.scalars(*_select_undeclared(person_id, place_ids)))


@built_once
def _select_undeclared(person_id: int, place_ids: Sequence[int]) -> Executable:
    declarations = select(Interest.id).where(
        Interest.place_id == Place.id, Interest.person_id == person_id, Interest.until_on.is_(None)
    )
    query = select(Place.code).where(Place.id.in_(place_ids), ~declarations.exists()).order_by(Place.code)
    return query


def find_relative(place: Place, phone_or_code: str, name: str) -> int | None:
    """Return the id of the person with this name and phone or roll code. A name alone would reveal the roll."""
    for person in directory.list_namesakes(place, name.strip()):
        if person.phone and phone_forms(person.phone) & phone_forms(phone_or_code):
            return person.id
    return on_roll(phone_or_code, name)


def on_roll(code: str, name: str) -> int | None:
    """Return the id of the person on the roll whose entry code and name both match, or None."""
    query = select(RollEntry.person_id).where(RollEntry.code == code.strip(), RollEntry.removed_at.is_(None))
    person_id = db.session.scalar(query)
    if person_id is None or people_queries.secret(person_id, "name") != name.strip():
        return None
    return person_id

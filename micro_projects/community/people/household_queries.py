"""Queries for household members, according to the roll."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from sqlalchemy import Select, select

from micro_projects.community.people.models import RollEntry
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.extensions import db


def select_households(people: Select[int] | Collection[int]) -> Select[int]:
    own_entry = get_alias(RollEntry, "mine")
    member_entry = get_alias(RollEntry, "theirs")
    return (
        select(member_entry.person_id)
        .join(
            own_entry,
            (own_entry.place_id == member_entry.place_id) & (own_entry.household == member_entry.household),
        )
        .where(own_entry.person_id.in_(people), own_entry.household != "")
        .where(own_entry.removed_at.is_(None), member_entry.removed_at.is_(None))
    )


def with_households(people: Collection[int]) -> set[int]:
    return {*people, *db.session.scalars(*_select_with_households(list(people)))} if people else set()


def load_households(people: Collection[int]) -> dict[int, set[int]]:
    """Return each person's household, including themselves, in one query."""
    households = {person_id: {person_id} for person_id in people}
    query = select_households(list(people)).add_columns(get_alias(RollEntry, "mine").person_id)
    for member_id, person_id in db.session.execute(query):
        households[person_id].add(member_id)
    return households


@built_once
def _select_with_households(people: Sequence[int]) -> Select[int]:
    return select_households(people)

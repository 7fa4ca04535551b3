"""Match a household typed by staff against those on the roll."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from functools import lru_cache

from sqlalchemy import ColumnElement, func, select

from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.flat_rules import folded, pair_alike_flats
from micro_projects.community.people.roll.household_rules import Spellings, in_grid
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.tables.cell_types import compact


def match_household(place_id: int, typed: str, grid_id: int | None = None, but: int = 0) -> tuple[str, bool]:
    """Return the roll's spelling of a typed household, and whether anyone other than the entry `but` lives there."""
    query = select(RollEntry.household, RollEntry.grid_id).where(
        RollEntry.place_id == place_id,
        _may_be_spelling_of(typed),
        RollEntry.removed_at.is_(None),
        RollEntry.id != but,
    )
    candidates = [(row[0], row[1]) for row in db.session.execute(query.distinct())]
    if grid_id and any(candidate_grid == grid_id for _, candidate_grid in candidates):
        full_number = in_grid(typed, db.session.get_one(Place, grid_id).name)
        typed = (
            full_number
            if any(folded(spelling) == folded(full_number) for spelling, _ in candidates)
            else typed
        )
    household = Spellings(candidates).written(typed, grid_id)
    return household, any(household == spelling for spelling, _ in candidates if spelling)


def list_spellings(place_id: int, typed: str) -> set[str]:
    """Return the typed household and all equivalent spellings on a community's roll, past or present, in one query."""
    plain = compact(typed)
    query = (
        select(RollEntry.household)
        .where(RollEntry.place_id == place_id, _may_be_spelling_of(plain))
        .distinct()
    )
    return {
        typed,
        *(
            spelling
            for spelling in db.session.scalars(query)
            if spelling and folded(spelling) == folded(plain)
        ),
    }


def list_alike_flats(place_id: int) -> Sequence[tuple[str, str]]:
    """Return the pairs of a roll's flats that may be one flat, the more usual spelling first."""
    query = (
        select(RollEntry.household)
        .filter_by(place_id=place_id, removed_at=None)
        .group_by(RollEntry.household)
    )
    return _pair_flats(tuple(db.session.scalars(query.order_by(func.min(RollEntry.id)))))


@lru_cache(maxsize=16)  # task lists ask again and again about an unchanged roll
def _pair_flats(flats: tuple[str, ...]) -> Sequence[tuple[str, str]]:
    return tuple(pair_alike_flats(flats))


def list_members(place_id: int, flats: Collection[str]) -> Sequence[RollEntry]:
    query = (
        select(RollEntry).filter_by(place_id=place_id, removed_at=None).where(RollEntry.household.in_(flats))
    )
    return db.session.scalars(query.order_by(RollEntry.id)).all()


def other_grids(entry: RollEntry, household: str = "") -> list[str]:
    """Return the names of the other grids in which the entry's household (or `household`) has members."""
    household = household or entry.household
    if not household or entry.grid_id is None:
        return []
    grids = select(RollEntry.grid_id).where(
        RollEntry.place_id == entry.place_id, RollEntry.household == household, RollEntry.removed_at.is_(None)
    )
    query = select(Place.name).where(Place.id.in_(grids), Place.id != entry.grid_id)
    return list(db.session.scalars(query.order_by(Place.id)))


def _may_be_spelling_of(household: str) -> ColumnElement[bool]:
    """Return the SQL condition that a household may be the same.

    Match on the last number only: earlier ones may be Chinese numerals, which `folded` compares.
    """
    numbers = re.findall("[0-9]+", folded(household))
    is_identical = RollEntry.household == household
    return is_identical | RollEntry.household.contains(numbers[-1]) if numbers else is_identical

"""A household that is typed at the counter, beside those that the roll has."""

from __future__ import annotations

import re

from sqlalchemy import select

from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.household_rules import Spellings, folded
from micro_projects.extensions import db


def as_kept(place_id: int, typed: str, grid_id: int | None = None, but: int = 0) -> tuple[str, bool]:
    """How it is written on a community's roll, and whether somebody lives there, `but` that entry. One statement."""
    numbers = re.findall("[0-9]+", folded(typed))
    query = select(RollEntry.household, RollEntry.grid_id).where(
        RollEntry.place_id == place_id,
        RollEntry.household.like("%".join(["", *numbers, ""])) if numbers else RollEntry.household == typed,
        RollEntry.removed_at.is_(None),
        RollEntry.id != but,
    )
    there = [(row[0], row[1]) for row in db.session.execute(query.distinct())]
    household = Spellings(there).written(typed, grid_id)
    return household, any(household == one for one, _ in there if one)

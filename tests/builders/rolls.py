"""Builders for roll import files."""

from __future__ import annotations

from micro_projects.community.people import queries
from micro_projects.community.people.roll.rules import RollLine
from support.lookups import list_roll_entries


def roll_lines(place_id: int) -> list[RollLine]:
    """Return the demo's roll as import rows."""
    entries = list_roll_entries(place_id)
    names = queries.secrets([entry.person_id for entry in entries], "name")
    phones = queries.secrets([entry.person_id for entry in entries], "phone")
    return [
        RollLine(
            n + 2,
            names[e.person_id],
            f"DEMO{n:08d}",
            phones[e.person_id],
            e.household,
            e.grid_id,
            e.age_band,
            e.sex,
        )
        for n, e in enumerate(entries)
    ]

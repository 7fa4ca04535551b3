"""The buildings that the joining form offers. They come from imported lists alone, so that they reveal nobody."""

from __future__ import annotations

from collections import defaultdict

from flask import current_app
from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.flat_rules import folded, split_flat
from micro_projects.community.people.roll.household_rules import door_order
from micro_projects.extensions import db

_FEWEST_FLATS = 5
"""A smaller building would point to its households."""


def list_offered_buildings(place_id: int) -> list[str]:
    """Return the buildings and units of a community as its last import left them, in their natural order."""
    imports = (
        AuditEntry.subject_id.is_(None),
        AuditEntry.place_id == place_id,
        AuditEntry.act == "people.import_roll",
    )
    count, last_at = db.session.execute(select(func.count(), func.max(AuditEntry.at)).where(*imports)).one()
    # Anybody can open the form, so a process reads the whole roll only once for each import.
    known: dict[int, tuple[int, list[str]]] = current_app.extensions.setdefault("offered_buildings", {})
    if count and known.get(place_id, (0,))[0] != count:
        query = select(RollEntry.household).where(
            RollEntry.place_id == place_id,
            RollEntry.added_at.in_(select(AuditEntry.at).where(*imports)),
            RollEntry.removed_at.is_(None) | (RollEntry.removed_at > last_at),
        )
        known[place_id] = count, _group_flats(sorted(db.session.scalars(query.distinct())))
    return known[place_id][1] if count else []


def _group_flats(flats: list[str]) -> list[str]:
    spellings: dict[str, str] = {}
    doors: defaultdict[str, set[str]] = defaultdict(set)
    for parts in map(split_flat, flats):
        building = spellings.setdefault(folded(parts.building), parts.building)
        doors[building].add(folded(parts.door))
    return sorted(
        (building for building in doors if building and len(doors[building]) >= _FEWEST_FLATS), key=door_order
    )

"""Find residents by name, so that their flats can be compared (`flat_rules.py`), or by flat."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from itertools import chain
from typing import NamedTuple

from sqlalchemy import select, union

from micro_projects.community.people import queries
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll import blind_index
from micro_projects.community.people.roll.blind_index_rules import plain
from micro_projects.community.people.roll.comparison_rules import simplify_name
from micro_projects.community.people.roll.models import RollClue
from micro_projects.extensions import db
from micro_projects.kernel.chinese import list_traditional_spellings


class Namesake(NamedTuple):
    entry: RollEntry
    person_id: int
    name: str
    """The full name as stored, which only staff may see."""
    flat: str


def find_namesakes(community_id: int, names: Collection[str]) -> dict[str, list[Namesake]]:
    """Return the community's residents of each name.

    Every name is a key. Spaces, case, width and traditional characters are ignored.
    """
    simplified = {simplify_name(name) for name in names}
    spellings = {*map(plain, names), *simplified, *chain(*map(list_traditional_spellings, simplified))}
    marks = {blind_index.mark(community_id, f"name:{spelling}") for spelling in spellings}
    indexed = select(RollClue.entry_id).where(RollClue.place_id == community_id, RollClue.mark.in_(marks))
    # the scheduler indexes imported entries a little later
    unindexed = select(RollEntry.id).where(RollEntry.has_clues.is_(None), RollEntry.removed_at.is_(None))
    query = select(RollEntry).where(
        RollEntry.id.in_(union(indexed, unindexed)),
        RollEntry.place_id == community_id,
        RollEntry.removed_at.is_(None),
    )
    entries = db.session.scalars(query.order_by(RollEntry.id)).all()
    stored_names = queries.secrets([entry.person_id for entry in entries], "name")
    by_name: defaultdict[str, list[Namesake]] = defaultdict(list)
    for entry in entries:
        if name := stored_names.get(entry.person_id):
            by_name[simplify_name(name)].append(Namesake(entry, entry.person_id, name, entry.household))
    return {name: by_name[simplify_name(name)] for name in names}


def list_housemates(person_id: int) -> Sequence[RollEntry]:
    """Return the entries at a resident's flat, their own included, oldest first; none if they have no flat."""
    entry = queries.entry_of(person_id)
    if entry is None or not entry.household:
        return []
    query = select(RollEntry).filter_by(place_id=entry.place_id, household=entry.household, removed_at=None)
    return db.session.scalars(query.order_by(RollEntry.added_at, RollEntry.id)).all()

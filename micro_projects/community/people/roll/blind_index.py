"""Store and query the blind indexes (clues) for partial search on the roll."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from functools import cache
from typing import NamedTuple

from sqlalchemy import delete, exists, select, update

from micro_projects.community.people import queries
from micro_projects.community.people.encrypted_field_queries import sealed_fields
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll import blind_index_rules, change_detection
from micro_projects.community.people.roll.blind_index_rules import SearchableDetails
from micro_projects.community.people.roll.models import RollClue
from micro_projects.db import bulk
from micro_projects.extensions import db

OPENED = ("name", "phone", "national_id")


def mark(place_id: int, clue: str) -> int:
    """Return the 64-bit keyed hash of a search key such as `tail:7224`; it differs by community."""
    return int.from_bytes(queries.vault().index(f"clue:{place_id}", clue)[:8], "big", signed=True)


def marks(place_id: int, known: SearchableDetails) -> list[int]:
    return [mark(place_id, clue) for clue in blind_index_rules.clues(known)]


def decrypt_search_fields(person_ids: Sequence[int]) -> dict[int, dict[str, str]]:
    """Return name, phone and partial ID number by person id. Display only their last digits."""
    opener = cache(queries.vault().opener)
    by_person = {person: dict.fromkeys(OPENED, "") for person in person_ids}
    for person, kind, sealed, wrapped in sealed_fields(person_ids, OPENED):
        by_person[person][kind] = opener(wrapped)(kind, sealed)
    return by_person


def build_searchable_details(entry: RollEntry, secrets: Mapping[str, str]) -> SearchableDetails:
    return SearchableDetails(secrets["name"], secrets["phone"], entry.household, secrets["national_id"])


class PreparedIndex(NamedTuple):
    """Computed clue rows for roll entries, and the audit id as of which they were read."""

    ids: list[int]
    rows: list[tuple[int, int, int]]
    seen: int


def prepare(entries: Sequence[RollEntry]) -> PreparedIndex:
    """Compute the blind index rows from the entries' current details, without storing them."""
    since = change_detection.get_last_audit_id()
    secrets = decrypt_search_fields([entry.person_id for entry in entries])
    rows = [
        (entry.place_id, key_hash, entry.id)
        for entry in entries
        for key_hash in marks(entry.place_id, build_searchable_details(entry, secrets[entry.person_id]))
    ]
    return PreparedIndex([entry.id for entry in entries], sorted(rows), since)


def put(ready: PreparedIndex) -> None:
    """Replace roll entries' partial-search blind indexes with the prepared ones, and mark the entries as indexed."""
    forget(ready.ids)
    bulk.insert_rows(RollClue, "place_id mark entry_id", ready.rows)
    indexed = update(RollEntry).where(RollEntry.id.in_(ready.ids)).values(has_clues=True)
    db.session.execute(indexed.execution_options(unrecorded=True))


def forget(entry_ids: Sequence[int]) -> None:
    for start in range(0, len(entry_ids), 500):
        db.session.execute(delete(RollClue).where(RollClue.entry_id.in_(entry_ids[start : start + 500])))


def find_entries_by_key(place_id: int, clues: Iterable[str], most: int) -> dict[str, set[int]]:
    """Return the entry ids for each partial-search key, reading at most `most` rows in one query."""
    by_mark = {mark(place_id, clue): clue for clue in clues}
    query = select(RollClue.mark, RollClue.entry_id).where(
        RollClue.place_id == place_id, RollClue.mark.in_(by_mark)
    )
    ids_by_key: dict[str, set[int]] = {clue: set() for clue in by_mark.values()}
    for key_hash, entry_id in db.session.execute(query.limit(most)):
        ids_by_key[by_mark[key_hash]].add(entry_id)
    return ids_by_key


def left_behind() -> Sequence[int]:
    """Return the removed entries that still have indexes, as they briefly do in a large import."""
    removed = select(RollEntry.id).where(RollEntry.removed_at.is_not(None), RollEntry.has_clues.is_(True))
    return db.session.scalars(removed.where(exists().where(RollClue.entry_id == RollEntry.id))).all()

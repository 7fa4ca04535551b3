"""Find people who were removed from a roll, so that nobody returns to it unremarked."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import exists, select
from sqlalchemy.orm import aliased

from micro_projects.community.people import queries
from micro_projects.community.people.matching import fold_name
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.flat_rules import FlatIndex, FlatMatch, compare_flats
from micro_projects.community.people.roll.resident_rules import (
    ABANDONED,
    MERGED,
    MOVED_AWAY,
    NOT_IN_FILE,
    REASONS,
    STAGED,
    WAS_REMOVED,
)
from micro_projects.community.people.rules import VOTE_JOINED
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

_BATCH_SIZE = 500


@dataclass(frozen=True, slots=True)
class RemovedResident:
    """Somebody's last entry on a roll that they have left. Only staff may see it."""

    entry_id: int
    code: str
    """The entry's public code."""
    person_id: int
    name: str
    flat: str
    reason: str
    removed_at: datetime

    def describe(self, message: str = WAS_REMOVED) -> Sentence:
        """Return a message that says who was removed, when and why."""
        day = {"day": self.removed_at.astimezone(ZONE).date().isoformat()}
        reason = (
            build_message(self.reason) if self.reason in (*REASONS, NOT_IN_FILE, MOVED_AWAY) else self.reason
        )
        return build_message(message, name=self.name, household=self.flat, day=day, reason=reason)


def find_removed(
    community_id: int, claims: Collection[tuple[str, str]]
) -> dict[tuple[str, str], list[RemovedResident]]:
    """Return for each (name, flat) the removed residents of that name whose flat may be that one, latest first.

    Every claim is a key. Merged duplicates, erased people and those who are back on this roll are left out.
    """
    entries = _load_last_entries(community_id) if claims else []
    index = FlatIndex(entry.household for entry in entries)
    alike = {flat: {"", flat, *index.find_near(flat)} for _name, flat in claims} if entries else {}
    wanted = set().union(*alike.values())
    by_name: defaultdict[str, list[RemovedResident]] = defaultdict(list)
    for resident in _add_names([entry for entry in entries if entry.household in wanted]):
        by_name[fold_name(resident.name)].append(resident)
    return {
        (name, flat): [
            resident
            for resident in by_name[fold_name(name)]
            if resident.flat in alike[flat] and compare_flats(flat, resident.flat) is not FlatMatch.DIFFERENT
        ]
        for name, flat in claims
    }


def find_removed_people(community_id: int, person_ids: Collection[int]) -> dict[int, RemovedResident]:
    wanted = set(person_ids)
    entries = (
        [entry for entry in _load_last_entries(community_id) if entry.person_id in wanted] if wanted else []
    )
    return {resident.person_id: resident for resident in _add_names(entries)}


def _load_last_entries(community_id: int) -> list[RollEntry]:
    current = aliased(RollEntry)
    is_back = exists().where(
        current.person_id == RollEntry.person_id,
        current.place_id == community_id,
        current.removed_at.is_(None),
    )
    query = select(RollEntry).where(
        RollEntry.place_id == community_id, RollEntry.removed_at.is_not(None), ~is_back
    )
    last: dict[int, RollEntry] = {}
    for entry in db.session.scalars(query.order_by(RollEntry.removed_at.desc(), RollEntry.id.desc())):
        if not (entry.removed_reason or "").startswith((STAGED, ABANDONED)):
            last.setdefault(entry.person_id, entry)
    return [entry for entry in last.values() if entry.removed_reason not in (MERGED, VOTE_JOINED)]


def _add_names(entries: Sequence[RollEntry]) -> list[RemovedResident]:
    names: dict[int, str] = {}
    for start in range(0, len(entries), _BATCH_SIZE):
        names |= queries.secrets([entry.person_id for entry in entries[start : start + _BATCH_SIZE]], "name")
    return [
        RemovedResident(
            entry.id,
            entry.code,
            entry.person_id,
            names[entry.person_id],
            entry.household,
            entry.removed_reason or "",
            entry.removed_at,
        )
        for entry in entries
        if entry.removed_at and names.get(entry.person_id)
    ]

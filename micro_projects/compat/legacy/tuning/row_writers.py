"""The parts of four actions that could run before the write lock was taken."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import exists, update
from sqlalchemy.orm import aliased

from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll import blind_index
from micro_projects.community.people.roll.import_encryption import StagedEntries
from micro_projects.deliberation.viewpoints.closing_actions import anonymise_batch
from micro_projects.extensions import db
from micro_projects.voting.decryption.actions import DecryptedBallots, _insert_records


def write_clues(ready: blind_index.PreparedIndex, _now: datetime) -> bool:
    """Store the prepared search index of roll entries."""
    blind_index.put(ready)
    return True


def let_in(place_id: int, ahead: StagedEntries, now: datetime) -> bool:
    """Activate the staged roll entries of people who are on no other roll."""
    other = aliased(RollEntry)
    staged = update(RollEntry).where(
        RollEntry.place_id == place_id,
        RollEntry.id >= ahead.first_entry,
        RollEntry.removed_reason == ahead.mark,
        ~exists().where(other.person_id == RollEntry.person_id, other.removed_at.is_(None)),
    )
    db.session.execute(
        staged.values(added_at=now, removed_at=None, removed_reason=None),
        execution_options={"synchronize_session": False},
    )
    return True


def write_cut(conversation_id: int, _now: datetime | None = None) -> bool:
    """Anonymise some answers to a closed viewpoint survey, and return whether any were left."""
    return anonymise_batch(conversation_id)


def write_records(round_id: int, found: DecryptedBallots, _now: datetime) -> int:
    """Store a round's cast-vote records and return their number."""
    _insert_records(round_id, found.records)
    return len(found.records)

"""Optimistic concurrency for rolls: use the audit trail to detect changes since a roll was read."""

from __future__ import annotations

import json

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people.roll.rules import ROLL_MOVED
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require

ACTS = (
    "people.add_resident",
    "people.import_roll",
    "people.join",
    "people.mend_resident",
    "people.refuse_removal",
    "people.remove_from_roll",
    "people.restore_entry",
)


def get_last_audit_id() -> int:
    """Return the latest audit entry id (0 if none). Call this before reading the roll."""
    return db.session.scalar(select(func.max(AuditEntry.id))) or 0


def is_unchanged(since: int) -> bool:
    """Return whether no roll has changed.

    `since` is an audit entry. The answer is conclusive only inside a write transaction.
    """
    query = select(AuditEntry.id).where(AuditEntry.id > since, AuditEntry.act.in_(ACTS))
    return db.session.scalar(query.limit(1)) is None


def require_same(since: int) -> None:
    """Raise `Refused` if any roll has changed after the audit entry `since`. Call inside the write transaction."""
    require(is_unchanged(since), ROLL_MOVED)


def find_corrected_entries(since: int) -> set[int]:
    query = select(AuditEntry.facts).where(AuditEntry.id > since, AuditEntry.act == "people.mend_resident")
    return {json.loads(facts)["entry"] for facts in db.session.scalars(query)}

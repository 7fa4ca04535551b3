"""Whether anything about who stands on a roll changed since it was read: what was made ready may be out of date."""

from __future__ import annotations

import json

from sqlalchemy import func, select

from micro_projects.community.journal.models import JournalEntry
from micro_projects.community.people.roll.rules import ROLL_MOVED
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require

ACTS = (
    "people.add_resident",
    "people.import_roll",
    "people.join",
    "people.mend_resident",
    "people.remove_from_roll",
)


def get_last_audit_id() -> int:
    """The journal's last number; read it before the roll."""
    return db.session.scalar(select(func.max(JournalEntry.id))) or 0


def same(since: int) -> bool:
    """Within an act: whether nobody was put on a roll, taken off or mended after `since`."""
    query = select(JournalEntry.id).where(JournalEntry.id > since, JournalEntry.act.in_(ACTS))
    return db.session.scalar(query.limit(1)) is None


def require_same(since: int) -> None:
    """Within an act: refuse when the roll is not the same."""
    require(same(since), ROLL_MOVED)


def mended(since: int) -> set[int]:
    """The entries that somebody mended after `since`."""
    query = select(JournalEntry.facts).where(
        JournalEntry.id > since, JournalEntry.act == "people.mend_resident"
    )
    return {json.loads(facts)["entry"] for facts in db.session.scalars(query)}

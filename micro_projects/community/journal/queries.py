"""Reading the journal."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime, timedelta
from functools import cache

from sqlalchemy import Executable, Integer, column, func, select

from micro_projects.community.journal.models import HasState, JournalEntry, SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject

_NEWEST = select(func.max(JournalEntry.id))
LATELY = timedelta(hours=2)
"""Longer than the hour after which the clock asks again anyway."""


def newest_act(now: datetime) -> int | None:
    """The last row of the journal: work `turns_on` it that a step which is not disclosed can make due."""
    return db.session.scalar(_NEWEST)


@cache
def moved_lately(model: type[HasState]) -> Callable[[datetime], object]:
    """Work `turns_on` this that only a step of such a row makes due. Its `state_since` needs an index."""
    return lambda now: {tuple(row) for row in db.session.execute(*_moved(now - LATELY, now, model=model))}


@built_once
def _moved(since: datetime, now: datetime, *, model: type[HasState]) -> Executable:
    query = select(column("id", Integer), model.state, model.state_since)
    return query.where(model.state_since > since, model.state_since <= now)


def was_done(act: str, since: datetime) -> bool:
    """Whether anybody did it since then."""
    query = select(JournalEntry.id).where(JournalEntry.at > since, JournalEntry.act == act)
    return db.session.scalar(query.limit(1)) is not None


def history(ref: Subject) -> Sequence[JournalEntry]:
    """Every act on a subject, oldest first."""
    query = select(JournalEntry).where(
        JournalEntry.subject_id == ref.id, JournalEntry.subject_kind == ref.kind
    )
    return db.session.scalars(query.order_by(JournalEntry.id)).all()


def subject(kind: str, code: str) -> SubjectRow | None:
    """The subject people call `code`."""
    return db.session.scalar(select(SubjectRow).where(SubjectRow.kind == kind, SubjectRow.code == code))

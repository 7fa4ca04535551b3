"""Queries on the audit trail."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime, timedelta
from functools import cache

from sqlalchemy import Executable, Integer, column, func, select

from micro_projects.community.audit_trail.models import AuditEntry, HasState, SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject

_NEWEST = select(func.max(AuditEntry.id))
LATELY = timedelta(hours=2)
"""Window of `watch_recent_transitions`; longer than the hour after which the scheduler rechecks anyway."""


def newest_act(now: datetime) -> int | None:
    """Return the id of the latest audit entry.

    The scheduler watches this audit entry id to recheck jobs that any action can make due.
    """
    return db.session.scalar(_NEWEST)


@cache
def watch_recent_transitions(model: type[HasState]) -> Callable[[datetime], object]:
    """Return a function of `now` that gives the (id, state, time) of the model's rows that changed state in the
    last two hours; the scheduler rechecks a job when that changes.

    The model's `state_since` needs an index.
    """
    return lambda now: {
        tuple(row) for row in db.session.execute(*_select_recent_transitions(now - LATELY, now, model=model))
    }


@built_once
def _select_recent_transitions(since: datetime, now: datetime, *, model: type[HasState]) -> Executable:
    query = select(column("id", Integer), model.state, model.state_since)
    return query.where(model.state_since > since, model.state_since <= now)


def was_done(act: str, since: datetime) -> bool:
    query = select(AuditEntry.id).where(AuditEntry.at > since, AuditEntry.act == act)
    return db.session.scalar(query.limit(1)) is not None


def history(ref: Subject) -> Sequence[AuditEntry]:
    query = select(AuditEntry).where(AuditEntry.subject_id == ref.id, AuditEntry.subject_kind == ref.kind)
    return db.session.scalars(query.order_by(AuditEntry.id)).all()


def subject(kind: str, code: str) -> SubjectRow | None:
    return db.session.scalar(select(SubjectRow).where(SubjectRow.kind == kind, SubjectRow.code == code))

"""Upgrades as rows of `due_work`, so that a backup and every host know whether their steps are done."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import DueWork
from micro_projects.extensions import db

BEGUN = "upgrade.begun"
FINISHED = "upgrade.finished"
"""An upgrade has one row of each, with the same key. These and its steps' rows are due at the time when it began."""


def list_unfinished() -> Sequence[tuple[str, datetime]]:
    """Return the key and start of each upgrade whose steps are not all done, oldest first."""
    finished = select(DueWork.key).where(DueWork.job == FINISHED)
    query = select(DueWork.key, DueWork.due_at).where(DueWork.job == BEGUN, DueWork.key.not_in(finished))
    return [(key, begun_at) for key, begun_at in db.session.execute(query.order_by(DueWork.due_at))]


def is_during_upgrade(first: datetime, last: datetime) -> bool:
    """Return whether both times, in whole seconds, lie between the start of an upgrade and its latest step."""
    starts = select(DueWork.due_at).where(DueWork.job == BEGUN)
    spans = select(DueWork.due_at, func.max(DueWork.done_at)).where(DueWork.due_at.in_(starts))
    return any(
        start.replace(microsecond=0) <= first and last <= end
        for start, end in db.session.execute(spans.group_by(DueWork.due_at))
    )

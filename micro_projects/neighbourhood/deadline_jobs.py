"""Helpers for scheduled jobs on models whose current state expires at `due_at`."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from datetime import datetime, timedelta
from typing import Any

from sqlalchemy import ColumnElement, or_, select

from micro_projects.community.audit_trail.time_placeholders import NOW, Moment
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.jobs import Due, Job
from micro_projects.web.formatting import ZONE


def whole_days(now: datetime, days: timedelta) -> datetime:
    """Return local midnight at the end of the day that is `days` from today."""
    return midnight((now + days).astimezone(ZONE).date(), ZONE, later=1)


def build_deadline_job(
    name: str,
    model: Any,
    step: Callable[[Actor, Any, datetime], None],
    also: Callable[[Moment], ColumnElement[bool]] | None = None,
) -> Job:
    """Build a job that calls `step` on each `model` row whose `due_at` has passed or that matches `also`."""

    def is_due(now: Moment) -> ColumnElement[bool]:
        return or_(model.due_at <= now, *([also(now)] if also else []))

    def find_due_items(now: datetime) -> Iterator[Due]:
        rows = db.session.execute(select(model.due_at, model.id).where(is_due(now)))
        # ORDER BY would make SQLite scan the table
        for at, id_ in sorted((at or now, id_) for at, id_ in rows):
            yield Due(f"{id_}:{at.isoformat()}", at)

    def run(due: Due, now: datetime) -> None:
        step(CLOCK_ACTOR, db.session.get_one(model, int(due.key.partition(":")[0])), now)

    return Job(name, find_due_items, run, among=is_due(NOW))

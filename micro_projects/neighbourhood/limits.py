"""Rows whose present state ends by itself: each has its limit in `due_at`, and one step that the clock takes then."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from datetime import datetime, timedelta
from typing import Any

from sqlalchemy import ColumnElement, or_, select

from micro_projects.community.journal.waiting import NOW, Moment
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.jobs import Due, Job
from micro_projects.web.formatting import ZONE


def whole_days(now: datetime, days: timedelta) -> datetime:
    """24:00 of the last of `days`, today not counted: the same at whatever minute of today they begin."""
    return midnight((now + days).astimezone(ZONE).date(), ZONE, later=1)


def at_limit(
    name: str,
    model: Any,
    step: Callable[[Actor, Any, datetime], None],
    also: Callable[[Moment], ColumnElement[bool]] | None = None,
) -> Job:
    """The job that takes `step` on every row of `model` whose limit has come, or that is `also` due without one."""

    def due_by(now: Moment) -> ColumnElement[bool]:
        return or_(model.due_at <= now, *([also(now)] if also else []))

    def waiting(now: datetime) -> Iterator[Due]:
        rows = db.session.execute(select(model.due_at, model.id).where(due_by(now)))
        for at, id_ in sorted((at or now, id_) for at, id_ in rows):  # told to sort, SQLite reads them all
            yield Due(f"{id_}:{at.isoformat()}", at)

    def run(due: Due, now: datetime) -> None:
        step(CLOCK_ACTOR, db.session.get_one(model, int(due.key.partition(":")[0])), now)

    return Job(name, waiting, run, among=due_by(NOW))

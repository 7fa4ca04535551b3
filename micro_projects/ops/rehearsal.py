"""Rehearsals: move the clock of a trial installation forward, and keep its data out of production.

Processes read the offset from a file in HOME. Each move is also recorded in the append-only `due_work` table, so
the offset and the fact that this is a rehearsal travel with every copy of the database.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from flask import Flask
from sqlalchemy import Engine, inspect, select, update

from micro_projects.community.audit_trail.models import DueWork
from micro_projects.disclosure.extensions import uptime_actions, uptime_queries
from micro_projects.disclosure.extensions.uptime_models import Heartbeat
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import RehearsalClock, midnight
from micro_projects.settings import Settings, WrongSetting
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write

JOB = "rehearsal.move"
"""The `due_work` job under which moves are recorded; the key is the total offset in seconds."""
MOST_DAYS = 366
"""The longest single move. A mistyped year could not be undone."""
NOT_FOR_PRODUCTION = (
    "this is rehearsal data: its clock was moved, so it cannot be used in production. Set up production with an "
    "empty database and a new MICRO_PROJECTS_HOME, and import the workbook and rolls again (docs/admin/rehearsal.md)"
)


def read_offset(engine: Engine) -> timedelta:
    """Return how far the clock of this database was moved; zero if it is no rehearsal."""
    if not inspect(engine).has_table(DueWork.__tablename__):
        return timedelta()
    with engine.connect() as connection:
        keys = connection.scalars(select(DueWork.key).where(DueWork.job == JOB))
        return timedelta(seconds=max(map(float, keys), default=0))


def find_conflict(settings: Settings, engine: Engine) -> str:
    """Return why this database is a rehearsal that cannot run under `settings`, or ""."""
    if not (settings.production or settings.clock or settings.demo) or not read_offset(engine):
        return ""
    if settings.production:
        return NOT_FOR_PRODUCTION
    return (
        "this is rehearsal data, which has its own clock; unset MICRO_PROJECTS_CLOCK and MICRO_PROJECTS_DEMO"
    )


def require_no_conflict(settings: Settings, engine: Engine) -> None:
    if conflict := find_conflict(settings, engine):
        raise WrongSetting(conflict)


def resume(app: Flask) -> None:
    """Move the database and the clock file to the later offset, as one may have been replaced."""
    require_no_conflict(app.extensions["settings"], db.engine)
    clock = app.extensions["clock"]
    if not isinstance(clock, RehearsalClock):
        return
    recorded = read_offset(db.engine)
    if recorded > clock.kept.offset:
        clock.kept.set_offset(recorded)
    elif recorded < clock.kept.offset:
        with begin_write() as now:
            _record_move(clock)
            # The time that really passed since a backup is an outage, as in production.
            for heartbeat in db.session.scalars(select(Heartbeat).where(Heartbeat.seen_at < now)):
                heartbeat.seen_at = min(now, heartbeat.seen_at + clock.kept.offset - recorded)


def require_movable_clock(app: Flask) -> RehearsalClock:
    """Return the application's clock. Raises `WrongSetting` if this installation cannot hold a rehearsal."""
    settings = app.extensions["settings"]
    clock = app.extensions["clock"]
    if settings.production:
        raise WrongSetting(
            "the clock cannot be moved in production; rehearse on a separate trial installation "
            "(docs/admin/rehearsal.md)"
        )
    if settings.clock:
        raise WrongSetting("MICRO_PROJECTS_CLOCK sets the time here; unset it to rehearse")
    if settings.shared:
        raise WrongSetting("a rehearsal runs on one host, and MICRO_PROJECTS_SHARED is for several; unset it")
    if not isinstance(clock, RehearsalClock):
        raise WrongSetting(
            "this is the demo; advance it from its banner, or with micro-projects tick --until"
        )
    return clock


def list_stops(start: datetime, end: datetime) -> Iterator[datetime]:
    """Stop at each local midnight, then `end`, so a period following another begins on the right day."""
    while (start := midnight(start.astimezone(ZONE).date(), ZONE, later=1)) < end:
        yield start
    yield end


def move_clock(clock: RehearsalClock, to: datetime) -> None:
    """Advance the clock to `to`; an earlier time is ignored. The write lock hides a half-made move from jobs."""
    with begin_write() as now:
        if to <= now:
            return
        if uptime_queries.current_outage() is not None:
            uptime_actions.beat(CLOCK_ACTOR, True, now)  # end it now, or it would include the skipped time
        clock.kept.set_offset(clock.kept.offset + (to - now))
        _record_move(clock)
        at = clock.now()  # the skipped time is no outage
        db.session.execute(update(Heartbeat).where(Heartbeat.seen_at < at).values(seen_at=at))


def _record_move(clock: RehearsalClock) -> None:
    at = clock.now()
    key = str(clock.kept.offset.total_seconds())
    if db.session.get(DueWork, (JOB, key)) is None:
        db.session.add(DueWork(job=JOB, key=key, due_at=at, done_at=at))

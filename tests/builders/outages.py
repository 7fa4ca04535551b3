"""Builders for outages."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import update

from micro_projects.disclosure.extensions import uptime_actions
from micro_projects.disclosure.extensions.uptime_models import Heartbeat
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import ManualClock
from micro_projects.web.transactions import begin_write


def simulate_outage(clock: ManualClock, until: datetime, *, served: bool = True) -> None:
    """Simulate an outage starting now. `served` says whether pages are back when the scheduler resumes."""
    with begin_write() as now:
        db.session.execute(update(Heartbeat).values(seen_at=now))
    record_heartbeat(served=True)
    clock.move_to(until)
    record_heartbeat(served=served)


def record_heartbeat(*, served: bool) -> None:
    """Record one of the scheduler's uptime checks."""
    with begin_write() as now:
        uptime_actions.beat(CLOCK_ACTOR, served, now)

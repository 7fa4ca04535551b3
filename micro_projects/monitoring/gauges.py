"""The state of the background processes and of backups."""

from __future__ import annotations

import math
import time
from pathlib import Path

from flask import current_app
from sqlalchemy import func, select
from sqlalchemy.exc import SQLAlchemyError

from micro_projects.community.messaging.models import Dispatch
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.extensions import db
from micro_projects.web.context import now

TICK_MARK = "last_tick"
"""File in HOME that the scheduler touches after every pass."""
BACKUP_MARK = "last_backup"
"""File in HOME that is touched after every successful backup."""
DESCRIPTIONS = {
    "database_up": "Whether the database answers.",
    "scheduler_lag_seconds": "Time since the scheduler's last pass on this host.",
    "signer_lag_seconds": "Age of the oldest unsigned log entry.",
    "message_queue_depth": "Messages waiting to be sent.",
    "backup_age_seconds": "Time since the last successful backup on this host.",
}


def read_gauges() -> dict[str, float]:
    """Return the current values. Those that need the database are left out while it is down."""
    home = current_app.extensions["settings"].home
    values = {
        "scheduler_lag_seconds": _measure_age(home / TICK_MARK),
        "backup_age_seconds": _measure_age(home / BACKUP_MARK),
    }
    try:
        head = signing_queries.head()
        unsigned_since = signing_queries.waiting_since(head) if head else None
        waiting = db.session.scalar(select(func.count()).where(Dispatch.next_at.is_not(None)))
    except SQLAlchemyError:
        return values | {"database_up": 0}
    lag = (now() - unsigned_since).total_seconds() if unsigned_since else 0
    return values | {"database_up": 1, "signer_lag_seconds": lag, "message_queue_depth": waiting or 0}


def _measure_age(marker: Path) -> float:
    """Return a marker file's age; infinite if there is none, so that an alert on its age fires."""
    return max(0, time.time() - marker.stat().st_mtime) if marker.exists() else math.inf

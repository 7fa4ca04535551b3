"""What the clock does for files: once a day, bytes on the disk that no row names and none can any more are removed.

Such bytes are left by a photo that was shown in a preview and never confirmed, or by a process that was killed
between the disk and the row.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta

from flask import current_app

from micro_projects.community.files import queries, storage
from micro_projects.community.journal import queries as journal
from micro_projects.db.transactions import once_written
from micro_projects.kernel.jobs import Due, Job
from micro_projects.web.formatting import ZONE

log = logging.getLogger(__name__)
OLD = 24 * 3600
"""Seconds after which a page that still carries a file has to ask for it again (`preview.KEPT_SECONDS` is less)."""
SPARED = timedelta(days=14)
"""After a new log began: an older back-up does not name what was uploaded since, and a newer one may yet be found."""
LOOKED = "files_looked_on"


def unnamed(now: datetime) -> Iterator[Due]:
    """The disk is looked through once a day by each process; due only when something is left over."""
    today = now.astimezone(ZONE).date()
    if current_app.extensions.get(LOOKED) == today:
        return
    current_app.extensions[LOOKED] = today
    if _left(now):
        yield Due(today.isoformat(), now)


def _listed(due: Due) -> list[str]:
    return _left(due.due_at)


def _left(now: datetime) -> list[str]:
    left = queries.left_over(_before())
    if left and journal.was_done("log.succeed", now - SPARED):
        return sorted(queries.destroyed().intersection(left))
    return left


def sweep(due: Due, now: datetime, listed: Sequence[str] | None = None) -> None:
    """Remove what is left over; the log of the program says how many. Nobody waits while the store is `listed`."""
    left = _listed(due) if listed is None else queries.without_row(listed)
    once_written(lambda: _discard(left))


def _discard(left: Sequence[str]) -> None:
    try:
        for name in left:
            storage.discard_old(name)
    except OSError:
        log.exception("stored files without a row stay until tomorrow")
    else:
        log.info("%d stored files without a row removed", len(left))


def _before() -> float:
    """By the machine's own clock, as the disk's times are: a demo's clock runs ahead."""
    return time.time() - OLD


JOBS = (Job("files.sweep", unnamed, sweep, ahead=_listed),)

"""The daily job that deletes stored files without a database row.

They are left by previews that were never confirmed, or by a crash between storing a file and committing its row.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta

from flask import current_app

from micro_projects.community.audit_trail import queries as audit_trail_queries
from micro_projects.community.files import queries, storage
from micro_projects.community.files.hashing import HASH_PHOTOS
from micro_projects.db.transactions import after_commit
from micro_projects.kernel.jobs import Due, Job
from micro_projects.web.formatting import ZONE

log = logging.getLogger(__name__)
OLD = 24 * 3600
"""Age in seconds from which an orphan is deleted; longer than a form can carry it (`preview.KEPT_SECONDS`)."""
SPARED = timedelta(days=14)
"""Grace period after a successor log starts: a restored backup lacks later uploads, and a newer backup may turn up.
"""
LOOKED = "files_looked_on"


def list_due_sweeps(now: datetime) -> Iterator[Due]:
    """Yield a due item if there are orphaned files, scanning the storage at most once a day per process."""
    today = now.astimezone(ZONE).date()
    if current_app.extensions.get(LOOKED) == today:
        return
    current_app.extensions[LOOKED] = today
    if _list_orphaned_files(now):
        yield Due(today.isoformat(), now)


def _scan_for_orphans(due: Due) -> list[str]:
    """Scan the storage for orphaned files, before the write lock is taken."""
    return _list_orphaned_files(due.due_at)


def _list_orphaned_files(now: datetime) -> list[str]:
    """List day-old files without a row or destroyed; just after a restore, only destroyed ones."""
    orphans = queries.left_over(_get_orphan_cutoff())
    if orphans and audit_trail_queries.was_done("log.succeed", now - SPARED):
        return sorted(queries.destroyed().intersection(orphans))
    return orphans


def sweep(due: Due, now: datetime, listed: Sequence[str] | None = None) -> None:
    """Delete orphaned and destroyed files after commit; `listed` was scanned before the write lock."""
    orphans = _scan_for_orphans(due) if listed is None else queries.without_row(listed)
    after_commit(lambda: _delete_files(orphans))


def _delete_files(orphans: Sequence[str]) -> None:
    try:
        for name in orphans:
            storage.discard_old(name)
    except OSError:
        log.exception("could not delete orphaned uploads; retrying tomorrow. Check the file storage")
    else:
        log.info("deleted orphaned uploads: %d", len(orphans))


def _get_orphan_cutoff() -> float:
    """Return the Unix time a day ago by the system clock, which file times use, not a demo clock."""
    return time.time() - OLD


JOBS = (Job("files.sweep", list_due_sweeps, sweep, ahead=_scan_for_orphans), HASH_PHOTOS)

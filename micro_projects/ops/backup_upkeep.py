"""What the server does about backups unattended: back up after a count, and let restores' leftovers expire.

A count destroys its round's key, so no earlier backup can ever give its result.
"""

from __future__ import annotations

import logging
import shutil
import threading
from pathlib import Path

from flask import Flask
from sqlalchemy import func, select

from micro_projects.extensions import db
from micro_projects.ops.old_databases import KEPT, format_stamp
from micro_projects.voting.rounds.models import Round
from micro_projects.web.context import now as read_clock

log = logging.getLogger(__name__)
FOLDER = "after-count"
"""In HOME. On the installer's server, a change in it starts the nightly job, which sends a full copy off-site."""
_SECONDS = 15
_SECONDS_AFTER_FAILURE = 3600


def run(app: Flask, stop: threading.Event) -> None:
    """Keep up until stopped. It has a thread of its own, as a backup would hold up the scheduler's jobs."""
    seconds = _SECONDS
    while not stop.wait(seconds):
        try:
            keep_up(app)
            seconds = _SECONDS
        except Exception:
            log.exception(
                "could not back up after a count, or delete expired copies; trying again in an hour"
            )
            seconds = _SECONDS_AFTER_FAILURE


def keep_up(app: Flask) -> None:
    from micro_projects.ops import backup  # it imports Alembic, which would delay the start

    if app.extensions["settings"].demo:
        return
    with app.app_context():
        backup.remove_expired(app)
        folder: Path = app.extensions["settings"].home / FOLDER
        oldest = format_stamp(read_clock() - KEPT)
        for expired in (path for path in folder.glob("*") if path.name < oldest):
            shutil.rmtree(expired)
        counted_at = db.session.scalar(
            select(func.max(Round.state_since)).filter_by(state="counted", imported=False)
        )
        db.session.rollback()
        earlier = list(folder.glob("*"))
        if counted_at is None or format_stamp(counted_at) <= max([oldest, *(path.name for path in earlier)]):
            return
        # Only the newest is kept, and without the uploads, so that a district's counts cannot fill the disk.
        unfinished = folder.with_suffix(".part")
        shutil.rmtree(unfinished, ignore_errors=True)
        try:
            backup.back_up(app, unfinished, with_files=False)
            folder.mkdir(mode=0o700, exist_ok=True)
            unfinished.rename(folder / format_stamp(counted_at))
        finally:
            shutil.rmtree(unfinished, ignore_errors=True)
        for path in earlier:
            shutil.rmtree(path)

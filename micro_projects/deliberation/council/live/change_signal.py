"""Signal session changes between the web workers of one host through shared memory, after the commit.

Every process memory-maps a file of 8-byte markers in the data folder. A session's slot is a hash of its code; a
collision only causes an extra query. Each signal writes a new random marker, so writers need not read first.
Signals that are lost (a crash after the commit, another host) are covered by `state_cache`, which queries the database
every few seconds.
"""

from __future__ import annotations

import logging
import mmap
import os
from pathlib import Path
from zlib import crc32

from flask import current_app
from sqlalchemy import event
from sqlalchemy.orm import Session

from micro_projects.extensions import db

SLOTS = 4096
WIDTH = 8
FILE = "session_bells"
_PENDING = "sessions_changed"


class ChangeSignals:
    """One process's mapping of the shared markers; if it is unusable, callers use the database."""

    def __init__(self, path: Path) -> None:
        """Map the file at `path`, through which web workers signal council session changes to each other.

        The file is created if missing. If it is unusable, a warning is logged and polls query the database.
        """
        self._marks: mmap.mmap | None = None
        try:
            handle = os.open(path, os.O_RDWR | os.O_CREAT, 0o600)
        except OSError:
            logging.getLogger(__name__).warning(
                "could not open %s, so live session pages poll the database; check its permissions", path
            )
            return
        try:
            if os.fstat(handle).st_size < SLOTS * WIDTH:
                os.truncate(handle, SLOTS * WIDTH)
            self._marks = mmap.mmap(handle, SLOTS * WIDTH)
        except OSError:
            logging.getLogger(__name__).warning(
                "could not memory-map %s, so live session pages poll the database; check its disk", path
            )
        finally:
            os.close(handle)

    def ring(self, code: str) -> None:
        """Signal that the session with this code changed, by writing a new random marker."""
        if self._marks is not None:
            offset = _get_marker_offset(code)
            self._marks[offset : offset + WIDTH] = os.urandom(WIDTH)

    def mark(self, code: str) -> bytes | None:
        """Return the session's current change marker, or None if shared memory is unavailable."""
        if self._marks is None:
            return None
        offset = _get_marker_offset(code)
        return self._marks[offset : offset + WIDTH]


def _get_marker_offset(code: str) -> int:
    return crc32(code.encode()) % SLOTS * WIDTH


def get_signals() -> ChangeSignals:
    """Open on first use the shared memory that signals session changes between web workers."""
    cached = current_app.extensions.get("session_bells")
    if cached is None:
        cached = ChangeSignals(current_app.extensions["settings"].home / FILE)
        current_app.extensions["session_bells"] = cached
    signals: ChangeSignals = cached
    return signals


def signal_after_commit(code: str) -> None:
    db.session().info.setdefault(_PENDING, set()).add(code)


@event.listens_for(db.session, "after_commit")
def _send_pending_signals(session: Session) -> None:
    for code in session.info.pop(_PENDING, ()):
        get_signals().ring(code)


@event.listens_for(db.session, "after_rollback")
def _discard_pending_signals(session: Session) -> None:
    session.info.pop(_PENDING, None)

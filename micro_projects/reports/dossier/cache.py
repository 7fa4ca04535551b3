"""Built folders, kept in each host's data directory. Backups leave them out.

A copy is named by a hash of all that it shows, so an outdated one is never sent.
"""

from __future__ import annotations

import fcntl
import time
from contextlib import suppress
from datetime import datetime
from hashlib import sha256
from pathlib import Path

from flask import Flask, current_app
from sqlalchemy import select

from micro_projects import __version__
from micro_projects.disclosure.masks.queries import select_cache_stamp
from micro_projects.extensions import db
from micro_projects.reports.dossier.binding import bind_folder
from micro_projects.reports.dossier.contents import Folder
from micro_projects.web import site_identity

MAX_BYTES = 1024**3
LIFETIME_SECONDS = 7 * 24 * 3600


def load_pdf(folder: Folder, now: datetime) -> bytes:
    """Return the folder's PDF. A host builds one at a time, so call it in a slot for slow work."""
    directory = _get_directory(current_app)
    version = _hash(folder, __version__, site_identity.get(), current_app.extensions["settings"].base_url)
    path = directory / f"{folder.name}.{_read_stamp()}.{version}.pdf"
    with suppress(FileNotFoundError):
        return path.read_bytes()
    directory.mkdir(mode=0o700, parents=True, exist_ok=True)
    with (directory / "lock").open("wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        with suppress(FileNotFoundError):  # built while this request waited
            return path.read_bytes()
        for stale in directory.glob(f"{folder.name}.*"):
            stale.unlink(missing_ok=True)
        pdf = bind_folder(folder, now)
        with suppress(OSError):  # a full disk costs only the next build
            path.with_suffix(".part").write_bytes(pdf)
            path.with_suffix(".part").rename(path)
    return pdf


def remove_stale_copies(app: Flask) -> None:
    """Delete the copies from before anything was hidden or redacted, old ones, and those beyond `MAX_BYTES`."""
    if not (paths := list(_get_directory(app).glob("*.*"))):
        return
    with app.app_context(), suppress(FileNotFoundError):  # replaced meanwhile; the next pass goes on
        stamp, kept = _read_stamp(), 0
        for path in sorted(paths, key=lambda path: -path.stat().st_mtime):
            kept += path.stat().st_size
            is_old = path.stat().st_mtime < time.time() - LIFETIME_SECONDS
            if is_old or kept > MAX_BYTES or f".{stamp}." not in path.name:
                path.unlink()


def _get_directory(app: Flask) -> Path:
    return Path(app.extensions["settings"].home, "cache", "dossiers")


def _read_stamp() -> str:
    return _hash(*db.session.execute(select(*select_cache_stamp())).one())


def _hash(*values: object) -> str:
    return sha256(repr(values).encode()).hexdigest()[:32]

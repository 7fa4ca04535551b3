"""Built folders and the rendered pages of their files, kept in each host's data directory. Backups leave them out.

A copy is named by a hash of all that it shows, so an outdated one is never sent. Its name also has a stamp, which
changes whenever anything is hidden or redacted.
"""

from __future__ import annotations

import os
import shutil
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from hashlib import sha256
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import IO

from flask import Flask, current_app
from sqlalchemy import select

from micro_projects import __version__
from micro_projects.disclosure.masks.queries import select_cache_stamp
from micro_projects.extensions import db
from micro_projects.kernel import memory_budget

MAX_BYTES = 1024**3
LIFETIME_SECONDS = 7 * 24 * 3600
ABANDONED_SECONDS = 3600
"""A build that has written nothing for so long was killed."""
SPARE_BYTES = 600 * 1024**2
"""Nothing is added to a disk with less room, which the next build and the database need more."""


class Cache:
    def __init__(self) -> None:
        self._directory = _get_directory(current_app)
        self._stamp = _read_stamp()

    def locate(self, name: str, suffix: str, *contents: object) -> Path:
        return self._directory / f"{name}.{self._stamp}.{_hash(__version__, *contents)}.{suffix}"

    def add(self, path: Path, content: IO[bytes]) -> None:
        """Copy `content` from its start. A failure costs only the next build."""
        with suppress(OSError):
            self._directory.mkdir(mode=0o700, parents=True, exist_ok=True)
            if shutil.disk_usage(self._directory).free < SPARE_BYTES:
                return
            with NamedTemporaryFile(dir=self._directory, prefix=f"{path.name}.") as part:
                content.seek(0)
                shutil.copyfileobj(content, part)
                part.flush()
                os.link(part.name, path)

    def remove(self, name: str) -> None:
        for path in self._directory.glob(f"{name}.*"):
            path.unlink(missing_ok=True)

    @contextmanager
    def lock(self, name: str) -> Iterator[None]:
        """Wait while another request builds this folder. Other folders do not wait. Raises `Refused` (503)."""
        self._directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        (locks := self._directory / "locks").mkdir(exist_ok=True)
        with (locks / name).open("wb") as file:
            if not memory_budget.try_lock(file):
                memory_budget.admit(is_slow=True)
                memory_budget.wait_until(lambda: memory_budget.try_lock(file))
            yield


def make_work_directory() -> Path:
    """Return where builds keep their files. /tmp is in memory on Debian 13 and under Compose."""
    _get_directory(current_app).mkdir(mode=0o700, parents=True, exist_ok=True)
    (directory := _get_directory(current_app) / "work").mkdir(exist_ok=True)
    return directory


def remove_stale_copies(app: Flask) -> None:
    """Delete the copies from before anything was hidden or redacted, old ones, and those beyond `MAX_BYTES`."""
    for path in _get_directory(app).glob("work/*"):
        with suppress(FileNotFoundError):
            if path.stat().st_mtime < time.time() - ABANDONED_SECONDS:
                shutil.rmtree(path, ignore_errors=True)
    copies = []
    for path in _get_directory(app).glob("*.*"):
        with suppress(FileNotFoundError):  # replaced meanwhile
            copies.append((path.stat(), path))
    if not copies:
        return
    with app.app_context():
        stamp, kept = _read_stamp(), 0
    for status, path in sorted(copies, key=lambda copy: -copy[0].st_mtime):
        is_current = f".{stamp}." in path.name and status.st_mtime > time.time() - LIFETIME_SECONDS
        kept += status.st_size if is_current else 0
        if not is_current or kept > MAX_BYTES:
            path.unlink(missing_ok=True)


def _get_directory(app: Flask) -> Path:
    return Path(app.extensions["settings"].home, "cache", "dossiers")


def _read_stamp() -> str:
    return _hash(*db.session.execute(select(*select_cache_stamp())).one())


def _hash(*values: object) -> str:
    return sha256(repr(values).encode()).hexdigest()[:32]

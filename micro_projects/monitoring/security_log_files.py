"""The security log's files: one a day on each host.

The standard library's rotating handlers rename the open file, which loses lines when several processes write.
"""

from __future__ import annotations

import gzip
import logging
import os
import shutil
from datetime import date
from functools import partial
from pathlib import Path

from flask import Flask

from micro_projects.kernel.clock import real_time
from micro_projects.settings import Settings
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import measure_clock_jump

LONGEST_GAP_DAYS = 7
"""A longer gap in the log may come from a start with a wrong clock, so it does not count towards retention."""
_open_privately = partial(os.open, mode=0o600)


def get_folder(settings: Settings) -> Path:
    return settings.home / "security-log"


def append_line(settings: Settings, day: date, line: str) -> None:
    """Add a line to the day's file in a single write, so that the workers' lines do not mix."""
    folder = get_folder(settings)
    if not folder.is_dir():
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    with open(folder / f"{day}.jsonl", "ab", opener=_open_privately) as file:
        file.write(f"{line}\n".encode())


def rotate_files(app: Flask) -> None:
    """Delete the files past their retention, and compress those from before yesterday."""
    if measure_clock_jump(app) is not None:  # a wrong date must not erase the log
        return
    settings = app.extensions["settings"]
    today = real_time(app.extensions["clock"]).astimezone(ZONE).date()
    age = 0
    later_day = today
    for path in sorted(get_folder(settings).glob("*.jsonl*"), reverse=True):
        try:
            day = date.fromisoformat(path.name.removesuffix(".gz").removesuffix(".jsonl"))
        except ValueError:  # not one of ours
            continue
        if (gap := (later_day - day).days) > 0:
            age = age + (gap if gap <= LONGEST_GAP_DAYS else 0)
            later_day = day
        try:
            if age > settings.security_log_days:
                path.unlink()
            elif (today - day).days > 1 and path.suffix == ".jsonl":
                _compress_file(path)
        except OSError as error:
            logging.getLogger(__name__).warning("the security log cannot be rotated: %s", error)


def _compress_file(path: Path) -> None:
    """Replace a file with its archive, keeping what an earlier archive of that day holds."""
    archive = Path(f"{path}.gz")
    unfinished = Path(f"{path}.part")
    try:
        with path.open("rb") as source, open(unfinished, "wb", opener=_open_privately) as target:
            if archive.exists():
                target.write(archive.read_bytes())
            with gzip.GzipFile(path.name, "wb", compresslevel=6, fileobj=target) as compressed:
                shutil.copyfileobj(source, compressed)
            target.flush()
            os.fsync(target.fileno())
        unfinished.replace(archive)
    finally:
        unfinished.unlink(missing_ok=True)
    path.unlink()

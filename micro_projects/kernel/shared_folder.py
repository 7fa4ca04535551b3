"""The folder that machines share. Empty, it is new or not mounted: a mark in each machine's HOME tells which."""

from __future__ import annotations

import errno
import os
import zlib
from contextlib import suppress
from pathlib import Path


def mounted(shared: str, home: Path) -> Path:
    """The folder; OSError while the keys that this machine has seen in it are not there."""
    if not Path(shared, "keys").is_dir() and (mark := _mark(shared, home)).exists():
        raise OSError(
            errno.EIO,
            f"MICRO_PROJECTS_SHARED has no folder keys any more; mount it. If they are lost for good, remove {mark}",
        )
    return Path(shared).resolve()


def check_start(shared: str, home: Path) -> None:
    """OSError where a start would make new keys, though this machine has the district's or has seen them elsewhere."""
    keys, own = Path(shared or home, "keys"), home / "keys"
    if keys.is_dir():
        return
    for mark in sorted(home.glob("shared_seen_*")):
        raise OSError(
            errno.EIO,
            f"there is no folder {keys}: give MICRO_PROJECTS_SHARED as it was, and mount it. "
            f"If the keys are lost for good, remove {mark}",
        )
    if shared and any(own.glob("*")):
        raise OSError(
            errno.EIO,
            f"MICRO_PROJECTS_SHARED has no folder keys; move {own} into {shared}, and withheld.jsonl if there is one",
        )


def note_seen(shared: str, home: Path) -> None:
    """Its keys are there. Whoever may not write to HOME starts all the same."""
    with suppress(OSError):
        home.mkdir(parents=True, exist_ok=True)
        _mark(shared, home).touch()


def _mark(shared: str, home: Path) -> Path:
    """One for each folder."""
    return home / f"shared_seen_{zlib.crc32(os.fsencode(Path(shared).absolute())):08x}"

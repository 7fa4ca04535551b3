"""Checks on the directory shared by a cluster. A marker in each server's HOME distinguishes unmounted from new."""

from __future__ import annotations

import errno
import os
import zlib
from contextlib import suppress
from pathlib import Path

UNAVAILABLE = "the shared folder (MICRO_PROJECTS_SHARED) is missing or has no keys; mount it"


def is_available(shared: str) -> bool:
    """Return whether a running server can reach the shared keys; True if it shares none."""
    return not shared or os.path.isdir(Path(shared, "keys"))  # Path.is_dir raises on a stale mount


def mounted(shared: str, home: Path) -> Path:
    """Return the shared directory. Raises `OSError` if the keys this server saw there earlier are missing."""
    if not Path(shared, "keys").is_dir() and (mark := _get_marker_path(shared, home)).exists():
        raise OSError(
            errno.EIO,
            f"MICRO_PROJECTS_SHARED has no folder keys any more; mount it. If they are lost for good, remove {mark}",
        )
    return Path(shared).resolve()


def check_start(shared: str, home: Path) -> None:
    """Raise `OSError` rather than make new keys if this server has, or has seen, the district's."""
    keys = Path(shared or home, "keys")
    local_keys = home / "keys"
    if keys.is_dir():
        return
    for mark in sorted(home.glob("shared_seen_*")):
        raise OSError(
            errno.EIO,
            f"there is no folder {keys}: give MICRO_PROJECTS_SHARED as it was, and mount it. "
            f"If the keys are lost for good, remove {mark}",
        )
    if shared and any(local_keys.glob("*")):
        raise OSError(
            errno.EIO,
            f"MICRO_PROJECTS_SHARED has no folder keys; "
            f"move {local_keys} into {shared}, and withheld.jsonl if there is one",
        )


def note_seen(shared: str, home: Path) -> None:
    """Record in HOME that the shared directory had keys. An unwritable HOME is ignored."""
    with suppress(OSError):
        home.mkdir(parents=True, exist_ok=True)
        _get_marker_path(shared, home).touch()


def _get_marker_path(shared: str, home: Path) -> Path:
    """The file's presence records that this server has seen keys in the cluster's shared directory."""
    return home / f"shared_seen_{zlib.crc32(os.fsencode(Path(shared).absolute())):08x}"

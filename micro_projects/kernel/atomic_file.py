"""Crash-safe writing and secure deletion of small files, such as keys and signed checkpoints."""

from __future__ import annotations

import os
from pathlib import Path


def write_atomically(path: Path, body: bytes, mode: int = 0o600) -> None:
    """Replace a file atomically and durably via a synced temporary file, which has `mode` from its creation."""
    fresh = path.with_name(path.name + ".new")
    fresh.unlink(missing_ok=True)
    with os.fdopen(os.open(fresh, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode), "wb") as file:
        file.write(body)
        file.flush()
        os.fsync(file.fileno())
    fresh.replace(path)
    folder = os.open(path.parent, os.O_RDONLY)
    try:
        os.fsync(folder)  # persist the directory entry too
    finally:
        os.close(folder)


def shred(path: Path) -> None:
    """Overwrite a file with random bytes and delete it durably. Does nothing if it does not exist."""
    if not path.exists():
        return
    with path.open("r+b") as body:
        body.write(os.urandom(path.stat().st_size))
        body.flush()
        os.fsync(body.fileno())
    path.unlink()
    folder = os.open(path.parent, os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)

"""Sign-ins that have ended while the database could not be written.

Each is an empty file named after a token's hash or a phone's key. A full disk still takes one, every process sees it,
and it survives a restart. The scheduler deletes the rows, and then the file.
"""

from __future__ import annotations

import os
from pathlib import Path

from flask import current_app

_PREFIX = "signed-out-"


def add(key: bytes) -> None:
    _build_path(key).touch(0o600)


def contains(key: bytes) -> bool:
    return os.path.exists(_build_path(key))


def list_keys() -> list[bytes]:
    files = current_app.extensions["settings"].home.glob(_PREFIX + "[0-9a-f]" * 64)
    return [bytes.fromhex(file.name.removeprefix(_PREFIX)) for file in files]


def remove(key: bytes) -> None:
    _build_path(key).unlink(missing_ok=True)


def _build_path(key: bytes) -> Path:
    home: Path = current_app.extensions["settings"].home
    return home / f"{_PREFIX}{key.hex()}"

"""The key that an invitation's quotations are sealed to: its private half is a file until they are opened."""

from __future__ import annotations

from pathlib import Path

from flask import current_app

from micro_projects.db.transactions import once_written
from micro_projects.kernel import atomic_file
from micro_projects.kernel.key_pairs import KeyPairs


def pairs() -> KeyPairs:
    """Keys of invitations that run, beside those of rounds."""
    keys: Path = current_app.extensions["settings"].keys
    return KeyPairs(keys / "quotations")


def destroy_once_opened(public_key: bytes) -> None:
    """The key goes when the opening is written for good, not when it is rolled back."""
    file = pairs().path(public_key)
    once_written(lambda: atomic_file.shred(file))

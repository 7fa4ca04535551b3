"""A secret vote's key pair: the private half is a file of its own, never in the database or its back-ups.

It goes when the vote ended, whichever way: after the commit that ended it, or with the clock's next tick when the power
went between.
"""

from __future__ import annotations

import hmac
from hashlib import sha256
from pathlib import Path

from flask import current_app

from micro_projects.db.transactions import once_written
from micro_projects.kernel import atomic_file
from micro_projects.kernel.key_pairs import KeyPairs
from micro_projects.kernel.sealing import PrivateKey

SEALED_SIZE = 16
"""What is sealed is padded to so many bytes, whatever it says."""


def pairs() -> KeyPairs:
    """The keys of running votes, beside those of rounds."""
    keys: Path = current_app.extensions["settings"].keys
    return KeyPairs(keys / "sessions")


def slip_mac(key: PrivateKey, code: str) -> bytes:
    """What the database keeps of a code on a slip; without the key's file nobody can try codes on it."""
    return hmac.digest(sha256(b"slip\x00" + key.encode()).digest(), code.encode(), "sha256")


def destroy_after_commit(public_key: bytes) -> None:
    """The vote ends with this act: once that is written for good, its key goes; not when it is rolled back."""
    file = pairs().path(public_key)
    once_written(lambda: atomic_file.shred(file))

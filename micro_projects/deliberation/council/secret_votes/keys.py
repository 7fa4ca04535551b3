"""Key pairs for secret votes. The private key is a separate file, never in the database or its backups.

It is destroyed after the commit that ends the vote, or by the scheduler if a crash intervened.
"""

from __future__ import annotations

import hmac
from hashlib import sha256
from pathlib import Path

from flask import current_app

from micro_projects.db.transactions import after_commit
from micro_projects.kernel import atomic_file
from micro_projects.kernel.key_pairs import KeyPairs
from micro_projects.kernel.sealing import PrivateKey

SEALED_SIZE = 16
"""Size in bytes to which every choice is padded before encryption."""


def pairs() -> KeyPairs:
    """Return the store of key pairs for running secret votes, in the ``sessions`` folder of the key directory."""
    keys: Path = current_app.extensions["settings"].keys
    return KeyPairs(keys / "sessions")


def slip_mac(key: PrivateKey, code: str) -> bytes:
    """The voting code's HMAC is keyed by the private key, to prevent offline guessing."""
    return hmac.digest(sha256(b"slip\x00" + key.encode()).digest(), code.encode(), "sha256")


def destroy_after_commit(public_key: bytes) -> None:
    """Shred the matching private key file once the current transaction is durably committed, but not on rollback."""
    file = pairs().path(public_key)
    after_commit(lambda: atomic_file.shred(file))

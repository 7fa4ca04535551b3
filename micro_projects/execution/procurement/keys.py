"""Key pairs that encrypt an invitation's quotations. The private key is a file until the opening."""

from __future__ import annotations

from pathlib import Path

from flask import current_app

from micro_projects.db.transactions import after_commit
from micro_projects.kernel import atomic_file
from micro_projects.kernel.key_pairs import KeyPairs


def pairs() -> KeyPairs:
    """Return the store of key pairs that encrypt sealed quotations until their opening."""
    keys: Path = current_app.extensions["settings"].keys
    return KeyPairs(keys / "quotations")


def destroy_once_opened(public_key: bytes) -> None:
    """Shred the private key that decrypts an invitation's sealed quotations, after the current transaction commits;
    a rollback leaves it intact.
    """
    file = pairs().path(public_key)
    after_commit(lambda: atomic_file.shred(file))

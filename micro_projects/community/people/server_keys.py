"""Keys that never leave the server, for what a backup must not reveal even together with the personal-data key."""

from __future__ import annotations

import os
from dataclasses import dataclass
from functools import cached_property, partial
from pathlib import Path

from flask import current_app
from nacl.exceptions import CryptoError
from nacl.secret import SecretBox

from micro_projects.db.transactions import after_commit
from micro_projects.kernel import atomic_file

UNSEALED = b"\x00"
"""Prefix of a value that a migration left for the server to seal, as only the server is sure to have its keys."""
_SEALED = b"\x01"


@dataclass
class ServerKey:
    """The key file `name`, made on first use. Restoring on a new server loses whatever it sealed."""

    name: str

    @property
    def _path(self) -> Path:
        folder: Path = current_app.extensions["settings"].keys
        return folder / f"{self.name}.key"

    @cached_property
    def _box(self) -> SecretBox | None:
        try:
            return SecretBox(self._path.read_bytes())
        except FileNotFoundError:
            return None

    def seal(self, value: bytes) -> bytes:
        """Encrypt a value. Call it in a write transaction, so that the key is made only once."""
        if self._box is None:
            key = os.urandom(SecretBox.KEY_SIZE)
            self._path.parent.mkdir(exist_ok=True, mode=0o700)
            atomic_file.write_atomically(self._path, key)
            self._box = SecretBox(key)
        return _SEALED + self._box.encrypt(value)

    def open(self, sealed: bytes | None) -> bytes | None:
        """Decrypt a value; None if there is none, or its key is gone."""
        if sealed and sealed.startswith(UNSEALED):
            return sealed[1:]
        try:
            return self._box.decrypt(sealed[1:]) if sealed and self._box else None
        except CryptoError:
            return None

    def has_sealed(self, sealed: bytes) -> bool:
        """Return whether a value is sealed under this key."""
        return not sealed.startswith(UNSEALED) and self.open(sealed) is not None

    def destroy_after_commit(self) -> None:
        """Shred the key once the transaction commits, which makes the values in earlier backups unreadable."""
        after_commit(partial(atomic_file.shred, self._path))

"""Personal data at rest: AES-GCM under a data key per person, wrapped by a master key outside the database."""

from __future__ import annotations

import hashlib
import hmac
import os
from collections.abc import Callable
from pathlib import Path

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

MASTER_VERSION = 1


class Vault:
    """The master key and what it does; one per process, read from a file only the program may read."""

    def __init__(self, master: bytes) -> None:
        self._wrap = AESGCM(hashlib.sha256(b"wrap" + master).digest())
        self._index = hashlib.sha256(b"index" + master).digest()

    @classmethod
    def at(cls, folder: Path) -> Vault:
        """The vault whose key lies in `folder`; made on first use, mode 0600."""
        path = folder / f"people-{MASTER_VERSION}.key"
        if not path.exists():
            folder.mkdir(parents=True, exist_ok=True, mode=0o700)
            fd = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
            try:
                with os.fdopen(fd, "wb") as file:
                    file.write(os.urandom(32))
                    file.flush()
                    os.fsync(fd)
            except OSError:
                path.unlink()  # an empty one would be taken for the key
                raise
        return cls(path.read_bytes())

    def new_key(self) -> bytes:
        """A fresh data key, wrapped for storing."""
        nonce = os.urandom(12)
        return nonce + self._wrap.encrypt(nonce, os.urandom(32), b"person")

    def fits(self, wrapped: bytes) -> bool:
        """Whether a data key was wrapped by this master."""
        try:
            self._data_key(wrapped)
        except InvalidTag:
            return False
        return True

    def seal(self, wrapped: bytes, kind: str, value: str) -> bytes:
        """Encrypt one field of the person whose wrapped key this is."""
        return self.sealer(wrapped)(kind, value)

    def sealer(self, wrapped: bytes) -> Callable[[str, str], bytes]:
        """The same for several fields of one person: their key is unwrapped once."""
        key = self._data_key(wrapped)

        def seal(kind: str, value: str) -> bytes:
            nonce = os.urandom(12)
            return nonce + key.encrypt(nonce, value.encode(), kind.encode())

        return seal

    def open(self, wrapped: bytes, kind: str, ciphertext: bytes) -> str:
        """Decrypt it; raises InvalidTag when key, kind or bytes do not belong together."""
        return self.opener(wrapped)(kind, ciphertext)

    def opener(self, wrapped: bytes) -> Callable[[str, bytes], str]:
        """The same for several fields of one person: their key is unwrapped once."""
        key = self._data_key(wrapped)
        return lambda kind, sealed: key.decrypt(sealed[:12], sealed[12:], kind.encode()).decode()

    def index(self, kind: str, value: str) -> bytes:
        """A keyed hash for look-up of a normalised value."""
        return hmac.digest(self._index, f"{kind}:{value.strip().upper()}".encode(), "sha256")

    def _data_key(self, wrapped: bytes) -> AESGCM:
        return AESGCM(self._wrap.decrypt(wrapped[:12], wrapped[12:], b"person"))

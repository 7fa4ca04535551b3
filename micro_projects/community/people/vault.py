"""Encryption of personal data at rest: AES-GCM with a key per person, wrapped by a master key outside the database."""

from __future__ import annotations

import hashlib
import hmac
import os
from collections.abc import Callable
from pathlib import Path

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

MASTER_VERSION = 1
KEY_LOST = "people_key_lost"
"""The file by which an operator declares that the former master key is lost for good."""


class Vault:
    """Encrypts, decrypts and blind-indexes personal data with keys derived from the master key."""

    def __init__(self, master: bytes, *, is_former_lost: bool = False) -> None:
        """Derive from the `master` key the keys that wrap personal data keys and compute blind indexes.

        If the former master key is lost, what it protected reads as empty, and can be stored anew. Nothing is deleted.
        """
        self.is_former_lost = is_former_lost
        self._substitute = hashlib.sha256(b"substitute" + master).digest()
        self._wrap = AESGCM(hashlib.sha256(b"wrap" + master).digest())
        self._index = hashlib.sha256(b"index" + master).digest()

    @classmethod
    def at(cls, folder: Path) -> Vault:
        """Load the vault from its key file in `folder`, generating the file (mode 0600) if it is missing."""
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
                path.unlink()  # an empty file would be mistaken for the key
                raise
        return cls(path.read_bytes(), is_former_lost=folder.with_name(KEY_LOST).exists())

    def new_key(self) -> bytes:
        """Generate a data key and return it wrapped for storage."""
        nonce = os.urandom(12)
        return nonce + self._wrap.encrypt(nonce, os.urandom(32), b"person")

    def fits(self, wrapped: bytes) -> bool:
        """Return whether a data key was wrapped by this master key."""
        try:
            self._unwrap(wrapped)
        except InvalidTag:
            return False
        return True

    def is_lost(self, wrapped: bytes | None) -> bool:
        """Return whether a data key went with a master key that was declared lost."""
        return self.is_former_lost and wrapped is not None and not self.fits(wrapped)

    def seal(self, wrapped: bytes, kind: str, value: str) -> bytes:
        """Encrypt a field with a wrapped data key, binding it to its `kind`."""
        return self.sealer(wrapped)(kind, value)

    def sealer(self, wrapped: bytes) -> Callable[[str, str], bytes]:
        """Return a function ``(kind, value)`` that encrypts several fields while unwrapping the key only once."""
        key = self._data_key(wrapped)

        def encrypt_field(kind: str, value: str) -> bytes:
            """Encrypt one personal field, bound to its `kind`; return the nonce followed by the ciphertext."""
            nonce = os.urandom(12)
            return nonce + key.encrypt(nonce, value.encode(), kind.encode())

        return encrypt_field

    def open(self, wrapped: bytes, kind: str, ciphertext: bytes) -> str:
        """A lost master key gives an empty field; a wrong key or `kind`, or tampering, gives `InvalidTag`."""
        return self.opener(wrapped)(kind, ciphertext)

    def opener(self, wrapped: bytes) -> Callable[[str, bytes], str]:
        """Return a function ``(kind, ciphertext)`` that decrypts several fields while unwrapping the key only once."""
        key = self._data_key(wrapped)

        def decrypt_field(kind: str, sealed: bytes) -> str:
            try:
                return key.decrypt(sealed[:12], sealed[12:], kind.encode()).decode()
            except InvalidTag:
                if self.fits(wrapped):
                    raise
                return ""

        return decrypt_field

    def index(self, kind: str, value: str) -> bytes:
        """Return the blind index of a value: an HMAC of `kind` and the trimmed, upper-cased text."""
        return hmac.digest(self._index, f"{kind}:{value.strip().upper()}".encode(), "sha256")

    def _data_key(self, wrapped: bytes) -> AESGCM:
        """Return a data key's cipher, or that of a substitute for a lost one."""
        if self.is_lost(wrapped):
            return AESGCM(hmac.digest(self._substitute, wrapped, "sha256"))
        return AESGCM(self._unwrap(wrapped))

    def _unwrap(self, wrapped: bytes) -> bytes:
        return self._wrap.decrypt(wrapped[:12], wrapped[12:], b"person")

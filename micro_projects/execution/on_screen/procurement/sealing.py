"""Pure encryption of quotations to an invitation's key, padded so that their length reveals nothing."""

from __future__ import annotations

import secrets
from pathlib import Path
from typing import Any

from flask import current_app
from nacl.exceptions import CryptoError

from micro_projects.db.transactions import after_commit
from micro_projects.execution.on_screen.procurement.receipt import QuotationContent
from micro_projects.kernel import atomic_file, canonical, sealing
from micro_projects.kernel.key_pairs import KeyPairs

SIZE = 4_608
"""The padded size in bytes: room for 1,000 four-byte characters and the other fields."""
MOST_TEXT = 1_000


def salt() -> str:
    """Return a random 128-bit salt in hex, so that a price cannot be guessed from its receipt."""
    return secrets.token_hex(16)


def seal(public_key: bytes, quoted: QuotationContent) -> bytes:
    """Encrypt a quotation to an invitation's public key, padded to `SIZE`."""
    return sealing.seal(public_key, quoted.canonical(), SIZE)


def unseal(key: sealing.PrivateKey, sealed: bytes, receipt: str) -> QuotationContent | None:
    """Decrypt a quotation; return None if it is unreadable or does not match `receipt`."""
    try:
        value: Any = canonical.load(sealing.unseal(key, sealed))
        quoted = QuotationContent(**value)
    except CryptoError, canonical.NotCanonical, TypeError:
        return None
    return quoted if quoted.receipt() == receipt else None


def pairs() -> KeyPairs:
    """Return the store of key pairs that encrypt sealed quotations until their opening."""
    keys: Path = current_app.extensions["settings"].keys
    return KeyPairs(keys / "quotations")


def destroy_once_opened(public_key: bytes) -> None:
    """Shred the private key after the transaction commits; a rollback leaves it intact."""
    file = pairs().path(public_key)
    after_commit(lambda: atomic_file.shred(file))

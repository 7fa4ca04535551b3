"""The HMAC key for voting codes, stored in its own file like the round keys.

Codes cannot be guessed offline from the database alone, and the key file alone holds no codes. Codes are looked up
by HMAC in an index, never compared character by character, so timing reveals nothing.
"""

from __future__ import annotations

import hmac
import os
from collections.abc import Mapping
from pathlib import Path

from flask import current_app

from micro_projects.kernel import atomic_file

_LETTER_PREFIX = b"letter\x00"
_KEY_BYTES = 32


def _get_key_path() -> Path:
    folder: Path = current_app.extensions["settings"].keys
    return folder / "codes-1.key"


def make() -> None:
    """Create the HMAC key file if missing. Call this in a write transaction, so it is made only once."""
    path = _get_key_path()
    if not path.exists():
        path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
        atomic_file.write_atomically(path, os.urandom(_KEY_BYTES))


def letter(code: str) -> bytes | None:
    """Return the HMAC of a letter's plaintext code, or None if the key does not exist."""
    return _compute_mac(_LETTER_PREFIX + code.encode())


def letters(codes: Mapping[int, str]) -> dict[int, bytes]:
    """Return the HMAC of each voting letter's plaintext code by roll entry id. The key file must already exist."""
    key = _get_key_path().read_bytes()
    return {
        entry: hmac.digest(key, _LETTER_PREFIX + code.encode(), "sha256") for entry, code in codes.items()
    }


def booth(shift: str, code: str) -> bytes | None:
    """Return the HMAC of a booth code, bound to the shift with token `shift`, or None if the key does not exist."""
    return _compute_mac(b"booth\x00" + shift.encode() + b"\x00" + code.encode())


def _compute_mac(message: bytes) -> bytes | None:
    try:
        return hmac.digest(_get_key_path().read_bytes(), message, "sha256")
    except FileNotFoundError:
        return None

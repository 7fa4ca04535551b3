"""Ballot receipts (回执): a code known only to the voter, with which they find their published record. Pure.

The record carries SHA-256(tag ‖ code ‖ word). The optional word is chosen by the voter, so that two voters cannot
be shown the same record. The code has 115 random bits and a check character, which distinguishes a typo from a
missing record.
"""

from __future__ import annotations

import hashlib
import hmac
import unicodedata
from dataclasses import dataclass

from micro_projects.kernel import base32

_TAG = b"micro-projects ballot receipt v1\x00"
LENGTH = 24
"""The length of a receipt code, including its check character."""
UNCHECKED = 26
"""The length of receipt codes from earlier releases, which have no check character."""


@dataclass(frozen=True, slots=True)
class Receipt:
    """A receipt: `code` is shown to the voter and `hash` (hex) is encrypted with the ballot."""

    code: str
    hash: str


def new(word: str, code: str = "") -> Receipt:
    """Return the code (random unless given) and its hash with the voter's optional check `word`."""
    raw_code = code or base32.generate_code(LENGTH)
    return Receipt(base32.grouped(raw_code, 4), hash_of(raw_code, word))


def derive_code(key: str, *parts: object) -> str:
    """Derive a receipt code from `key` and `said`.

    The code is deterministic, so that a ballot submitted twice has one receipt.
    """
    message = "\x00".join(str(part) for part in parts).encode()
    for attempt in range(1000):
        digest = hmac.digest(key.encode(), _TAG + bytes([attempt >> 8, attempt & 255]) + message, "sha256")
        code = base32.encode(int.from_bytes(digest, "big") >> (256 - 5 * (LENGTH - 1)), LENGTH - 1)
        if (check := base32.check_of(code)) in base32.ALPHABET:
            return code + check
    raise AssertionError


def is_well_formed(code: str) -> bool:
    """Return whether a typed receipt code is well formed, in the current or the earlier format."""
    normalized = base32.normalize_code(code)
    return base32.is_valid_code(normalized, LENGTH) or (
        len(normalized) == UNCHECKED and set(normalized) <= set(base32.ALPHABET)
    )


def hash_of(code: str, word: str) -> str:
    """Return the hash of a receipt code and its check word.

    The published ballot is found by this hash. Spaces, dashes and case in the code are ignored.
    """
    normalized = base32.normalize_code(code)
    normalized_word = unicodedata.normalize("NFC", word.strip())
    return hashlib.sha256(_TAG + normalized.encode() + b"\x00" + normalized_word.encode()).hexdigest()

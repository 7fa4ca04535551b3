"""The receipt (回执) of a ballot: a code that its voter alone sees and finds the published record by. Pure.

Published is SHA-256(tag ‖ code ‖ word): whoever casts keeps the code and may add a word of their own, so that two
voters cannot be given the same record. 115 random bits and a check character, by which a mistyped code is told from
one that is in no record (5-voting: Secrecy).
"""

from __future__ import annotations

import hashlib
import hmac
import unicodedata
from dataclasses import dataclass

from micro_projects.kernel import base32

_TAG = b"micro-projects ballot receipt v1\x00"
LENGTH = 24
"""Characters, the last of them the check."""
UNCHECKED = 26
"""Characters of earlier receipts, which have no check."""


@dataclass(frozen=True, slots=True)
class Receipt:
    """`code` is shown to its voter, in groups of characters; `hash` (hex) is sealed with the ballot.

    `seal` tells the sealed ballot it belongs to from one that took its place.
    """

    code: str
    hash: str
    seal: str = ""


def new(word: str, code: str = "") -> Receipt:
    """A new receipt for a ballot whose voter added `word` (may be empty); `code`: a plain one of `repeated`."""
    plain = code or base32.generate_code(LENGTH)
    return Receipt(base32.grouped(plain, 4), hash_of(plain, word))


def repeated(key: str, *said: object) -> str:
    """The same plain code whenever the same is said: a ballot that is sent twice has one receipt."""
    told = "\x00".join(str(one) for one in said).encode()
    for turn in range(1000):
        drawn = hmac.digest(key.encode(), _TAG + bytes([turn >> 8, turn & 255]) + told, "sha256")
        code = base32.written(int.from_bytes(drawn, "big") >> (256 - 5 * (LENGTH - 1)), LENGTH - 1)
        if (check := base32.check_of(code)) in base32.ALPHABET:
            return code + check
    raise AssertionError


def is_whole(code: str) -> bool:
    """Whether a typed code can be one of ours: else it was mistyped."""
    plain = base32.normalize_code(code)
    return base32.is_valid_code(plain, LENGTH) or (
        len(plain) == UNCHECKED and set(plain) <= set(base32.ALPHABET)
    )


def hash_of(code: str, word: str) -> str:
    """What the record of that code and word carries (hex); spaces, dashes and case of the code do not matter."""
    plain = base32.normalize_code(code)
    said = unicodedata.normalize("NFC", word.strip())
    return hashlib.sha256(_TAG + plain.encode() + b"\x00" + said.encode()).hexdigest()

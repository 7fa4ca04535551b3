"""Human-readable codes in Crockford's base32 (no I, L, O, U), with a check character.

See https://www.crockford.com/base32.html. Case and hyphens are ignored; I and L read as 1, O as 0. The check
character is the value modulo 37, which detects any single error or transposition. Its five extra symbols
(``*~$=U``) are hard to type on a phone, so codes that need one are regenerated.
"""

from __future__ import annotations

import hashlib
import secrets

ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
_CHECKS = ALPHABET + "*~$=U"
_READ_AS = str.maketrans("ILO", "110")
_HYPHENS = str.maketrans("", "", "-‐‑–—－_.·")  # separators that keyboards and printed pages produce


def encode(number: int, length: int) -> str:
    """Encode the low bits of `number` as exactly `length` base32 characters."""
    return "".join(ALPHABET[number >> (5 * position) & 31] for position in reversed(range(length)))


def normalize_code(typed: str) -> str:
    """Return a typed code in canonical form: upper-case ASCII without separators, with I and L as 1 and O as 0."""
    half_width = "".join(chr(ord(char) - 0xFEE0) if "！" <= char <= "～" else char for char in typed)
    return "".join(half_width.split()).translate(_HYPHENS).upper().translate(_READ_AS)


def grouped(code: str, size: int) -> str:
    return "-".join(code[at : at + size] for at in range(0, len(code), size))


def check_of(code: str) -> str:
    """Return the check character of a normalised code. Raises `ValueError` for a character outside the alphabet."""
    number = 0
    for char in code:
        number = number * 32 + ALPHABET.index(char)
    return _CHECKS[number % 37]


def generate_code(length: int) -> str:
    """Return a random code. `length` includes the check character; the entropy is 5 × (length - 1) - 0.21 bits."""
    return of_secret(secrets.token_bytes(32), length)


def of_secret(secret: bytes, length: int) -> str:
    """Derive from `secret` a deterministic code of `length` characters, including the check character."""
    while True:
        secret = hashlib.sha256(secret).digest()
        code = encode(int.from_bytes(secret), length - 1)
        if (check := check_of(code)) in ALPHABET:
            return code + check


def is_valid_code(code: str, length: int) -> bool:
    """Return whether a normalised code has the right length, alphabet and check character."""
    return len(code) == length and set(code) <= set(ALPHABET) and check_of(code[:-1]) == code[-1]

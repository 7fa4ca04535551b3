"""The two forms of a national ID number: 18 characters (GB 11643), and the 15 digits issued until 1999."""

from __future__ import annotations

import re

_SHORT_FORM = re.compile("[1-9][0-9]{7}(?:0[1-9]|1[0-2])(?:0[1-9]|[12][0-9]|3[01])[0-9]{3}")


def compute_check_character(digits: str) -> str:
    """Return the last character of the ID number that starts with these 17 digits."""
    total = sum(int(digit) * 2 ** (17 - position) for position, digit in enumerate(digits[:17]))
    return "10X98765432"[total % 11]


def lengthen_id_number(number: str) -> str:
    """Return the 18-character form of a 15-digit ID number, and any other number unchanged."""
    if not _SHORT_FORM.fullmatch(number):
        return number
    digits = f"{number[:6]}19{number[6:]}"
    return digits + compute_check_character(digits)


def list_id_forms(number: str) -> list[str]:
    """Return the forms in which an ID number may be stored.

    The current form comes first. Earlier releases hashed the short form as typed, irreversibly.
    """
    current = lengthen_id_number(number.strip().upper())
    short = current[:6] + current[8:17]
    return [current, short] if short != current and lengthen_id_number(short) == current else [current]

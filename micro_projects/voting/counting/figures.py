"""Parse and format exact numbers, so that no float affects a result."""

from __future__ import annotations

import re
from fractions import Fraction

from micro_projects.voting.counting.round_data import Number

_DECIMAL = re.compile(r"[+-]?\d{1,30}(\.\d{0,12})?([eE][+]?\d{1,2})?")


def parse_exact(text: str) -> Number:
    """Parse decimal text as an int or a Fraction. Raises ValueError if it is not a number."""
    if not text.isascii() or not _DECIMAL.fullmatch(text):
        raise ValueError(text)
    value = Fraction(text)
    return value.numerator if value.denominator == 1 else value


def decimal(value: Number, places: int = 12) -> str:
    """Format `value` as a decimal without trailing zeros, truncated to `places` decimals."""
    sign, value = ("-", -value) if value < 0 else ("", value)
    integer_part, fraction_part = divmod(int(value * 10**places), 10**places)
    decimals = f"{fraction_part:0{places}d}".rstrip("0")
    return f"{sign}{integer_part}.{decimals}" if decimals else f"{sign}{integer_part}"


def grouped(value: Number) -> str:
    """Format `value` with thousands separators and no trailing zeros, such as ``12,000.5``."""
    integer_part, _, decimals = decimal(value).partition(".")
    sign = "-" if integer_part.startswith("-") else ""
    return f"{sign}{int(integer_part.lstrip('-')):,}" + (f".{decimals}" if decimals else "")


def json_number(value: Number) -> int | float:
    """Convert to an int if integral, else a float, for JSON. Decimals of up to 15 digits round-trip exactly."""
    return value.numerator if value.denominator == 1 else float(value)

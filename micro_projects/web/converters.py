"""Numbers in addresses and as typed: what no table can hold is no number, so it is refused, never a fault."""

from __future__ import annotations

from typing import Any

from werkzeug.routing import IntegerConverter, Map

from micro_projects.kernel.text import normalize_width

LARGEST = 2**31 - 1
"""What the narrowest column of a number holds."""


def parse_integer(typed: str) -> int | None:
    """A whole number written in plain digits; None when it is none, or larger than any column."""
    if typed.isascii() and typed.isdigit() and len(typed) < 11 and int(typed) <= LARGEST:
        return int(typed)
    return None


def as_typed(typed: str) -> int | None:
    """The same of what a person typed: also in the wide digits of a Chinese keyboard, or with spaces around it."""
    return parse_integer(normalize_width(typed).strip())


def within_reach(number: int | None) -> int | None:
    """A field's filter for what is computed with: a number larger than any column is none."""
    return number if number is not None and abs(number) <= LARGEST else None


class _Number(IntegerConverter):
    def __init__(self, map: Map, *args: Any, **kwargs: Any) -> None:
        super().__init__(map, *args, **{"max": LARGEST, **kwargs})


CONVERTERS = {"int": _Number}

"""Integer parsing for URLs and forms; values too large for the database are rejected instead of causing an error."""

from __future__ import annotations

from typing import Any

from werkzeug.routing import BaseConverter, IntegerConverter, Map

from micro_projects.kernel.batch import LATER_BATCH, Slug
from micro_projects.kernel.text import normalize_width

LARGEST = 2**31 - 1
"""Largest value of a 32-bit integer column."""


def parse_integer(typed: str) -> int | None:
    """Parse ASCII digits as an integer; return None if the text is invalid or above `LARGEST`."""
    if typed.isascii() and typed.isdigit() and len(typed) < 11 and int(typed) <= LARGEST:
        return int(typed)
    return None


def parse_typed_integer(typed: str) -> int | None:
    """Parse user input like `parse_integer`, also accepting full-width digits and surrounding spaces."""
    return parse_integer(normalize_width(typed).strip())


def discard_if_too_large(number: int | None) -> int | None:
    """Return `number`, or None if it does not fit an integer column; for use as a form field filter."""
    return number if number is not None and abs(number) <= LARGEST else None


class _BoundedIntegerConverter(IntegerConverter):
    def __init__(self, map: Map, *args: Any, **kwargs: Any) -> None:
        super().__init__(map, *args, **{"max": LARGEST, **kwargs})


class _CycleSlug(BaseConverter):
    """Matches a year (``2026``) or one of its later batches (``2026B2``)."""

    regex = f"(?:{LATER_BATCH}|[0-9]{{1,4}})"
    weight = IntegerConverter.weight

    def to_python(self, value: str) -> Slug:
        """Return a plain year as an integer."""
        return int(value) if value.isdigit() else value


CONVERTERS = {"int": _BoundedIntegerConverter, "cycle": _CycleSlug}

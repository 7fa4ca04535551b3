"""Keyset pagination: each page starts after the last key of the previous one."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

from flask import request

from micro_projects.web.converters import parse_integer

SIZE = 30


@dataclass(frozen=True, slots=True)
class Page[Row]:
    """A page of rows and the cursor for the next page (None on the last)."""

    rows: Sequence[Row]
    next_key: str | None


def page[Row](rows: Sequence[Row], key: Callable[[Row], Any], size: int = SIZE) -> Page[Row]:
    """Build a page from up to ``size + 1`` rows; the extra row only signals that there is a next page."""
    if len(rows) > size:
        return Page(rows[:size], str(key(rows[size - 1])))
    return Page(rows, None)


def after(name: str = "after") -> str:
    """Return the pagination cursor from the query string ("" if absent), unparsed and limited to 80 characters."""
    return request.args.get(name, "", type=str)[:80]


def after_id(name: str = "after") -> int:
    """Return the pagination cursor as an integer id; 0 if it is absent or invalid."""
    cursor = after(name)
    return parse_integer(cursor) or 0

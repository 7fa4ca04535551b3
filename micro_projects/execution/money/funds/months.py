"""Calendar month ranges in local time, for monthly publications."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime

from micro_projects.kernel.clock import YEARS, midnight
from micro_projects.web.formatting import ZONE

CYCLES = 4096
"""The number of cycles whose months are cached; the scheduler visits every cycle on each run."""


def month_range(local: datetime) -> tuple[datetime, datetime]:
    """Return the half-open (start, end) range of the local month containing an instant."""
    at = local.astimezone(ZONE)
    year, month = (at.year + 1, 1) if at.month == 12 else (at.year, at.month + 1)
    return midnight(date(at.year, at.month, 1), ZONE), midnight(date(year, month, 1), ZONE)


def parse_month(typed: str) -> tuple[datetime, datetime] | None:
    """Parse a month such as `2026-04` into its half-open range; return None if it is invalid."""
    try:
        first = date.fromisoformat(f"{typed}-01")
    except ValueError:
        return None
    return month_range(midnight(first, ZONE)) if len(typed) == 7 and first.year in YEARS else None


def between(first: datetime, last: datetime) -> Iterator[tuple[datetime, datetime]]:
    """Yield the (start, end) range of every local month from that of `first` to that of `last`."""
    start, end = month_range(first)
    while start <= last:
        yield start, end
        start, end = month_range(end)


def months_over(since: datetime, now: datetime) -> Iterator[tuple[datetime, datetime]]:
    """Yield the half-open range of every local month from that of `since` that has ended by `now`."""
    return (month for month in between(since, now) if month[1] <= now)

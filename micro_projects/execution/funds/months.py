"""Local months that are over: what is disclosed monthly is due at their ends."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime

from micro_projects.kernel.clock import midnight
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import YEARS

CYCLES = 4096
"""Of how many the clock keeps the months in mind: it goes through all years of all communities at every tick."""


def of(local: datetime) -> tuple[datetime, datetime]:
    """The local month an instant lies in, half-open."""
    at = local.astimezone(ZONE)
    year, month = (at.year + 1, 1) if at.month == 12 else (at.year, at.month + 1)
    return midnight(date(at.year, at.month, 1), ZONE), midnight(date(year, month, 1), ZONE)


def named(typed: str) -> tuple[datetime, datetime] | None:
    """The month written ``2026-04``; None for anything else."""
    try:
        first = date.fromisoformat(f"{typed}-01")
    except ValueError:
        return None
    return of(midnight(first, ZONE)) if len(typed) == 7 and first.year in YEARS else None


def between(first: datetime, last: datetime) -> Iterator[tuple[datetime, datetime]]:
    """Every local month from that of `first` to that of `last`."""
    start, end = of(first)
    while start <= last:
        yield start, end
        start, end = of(end)


def months_over(since: datetime, now: datetime) -> Iterator[tuple[datetime, datetime]]:
    """Every whole local month from that of `since` on that ended by `now`, as half-open instants."""
    return (month for month in between(since, now) if month[1] <= now)

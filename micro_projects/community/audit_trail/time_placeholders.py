"""Time placeholders for `Job.among` conditions, which the scheduler fills in on each pass.

    Job("proposal.d1", d1_ready, post_d1, among=any_of(due_queries.without_d1(NOW)))

This lets one precompiled query test all jobs for due work.
"""

from __future__ import annotations

from datetime import date, datetime, timedelta
from typing import Any, Self

from sqlalchemy import BindParameter, ColumnElement, Date, Exists, Select, bindparam, literal_column

from micro_projects.db.types import UtcDateTime
from micro_projects.web.formatting import ZONE


class TimePlaceholder:
    """An SQL placeholder for the time of the scheduler's pass plus an offset."""

    def __init__(self, by: timedelta = timedelta()) -> None:
        self.by = by

    def __add__(self, more: timedelta) -> Self:
        return type(self)(self.by + more)

    def __sub__(self, less: timedelta) -> Self:
        return type(self)(self.by - less)

    def __clause_element__(self) -> ColumnElement[datetime]:
        return literal_column(f":{_format_parameter_name('at', self.by)}", UtcDateTime())


class DatePlaceholder(TimePlaceholder):
    """An SQL placeholder for the local date of the scheduler's pass plus an offset."""

    def __clause_element__(self) -> ColumnElement[Any]:
        return literal_column(f":{_format_parameter_name('day', self.by)}", Date())


NOW = TimePlaceholder()
TODAY = DatePlaceholder()
Moment = datetime | TimePlaceholder
Day = date | DatePlaceholder | BindParameter[date]


def any_of(query: Select[*tuple[Any, ...]]) -> Exists:
    constant: ColumnElement[int] = literal_column("1")
    return query.with_only_columns(constant, maintain_column_froms=True).order_by(None).exists()


def parameter(name: str) -> BindParameter[Any]:
    """Return the bind parameter for a scheduler placeholder such as `at_m3600` (one hour ago)."""
    return bindparam(name, type_=Date() if name.startswith("day") else UtcDateTime())


def value(name: str, now: datetime) -> datetime | date:
    """Return the time or date that a placeholder name, such as ``at_m3600``, stands for at `now`."""
    kind, sign, seconds = name.partition("_m") if "_m" in name else name.partition("_p")
    offset = timedelta(seconds=int(seconds)) * (-1 if sign == "_m" else 1)
    return now.astimezone(ZONE).date() + offset if kind == "day" else now + offset


def _format_parameter_name(kind: str, offset: timedelta) -> str:
    """Return the parameter name for an offset, such as ``at_m3600`` for one hour ago."""
    seconds = round(offset.total_seconds())
    return f"{kind}_{'m' if seconds < 0 else 'p'}{abs(seconds)}"

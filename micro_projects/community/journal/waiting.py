"""Times that the clock fills in: what `Job.among` compares with, in the place of an instant or a day that is known.

    Job("proposal.d1", d1_ready, post_d1, among=any_of(due_queries.without_d1(NOW)))

So one statement tells of all kinds of work at once whether any of it is due.
"""

from __future__ import annotations

from datetime import date, datetime, timedelta
from typing import Any, Self

from sqlalchemy import BindParameter, ColumnElement, Date, Exists, Select, bindparam, literal_column

from micro_projects.db.types import UtcDateTime
from micro_projects.web.formatting import ZONE


class Later:
    """So long after the clock looks."""

    def __init__(self, by: timedelta = timedelta()) -> None:
        self.by = by

    def __add__(self, more: timedelta) -> Self:
        return type(self)(self.by + more)

    def __sub__(self, less: timedelta) -> Self:
        return type(self)(self.by - less)

    def __clause_element__(self) -> ColumnElement[datetime]:
        return literal_column(f":{_name('at', self.by)}", UtcDateTime())


class LaterDay(Later):
    """The local day then."""

    def __clause_element__(self) -> ColumnElement[Any]:
        return literal_column(f":{_name('day', self.by)}", Date())


NOW, TODAY = Later(), LaterDay()
Moment = datetime | Later
Day = date | LaterDay | BindParameter[date]


def any_of(query: Select[*tuple[Any, ...]]) -> Exists:
    """That it finds anything."""
    one: ColumnElement[int] = literal_column("1")
    return query.with_only_columns(one, maintain_column_froms=True).order_by(None).exists()


def parameter(name: str) -> BindParameter[Any]:
    """What a statement calls by such a name."""
    return bindparam(name, type_=Date() if name.startswith("day") else UtcDateTime())


def value(name: str, now: datetime) -> datetime | date:
    """What it means `now`."""
    kind, sign, seconds = name.partition("_m") if "_m" in name else name.partition("_p")
    by = timedelta(seconds=int(seconds)) * (-1 if sign == "_m" else 1)
    return now.astimezone(ZONE).date() + by if kind == "day" else now + by


def _name(kind: str, by: timedelta) -> str:
    seconds = round(by.total_seconds())
    return f"{kind}_{'m' if seconds < 0 else 'p'}{abs(seconds)}"

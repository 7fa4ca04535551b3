"""What lists of finance have in common: a stretch of days, and a file that a spreadsheet reads."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import date, datetime, timedelta

from flask import Response, request

from micro_projects.execution.funds import months
from micro_projects.kernel.clock import midnight
from micro_projects.tables.writing import Cell, as_csv, as_xlsx
from micro_projects.web.context import now
from micro_projects.web.downloads import save_as
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import YEARS

FILES = {
    "xlsx": (as_xlsx, "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"),
    "csv": (as_csv, "text/csv; charset=gb18030"),
}
MOST = 50
"""How many lines a page shows; its file has all."""


def span() -> tuple[date, date]:
    """The first and last day that were asked for; else this month."""
    start, end = months.of(now())
    usual = start.astimezone(ZONE).date(), end.astimezone(ZONE).date() - timedelta(days=1)
    try:
        asked = [date.fromisoformat(request.args.get(name, "")) for name in ("since", "until")]
    except ValueError:
        return usual
    asked = [min(max(day, date(YEARS[0], 1, 1)), date(YEARS[-1], 12, 31)) for day in asked]
    return min(asked), max(asked)


def instants(since: date, until: date) -> tuple[datetime, datetime]:
    """The same days, half-open."""
    return midnight(since, ZONE), midnight(until, ZONE) + timedelta(days=1)


def sent(form: str, name: str, headings: Sequence[str], rows: Iterable[Sequence[Cell]]) -> Response:
    """A table as a file, in one of `FILES`."""
    write, media = FILES[form]
    response = Response(write(headings, rows), mimetype=media)
    save_as(response, f"{name}.{form}")
    response.headers["Cache-Control"] = "no-store"
    return response

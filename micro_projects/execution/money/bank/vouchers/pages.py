"""Helpers for finance's period lists: the date range and spreadsheet downloads."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import date, datetime, timedelta

from flask import Response, request

from micro_projects.execution.money.funds import months
from micro_projects.kernel.clock import YEARS, midnight
from micro_projects.tables.writing import Cell, as_csv, as_xlsx
from micro_projects.web.context import now
from micro_projects.web.downloads import save_as
from micro_projects.web.formatting import ZONE

FILES = {
    "xlsx": (as_xlsx, "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"),
    "csv": (as_csv, "text/csv; charset=gb18030"),
}
MOST = 50
"""The maximum number of rows on a page. Downloads contain all rows."""


def requested_date_range() -> tuple[date, date]:
    """Return the (first, last) day from the ``since`` and ``until`` query arguments, defaulting to this month."""
    start, end = months.month_range(now())
    default = start.astimezone(ZONE).date(), end.astimezone(ZONE).date() - timedelta(days=1)
    try:
        requested = [date.fromisoformat(request.args.get(name, "")) for name in ("since", "until")]
    except ValueError:
        return default
    requested = [min(max(day, date(YEARS[0], 1, 1)), date(YEARS[-1], 12, 31)) for day in requested]
    return min(requested), max(requested)


def instants(since: date, until: date) -> tuple[datetime, datetime]:
    """Convert an inclusive range of days to a half-open range of local midnights."""
    return midnight(since, ZONE), midnight(until, ZONE) + timedelta(days=1)


def send_table(form: str, name: str, headings: Sequence[str], rows: Iterable[Sequence[Cell]]) -> Response:
    """Return a table as an uncached download in format `form`, a key of `FILES`."""
    write, media = FILES[form]
    response = Response(write(headings, rows), mimetype=media)
    save_as(response, f"{name}.{form}")
    response.headers["Cache-Control"] = "no-store"
    return response

"""The auditor's list of a year's exceptions."""

from __future__ import annotations

from collections import Counter

from flask import render_template, request
from flask.typing import ResponseReturnValue

from micro_projects.supervision.audits.blueprint import bp
from micro_projects.supervision.audits.flags.lead_views import read_selection
from micro_projects.web import paging
from micro_projects.web.access import allow
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE
lazy from micro_projects.supervision.audits.exceptions import queries
lazy from micro_projects.supervision.audits.exceptions.rows import KINDS


@bp.get("/audit/exceptions")
@allow("audit.read")
def list_exceptions() -> ResponseReturnValue:
    selection = read_selection()
    by_year = queries.group_by_year(queries.list_exceptions(paths=selection.paths))
    year = request.args.get("year", max(by_year, default=now().astimezone(ZONE).year), type=int)
    records = by_year.get(year, [])
    kind = request.args.get("kind") or None
    start = max(paging.after_id(), 0)
    return render_template(
        "supervision/audits/exceptions/year.html",
        rows=[record for record in reversed(records) if kind in (None, record.kind)],
        counts=Counter(record.kind for record in records),
        kinds=KINDS,
        kind=kind,
        year=year,
        years=sorted(by_year, reverse=True),
        place=selection.place.code if selection.place else None,
        start=start,
        end=start + paging.SIZE,
    )

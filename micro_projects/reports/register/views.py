"""The register of findings. It covers all years by default, so that an old open finding stays in sight."""

from __future__ import annotations

from flask import Response, current_app, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import N_, require
from micro_projects.reports import rules
from micro_projects.reports.blueprint import bp
from micro_projects.reports.export_views import send_export
from micro_projects.reports.scope import load_years
from micro_projects.reports.views import PAGE_SIZE, find_own_area
from micro_projects.web import paging
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor_or_none, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.formatting import get_place_name
lazy from micro_projects.reports.register import export, queries
lazy from micro_projects.reports.spreadsheet import write_workbook

STATUSES = {
    "": N_("全部"),
    "open": N_("未办结"),
    "overdue": N_("已逾期"),
    "closed": N_("已办结"),
    "unrecovered": N_("尚未追回"),
}


@bp.get("/reports/findings")
@allow("reports.read")
def open_register() -> ResponseReturnValue:
    return redirect(url_for("reports.show_register", place=find_own_area().code))


@bp.get("/reports/<place>/findings")
@allow("reports.read")
def show_register(place: str) -> str:
    area = place_queries.place(place)
    at = now()
    start = paging.after_id()
    year, status = _read_filters()
    condition = queries.build_condition(area, year, status, at)
    return render_template(
        "reports/register.html",
        title=_build_title(area, year, status),
        url_args={"place": place, "year": year, "status": status or None},
        years=load_years(area),
        statuses=STATUSES,
        entries=queries.list_entries(condition, start, PAGE_SIZE),
        totals=queries.load_totals(condition, at),
        start=start,
        is_auditor=may(get_actor_or_none(), "audit.read", area.id, area.path),
        export=export,
        now=at,
    )


@bp.get("/reports/<place>/findings.xlsx")
@allow("reports.read")
def export_register(place: str) -> Response:
    """Send every page of the register, with the same filters."""
    area = place_queries.place(place)
    at = now()
    base_url = current_app.extensions["settings"].base_url
    year, status = _read_filters()
    title = _build_title(area, year, status)
    condition = queries.build_condition(area, year, status, at)

    def write_register() -> bytes:
        entries = queries.list_entries(condition)
        totals = queries.load_totals(condition, at)
        responses = queries.load_responses(condition)
        corrected_ids = queries.find_corrected_subjects(condition)
        sheet = export.build_sheet(
            title, entries, totals, base_url, at, responses=responses, corrected_ids=corrected_ids
        )
        return write_workbook([sheet])

    return send_export(f"{place}-findings.xlsx", write_register)


def _read_filters() -> tuple[int | None, str]:
    year = parse_integer(request.args.get("year", ""))
    status = request.args.get("status", "")
    require(status in STATUSES and (year is None or year in rules.YEARS), rules.NO_REPORT)
    return year, status


def _build_title(area: Place, year: int | None, status: str) -> str:
    """Return a title that names the filters, so that a printed extract is not taken for the whole."""
    parts = [_("整改台账"), get_place_name(area), year, status and _(STATUSES[status])]
    return " · ".join(str(part) for part in parts if part)

"""Downloads of the reports as Excel and Word files."""

from __future__ import annotations

import gc
from collections.abc import Callable
from datetime import datetime

from flask import Response, current_app, request

from micro_projects.community.files.models import WORKBOOK
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import require
from micro_projects.reports import rules
from micro_projects.reports.blueprint import bp
from micro_projects.reports.compliance.queries import load_report
from micro_projects.reports.scope import load_scope, load_years
from micro_projects.supervision.audits import queries as audit_queries
from micro_projects.web.access import NOT_ALLOWED, allow, permit
from micro_projects.web.concurrency_limit import acquire_slot
from micro_projects.web.context import get_actor, now
from micro_projects.web.downloads import WORD, save_as
from micro_projects.web.formatting import ZONE
lazy from micro_projects.reports import drafts
lazy from micro_projects.reports.compliance.export import build_sheets
lazy from micro_projects.reports.ledger import build_ledger
lazy from micro_projects.reports.spreadsheet import write_workbook


@bp.get("/reports/<place>/<int:year>/ledger.xlsx")
@allow("reports.read")
def export_ledger(place: str, year: int) -> Response:
    """Send the project ledger as of now, or as at the end of ``month``."""
    scope = load_scope(place, year)
    at = now()
    if month := request.args.get("month", "").strip():
        at = min(at, midnight(rules.parse_month_end(month, year), ZONE, 1) - datetime.resolution)
    name = f"{place}-{year}-ledger-{at.astimezone(ZONE):%Y%m%d}.xlsx"
    return send_export(name, lambda: write_workbook(build_ledger(scope, at)))


@bp.get("/reports/<place>/<int:year>/disclosures.xlsx")
@allow("reports.read")
def export_compliance(place: str, year: int) -> Response:
    scope = load_scope(place, year)
    base_url = current_app.extensions["settings"].base_url

    def write_report() -> bytes:
        report = load_report(scope, now())
        return write_workbook(
            build_sheets(scope, report.rows, base_url, now(), report.others, report.departures)
        )

    return send_export(f"{place}-{year}-disclosures.xlsx", write_report)


@bp.get("/reports/<place>/<int:year>/annual.docx")
@allow("reports.read")
def draft_annual_report(place: str, year: int) -> Response:
    scope = load_scope(place, year)
    return send_export(f"{place}-{year}-annual.docx", lambda: drafts.write_annual_report(scope, now()))


@bp.get("/reports/<place>/<int:year>/audit.docx")
@allow("audit.read")
def draft_year_audit_report(place: str, year: int) -> Response:
    scope = load_scope(place, year)
    permit(get_actor(), "audit.read", scope.place.id, scope.place.path)
    return send_export(
        f"{place}-{year}-audit.docx", lambda: drafts.write_year_audit_report(scope, now(), get_actor())
    )


@bp.get("/audits/<code>/report.docx")
@allow("audit.read")
def draft_audit_report(code: str) -> Response:
    audit = audit_queries.audit(code)
    require(audit_queries.is_independent_auditor(get_actor(), audit), NOT_ALLOWED)
    place = audit_queries.place_of(audit)
    if place.level == "grid" and place.parent_id:  # budgets belong to the grid's community
        place = place_queries.by_id(place.parent_id)
    years = [year for year in sorted(load_years(place)) if audit.since_on.year <= year <= audit.until_on.year]
    scopes = [load_scope(place.code, year) for year in years]
    return send_export(f"{code}.docx", lambda: drafts.write_audit_report(audit, scopes, now(), get_actor()))


def send_export(name: str, write: Callable[[], bytes]) -> Response:
    """Build a file in one of the slots for slow work and send it as a download."""
    with acquire_slot():
        response = Response(write(), mimetype=WORKBOOK if name.endswith(".xlsx") else WORD)
        if response.mimetype == WORD:
            gc.collect()  # a document's tree is large, but has too few objects to start a collection
    save_as(response, name)
    response.cache_control.no_store = True
    return response

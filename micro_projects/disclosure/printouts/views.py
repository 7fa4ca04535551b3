"""PDF downloads for notices (generated in advance) and log entries (generated reproducibly on request)."""

from __future__ import annotations

from flask import Response, current_app, request
from flask.typing import ResponseReturnValue

from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.log import queries
from micro_projects.disclosure.notices import page_queries
from micro_projects.disclosure.printouts import queries as printout_queries
from micro_projects.disclosure.printouts import rules
from micro_projects.kernel.refusal import require
from micro_projects.web.access import allow
from micro_projects.web.concurrency_limit import acquire_slot
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.pdf.documents import pdf
from micro_projects.web.pdf.render import typeset
lazy from micro_projects.disclosure.printouts import data as printout_data
lazy from micro_projects.disclosure.printouts.pdf_generation import is_outdated, typeset_current


@bp.get("/notices/<code>.pdf")
@allow("notice.read")
def sheet(code: str) -> ResponseReturnValue:
    return _serve_notice_pdf(code, "a4", code)


@bp.get("/notices/<code>/poster.pdf")
@allow("notice.read")
def poster(code: str) -> ResponseReturnValue:
    return _serve_notice_pdf(code, "a3", f"{code}-A3")


@bp.get("/notices/<code>/large.pdf")
@allow("notice.read")
def large(code: str) -> ResponseReturnValue:
    return _serve_notice_pdf(code, "large", f"{code}-large")


def _serve_notice_pdf(code: str, form: str, name: str) -> Response:
    row = printout_queries.sheet(code, form)
    notice = queries.notice(code)
    require(row is not None, rules.NO_SHEET_YET)
    assert row is not None
    require(row.pdf is not None or printout_queries.forms_made(notice.id)[form], rules.WITHHELD)
    # earlier posting reports cite the stored file's hash, so it stays available after a move
    wants_stored = "stored" in request.args and not (notice.corrected_at or notice.void_codes)
    if row.pdf is not None and (wants_stored or not is_outdated(notice)):
        return pdf(row.pdf, name, row.sha256)
    with acquire_slot():
        return pdf(typeset_current(notice, form), name)


@bp.get("/disclosures/<log>/<int:index>.pdf")
@allow("disclosure.read")
def disclosure_pdf(log: str, index: int) -> ResponseReturnValue:
    """Generate a log entry's PDF. It cites the first checkpoint covering the entry, so the bytes are reproducible."""
    entry_page = page_queries.load_entry_page(log, index)
    head = printout_queries.first_head(entry_page.log.id, index)
    with acquire_slot(), force_chinese():
        data = printout_data.disclosure(entry_page, head, current_app.extensions["settings"].base_url)
        body = typeset("disclosure", data, dated=entry_page.entry.issued_at)
    return pdf(body, f"{log}-{index}")

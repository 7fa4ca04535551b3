"""The public cash book, as a page and in print. Its spreadsheet is among the reports."""

from flask import render_template, request
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.execution.money.funds.blueprint import bp
from micro_projects.execution.money.funds.form_handling import build_year_breadcrumbs
from micro_projects.execution.money.funds.instalments.queries import list_instalments
from micro_projects.web import formatting
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor_or_none, now
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Document
lazy from micro_projects.execution.money.funds.cashbook.display import CashbookSheet


@bp.get("/c/<place>/<int:year>/cashbook")
@allow("funds.read")
def show_cashbook(place: str, year: int) -> str:
    sheet = CashbookSheet.load(place, year, request.args.get("month", ""), now())
    cycle, actor = sheet.cycle, get_actor_or_none()
    may_record = may(actor, "funds.record_instalment", cycle.place_id, cycle.path)
    return render_template(
        "execution/funds/cashbook.html",
        trail=build_year_breadcrumbs(sheet.place, year),
        sheet=sheet,
        month_name=formatting.month,
        may_record=may_record,
        may_cut=cycle.pack_hash is not None and may(actor, "funds.record_top_up", cycle.place_id, cycle.path),
        waiting=[row for row in list_instalments(cycle.id) if not row.confirmed] if may_record else [],
    )


@bp.get("/c/<place>/<int:year>/cashbook.pdf")
@allow("funds.read")
def print_cashbook(place: str, year: int) -> ResponseReturnValue:
    sheet = CashbookSheet.load(place, year, request.args.get("month", ""), now())
    return documents.send_pdf(lambda: _build_document(sheet), sheet.file_name)


def _build_document(sheet: CashbookSheet) -> Document:
    """Upright paper has room for neither the day of typing, nor the project and the payee apart."""
    day_label, what_label, _project, _party, *amount_labels, _entered = sheet.headings
    columns = [(day_label, "text"), (what_label, "text"), *((label, "money") for label in amount_labels)]
    rows = [
        [
            day or "",
            " · ".join(str(part) for part in (what, project, party) if part),
            *("" if amount is None else amount for amount in amounts),
        ]
        for day, what, project, party, *amounts, _entered_on in sheet.list_rows()
    ]
    pieces = [
        documents.prose(sheet.note),
        documents.facts([(_("截至"), formatting.day(now()))]),
        documents.table("", columns, rows),
        documents.signatures([_("制表"), _("财务"), _("负责人")]),
    ]
    return Document(sheet.title, sheet.place.name, sheet.cycle.code, now(), pieces)

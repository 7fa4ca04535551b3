"""Views in which staff complete or correct the invoice details of a payment request."""

from __future__ import annotations

from datetime import datetime

from flask import url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.execution.blueprint import bp
from micro_projects.execution.money.invoices.contents import load_contents
from micro_projects.execution.money.invoices.forms import CompleteInvoice, CorrectInvoice
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.form_handling import handle_project_form
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.payee_codes import get_official_code
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.i18n.messages import translate_message
from micro_projects.web.optimistic_lock import Values, guard_edit, record_values
lazy from micro_projects.execution.money.invoices import actions, queries
lazy from micro_projects.execution.money.invoices.rules import InvoiceDetails
lazy from micro_projects.execution.money.invoices.warnings import describe_differences


@bp.route("/projects/<code>/payments/<int:number>/invoice", methods=["GET", "POST"])
@allow("project.complete_invoice")
def complete_invoice(code: str, number: int) -> ResponseReturnValue:
    project = project_queries.project(code)
    request = project_queries.payment(project.id, number)
    file = queries.of_request(request).file if request.file_id else None
    form = CompleteInvoice(obj=load_contents(file.invoice_reading) if file else None)
    return handle_project_form(
        project,
        "project.complete_invoice",
        form,
        lambda at: actions.complete(
            get_actor(), project, request, InvoiceDetails(form.issued_on.data, form.tax.data or ZERO), at
        ),
        title=_("补填第%(n)d号付款申请的发票", n=number),
        lede=_(
            "发票%(number)s，金额%(sum)s。请按发票填写。", number=request.invoice_number, sum=request.amount
        ),
        label=_("保存"),
        back=url_for("projects.payment", code=code, number=number),
    )


@bp.route("/projects/<code>/payments/<int:number>/invoice/correct", methods=["GET", "POST"])
@allow("project.complete_invoice")
def correct_invoice(code: str, number: int) -> ResponseReturnValue:
    project = project_queries.project(code)
    request = project_queries.payment(project.id, number)

    def read_details() -> Values:
        invoice = queries.of_request(request).invoice
        return {"issued_on": invoice.right_day, "tax": invoice.right_tax} if invoice else {}

    form = CorrectInvoice(data=record_values(read_details()))

    @guard_edit(form, read_details)
    def apply_correction(at: datetime) -> None:
        details = InvoiceDetails(form.issued_on.data, form.tax.data or ZERO)
        actions.correct(get_actor(), project, request, details, form.reason.data or "", at)

    return handle_project_form(
        project,
        "project.complete_invoice",
        form,
        apply_correction,
        title=_("更正第%(n)d号付款申请的发票", n=number),
        lede=_(
            "发票%(number)s，金额%(sum)s。请按发票填写。", number=request.invoice_number, sum=request.amount
        ),
        label=_("保存"),
        back=url_for("projects.payment", code=code, number=number),
    )


@bp.app_template_global()
def list_invoice_differences(stored: str) -> list[str]:
    """Return the stored differences between an invoice and what was typed, in the reader's language."""
    return [translate_message(message) for message in describe_differences(stored)]


bp.add_app_template_filter(get_official_code, "official_code")

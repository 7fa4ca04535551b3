"""Views that list and export accounting vouchers and the invoice register."""

from __future__ import annotations

from flask import Response, render_template
from flask_babel import gettext as _

from micro_projects.execution.money.bank.blueprint import bp
from micro_projects.execution.money.bank.form_handling import get_permitted_place
from micro_projects.execution.project.machine import PAYMENT_STATES
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor
lazy from micro_projects.execution.money.bank.vouchers import invoice_register as voucher_invoice_register
lazy from micro_projects.execution.money.bank.vouchers import queries, rules
lazy from micro_projects.execution.money.bank.vouchers.pages import (
    MOST,
    instants,
    requested_date_range,
    send_table,
)
lazy from micro_projects.execution.money.budget_codes import queries as budget_code_queries
lazy from micro_projects.execution.money.budget_codes.rules import NOT_CODED
lazy from micro_projects.execution.money.invoices import queries as invoice_queries


@bp.get("/c/<place>/bank/vouchers")
@allow("bank.voucher")
def vouchers(place: str) -> str:
    """Show a period's payments with their budget codes, and the grants that fund them."""
    area = get_permitted_place(place, "bank.voucher")
    (since, until) = requested_date_range()
    payments = queries.paid(area.path, *instants(since, until))
    return render_template(
        "execution/bank/vouchers/vouchers.html",
        place=area,
        since=since,
        until=until,
        payments=payments,
        rows=sorted(payments, key=lambda payment: payment.codes is not None)[:MOST],
        sum=Money.sum(payment.paid for payment in payments),
        reversal_count=sum(not payment.is_payment for payment in payments),
        unclassified=[payment for payment in payments if payment.codes is None],
        grants=budget_code_queries.grants(area.path, {payment.cycle_id for payment in payments}),
        may_classify=may(get_actor(), "project.classify", area.id, area.path),
    )


@bp.get("/c/<place>/bank/vouchers.<any(xlsx, csv):form>")
@allow("bank.voucher")
def voucher_file(place: str, form: str) -> Response:
    """Send a period's vouchers as XLSX or CSV. Raises `Refused` if a payment has no budget codes."""
    area = get_permitted_place(place, "bank.voucher")
    (since, until) = requested_date_range()
    payments = queries.paid(area.path, *instants(since, until))
    uncoded = [payment for payment in payments if payment.codes is None]
    require(not uncoded, NOT_CODED, count=len(uncoded))
    name = f"{area.code}-{since:%Y%m%d}-{until:%Y%m%d}"
    return send_table(form, name, rules.HEADINGS, rules.rows(payments))


@bp.get("/c/<place>/bank/invoices")
@allow("bank.voucher")
def invoice_register(place: str) -> str:
    area = get_permitted_place(place, "bank.voucher")
    (since, until) = requested_date_range()
    entries = invoice_queries.register(area.path, *instants(since, until))
    valid_amounts = [
        entry.receipt.charged if entry.receipt else entry.request.amount
        for entry in entries
        if entry.request.state not in VOID_PAYMENTS
    ]
    return render_template(
        "execution/bank/vouchers/invoices.html",
        place=area,
        since=since,
        until=until,
        invoices=entries,
        rows=sorted(entries, key=lambda entry: bool(entry.invoice or entry.receipt))[:MOST],
        valid_count=len(valid_amounts),
        sum=Money.sum(valid_amounts),
        states=PAYMENT_STATES,
    )


@bp.get("/c/<place>/bank/invoices.<any(xlsx, csv):form>")
@allow("bank.voucher")
def invoice_file(place: str, form: str) -> Response:
    area = get_permitted_place(place, "bank.voucher")
    (since, until) = requested_date_range()
    entries = invoice_queries.register(area.path, *instants(since, until))
    rows = (
        voucher_invoice_register.build_row(entry, _(PAYMENT_STATES[entry.request.state])) for entry in entries
    )
    return send_table(
        form, f"{area.code}-invoices-{since:%Y%m%d}-{until:%Y%m%d}", voucher_invoice_register.HEADINGS, rows
    )

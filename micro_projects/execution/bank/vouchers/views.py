"""Views that list and export accounting vouchers and the invoice register."""

from __future__ import annotations

from typing import Any

from flask import Response, render_template
from flask_babel import gettext as _

from micro_projects.execution.bank.answering import get_permitted_place
from micro_projects.execution.bank.blueprint import bp
from micro_projects.execution.bank.vouchers import queries, register, rules
from micro_projects.execution.bank.vouchers.pages import MOST, instants, sent, span
from micro_projects.execution.budget import queries as budget
from micro_projects.execution.budget.rules import NOT_CODED
from micro_projects.execution.invoices import queries as invoices
from micro_projects.execution.project.machine import PAYMENT_STATES
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor


@bp.get("/c/<place>/bank/vouchers")
@allow("bank.voucher")
def vouchers(place: str) -> Any:
    """Show a period's payments with their budget codes, and the grants that fund them."""
    here, (since, until) = get_permitted_place(place, "bank.voucher"), span()
    payments = queries.paid(here.path, *instants(since, until))
    return render_template(
        "execution/bank/vouchers/vouchers.html",
        place=here,
        since=since,
        until=until,
        payments=payments,
        shown=sorted(payments, key=lambda one: one.codes is not None)[:MOST],
        sum=Money.sum(one.paid for one in payments),
        back=sum(not one.is_payment for one in payments),
        without=[one for one in payments if one.codes is None],
        grants=budget.grants(here.path, {one.cycle_id for one in payments}),
        may_classify=may(get_actor(), "project.classify", here.id, here.path),
    )


@bp.get("/c/<place>/bank/vouchers.<any(xlsx, csv):form>")
@allow("bank.voucher")
def voucher_file(place: str, form: str) -> Response:
    """Send a period's vouchers as XLSX or CSV. Raises `Refused` if a payment has no budget codes."""
    here, (since, until) = get_permitted_place(place, "bank.voucher"), span()
    payments = queries.paid(here.path, *instants(since, until))
    without = [one for one in payments if one.codes is None]
    require(not without, NOT_CODED, count=len(without))
    name = f"{here.code}-{since:%Y%m%d}-{until:%Y%m%d}"
    return sent(form, name, rules.HEADINGS, rules.rows(payments))


@bp.get("/c/<place>/bank/invoices")
@allow("bank.voucher")
def invoice_register(place: str) -> Any:
    """Show the invoices submitted in a period."""
    here, (since, until) = get_permitted_place(place, "bank.voucher"), span()
    found = invoices.register(here.path, *instants(since, until))
    standing = [one.request.amount for one in found if one.request.state not in VOID_PAYMENTS]
    return render_template(
        "execution/bank/vouchers/invoices.html",
        place=here,
        since=since,
        until=until,
        invoices=found,
        shown=sorted(found, key=lambda one: one.invoice is not None)[:MOST],
        standing=len(standing),
        sum=Money.sum(standing),
        states=PAYMENT_STATES,
    )


@bp.get("/c/<place>/bank/invoices.<any(xlsx, csv):form>")
@allow("bank.voucher")
def invoice_file(place: str, form: str) -> Response:
    """Send a period's invoice register as XLSX or CSV."""
    here, (since, until) = get_permitted_place(place, "bank.voucher"), span()
    found = invoices.register(here.path, *instants(since, until))
    rows = (register.registered(one, _(PAYMENT_STATES[one.request.state])) for one in found)
    return sent(form, f"{here.code}-invoices-{since:%Y%m%d}-{until:%Y%m%d}", register.HEADINGS, rows)

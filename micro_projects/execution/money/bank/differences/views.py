"""Views for the public bank comparison, confirming receipt of a payment and printing the receipt."""

from __future__ import annotations

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution.money.bank import refusals, rules
from micro_projects.execution.money.bank.blueprint import bp
from micro_projects.execution.project import page_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.machine import PAYMENT_KINDS
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.money import Money
from micro_projects.kernel.money_words import in_words
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.formatting import ZONE, day, moment
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Document
from micro_projects.web.transactions import begin_write
lazy from micro_projects.execution.money.bank.differences import queries
lazy from micro_projects.execution.money.bank.differences.rules import sums, total
lazy from micro_projects.execution.money.bank.orders import payment_queries, receipt_actions
lazy from micro_projects.execution.money.bank.statements.line_display import ACTS

MOST = 50
"""The maximum number of differences of each kind listed. Totals include all of them."""


@bp.get("/c/<place>/<cycle:year>/bank")
@allow("bank.read")
def differences(place: str, year: Slug) -> str:
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    comparison = queries.comparison(cycle)
    late = comparison.late(now().astimezone(ZONE).date())
    amounts = comparison.list_differences(late)
    return render_template(
        "execution/bank/differences.html",
        place=community,
        cycle=cycle,
        coverage=queries.coverage(community.path),
        comparison=comparison,
        late=late,
        difference_count=len(amounts),
        difference_sum=Money.sum(amounts),
        late_sum=total(late),
        in_transit=total(comparison.not_in_bank) - total(late),
        unknown_sum=total(comparison.not_in_ledger),
        unknown=sums(comparison.not_in_ledger),
        explained=sums(comparison.explained),
        days=rules.SHOWN_WITHIN.days,
        acts=ACTS,
        grounds=rules.SAID_GROUNDS,
        max_rows=MOST,
        may_view_account=may(get_actor_or_none(), "bank.look", community.id, community.path),
    )


@bp.post("/projects/<code>/payments/<int:number>/received")
@allow("bank.confirm_receipt")
def received(code: str, number: int) -> ResponseReturnValue:
    project = project_queries.project(code)
    with begin_write() as at:
        receipt_actions.confirm_receipt(get_actor(), project, project_queries.payment(project.id, number), at)
    return redirect(url_for("projects.payment", code=code, number=number), 303)


@bp.get("/projects/<code>/payments/<int:number>/receipt.pdf")
@allow("bank.read")
def receipt(code: str, number: int) -> ResponseReturnValue:
    """Send the printable PDF receipt for a payment. It contains no account number or personal name."""
    return documents.send_pdf(lambda: _build_receipt(code, number), f"{code}-P{number}")


def _build_receipt(code: str, number: int) -> Document:
    """Build a payment's receipt.

    The payment must be paid by the bank, confirmed by the contractor, and not returned or reversed.
    """
    page = page_queries.load_project_page(code)
    request = project_queries.payment(page.project.id, number)
    status = require_found(payment_queries.bank_status(request.id), refusals.NO_RECEIPT)
    require(status.came_back_on is None and not status.is_reversed, refusals.NO_RECEIPT_OF_RETURNED)
    received_at = require_found(status.received_at, refusals.NO_RECEIPT)
    require_found(status.booked_on, refusals.NO_LINE_FOR_RECEIPT)
    require(status.is_received, refusals.CONFIRMED_BEFORE_PAID)
    pieces = [
        documents.lead(
            _(
                "%(firm)s收到%(payer)s支付的%(amount)s。",
                firm=status.firm,
                payer=status.payer,
                amount=status.amount,
            )
        ),
        documents.facts(
            [
                (_("金额（大写）"), _("人民币%(words)s", words=in_words(status.amount))),
                (_("金额（小写）"), status.amount),
                (_("付款单位"), status.payer),
                (_("收款单位"), status.firm),
                (_("用途"), f"{page.project.title} {_(PAYMENT_KINDS[request.kind])}"),
                (
                    _("报销单") if page.project.purchase else _("发票号码"),
                    request.invoice_number.replace(",", _("、")),
                ),
                (_("银行付款日期"), day(status.booked_on)),
                (_("确认收款"), moment(received_at)),
            ]
        ),
        documents.signatures([_("收款单位（盖章）"), _("经手人"), _("日期")]),
    ]
    return Document(_("收款收据"), page.place_name, rules.payment_code(code, number), received_at, pieces)

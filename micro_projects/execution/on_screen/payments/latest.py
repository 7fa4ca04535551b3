"""A project's latest payments, as staff see them on its page."""

from __future__ import annotations

from dataclasses import dataclass

from flask_babel import gettext as _

from micro_projects.execution.money.funds.figures import LABELS
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.execution.project import page_queries
from micro_projects.execution.project.machine import PAYMENT_KINDS, PAYMENT_STATES
from micro_projects.kernel.money import Money
from micro_projects.kernel.payee_codes import is_reimbursement

_MOST = 5


@dataclass(frozen=True, slots=True)
class PaymentSummary:
    """A payment in the reader's language."""

    number: int
    purpose: str
    amount: Money
    state: str
    tone: str


def describe_latest_payments(project_id: int) -> list[PaymentSummary]:
    """Return the latest payments, newest first. A released one is done only when it has left the account."""
    lines = page_queries.list_latest_payments(project_id, _MOST)
    statuses = sending_queries.load_statuses(project_id) if lines else {}
    summaries = []
    for line in lines:
        payment = line.request
        state = _(PAYMENT_STATES[payment.state])
        tone = "ended" if payment.state in ("returned", "reversed") else "running"
        if payment.state == "released" and (sending := statuses.get(payment.id)):
            state = _("暂缓支付") if sending.is_held else _(LABELS[sending.state])
            tone = "done" if sending.state == "sent" else "waiting"
        purpose = line.milestone or _(PAYMENT_KINDS[payment.kind])
        purpose = _("报销单") if is_reimbursement(payment.invoice_issuer) else purpose
        summaries.append(PaymentSummary(payment.number, purpose, payment.amount, state, tone))
    return summaries

"""The command by which a contractor confirms receipt of a payment."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.execution.money.bank import refusals
from micro_projects.execution.money.bank.models import PaymentReceipt
from micro_projects.execution.money.bank.orders import payment_queries
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.refusals import NOT_YOUR_CONTRACT
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.web.access import permit


def confirm_receipt(by: Actor, project: Project, payment: PaymentRequest, now: datetime) -> None:
    """Record the contractor's confirmation that a payment arrived.

    Raises `Refused` if the actor is not the payee, no statement shows the payment, or it was returned, reversed or
    already confirmed.
    """
    permit(by, "bank.confirm_receipt", project.place_id, project.path)
    status = require_found(payment_queries.bank_status(payment.id), refusals.NOT_SHOWN)
    require(status.firm_person == by.id, NOT_YOUR_CONTRACT)
    require(status.booked_on is not None and status.came_back_on is None, refusals.NOT_SHOWN)
    require(status.received_at is None and not status.is_reversed, WRONG_STATE)
    db.session.add(PaymentReceipt(payment_id=payment.id, by_id=by.id, at=now))
    db.session.flush()
    audit_trail.write_audit_entry(by, "bank.confirm_receipt", project.ref, now, number=payment.number)

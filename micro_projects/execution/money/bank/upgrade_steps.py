"""After an upgrade, disclose the payments that went to the bank before sending was disclosed."""

from __future__ import annotations

from datetime import datetime

from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.sending import actions, queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.upgrade_steps import UpgradeStep


def _list_earlier_sendings() -> list[str]:
    return [str(payment.id) for payment, _details in queries.list_undisclosed(queries.has_no_record())]


def _disclose_sending(payment_id: str, now: datetime) -> None:
    actions.disclose_earlier_sending(CLOCK_ACTOR, db.session.get_one(PaymentRequest, int(payment_id)), now)


STEPS = (UpgradeStep("bank.disclose_sending", _disclose_sending, _list_earlier_sendings),)

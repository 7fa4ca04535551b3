"""Integrity checks of what was disclosed about sending (invariant 8)."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.on_screen.payments.models import PaymentRequest, Reversal
from micro_projects.execution.on_screen.sending import queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding


def check_sending() -> Iterator[Finding]:
    """Yield findings for records that the bank contradicts, and withdrawn payments that were sent after all."""
    for payment, _details in queries.list_undisclosed(~queries.has_no_record()):
        code = project_queries.by_id(payment.project_id).code
        yield Finding(
            "8 bank", f"project {code}: payment {payment.number}: its sending differs from the bank's records"
        )
    withdrawn = (
        select(SubjectRow.code, PaymentRequest.number)
        .join_from(PaymentRequest, SubjectRow, SubjectRow.id == PaymentRequest.project_id)
        .join(Reversal, Reversal.request_id == PaymentRequest.id)
        .where(Reversal.confirmed.is_(True), Reversal.cause == "unsent", queries.select_state() == "sent")
    )
    for code, number in db.session.execute(withdrawn):
        yield Finding("8 bank", f"project {code}: payment {number} was withdrawn as never sent, but was sent")

"""A SQL condition for mistaken payments reversed after the project ended, which are owed to no one."""

from __future__ import annotations

from functools import cache

from sqlalchemy import ColumnElement, exists, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.db.query_cache import get_alias
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import AdvanceOwed, PaymentRequest, Reversal
from micro_projects.execution.on_screen.settlement.models import Termination


@cache
def not_owed() -> ColumnElement[bool]:
    """Return a SQL condition for payment requests reversed as mistakes after the project's settlement or
    termination, whose money is owed to no one.

    Advances that were demanded back are excluded. The order of the audit trail decides which came first.
    """
    reversal_entry = get_alias(AuditEntry, "reversed")
    end_entry = get_alias(AuditEntry, "over")
    reversed_after_end = exists().where(
        reversal_entry.subject_id == PaymentRequest.id,
        reversal_entry.act == "payment.reverse",
        end_entry.subject_id == PaymentRequest.project_id,
        end_entry.act.in_(("project.settle", "project.terminate")),
        end_entry.id < reversal_entry.id,
    )
    mistake = exists().where(
        Reversal.request_id == PaymentRequest.id, Reversal.confirmed.is_(True), Reversal.cause == "mistake"
    )
    return (
        (PaymentRequest.state == "reversed")
        & mistake.correlate(PaymentRequest)
        & reversed_after_end.correlate(PaymentRequest)
        & ~_is_reclaimed_advance()
    )


def _is_reclaimed_advance() -> ColumnElement[bool]:
    """Return a SQL condition for advances that were demanded back; verified work decides what is owed on these."""
    replaced = exists().where(
        AdvanceOwed.contract_id == PaymentRequest.contract_id,
        AdvanceOwed.since >= PaymentRequest.requested_at,
    )
    terminated = (
        select(Termination.id)
        .join(Contract, Contract.project_id == Termination.project_id)
        .where(Contract.id == PaymentRequest.contract_id, Contract.ended_at.is_(None))
        .where(Termination.reclaim_due_at.is_not(None), Termination.closed_at >= PaymentRequest.requested_at)
    )
    either = replaced.correlate(PaymentRequest) | terminated.correlate(PaymentRequest).exists()
    return (PaymentRequest.kind == "advance") & either

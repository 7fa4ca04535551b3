"""A SQL expression for a contract's unearned advance."""

from __future__ import annotations

from sqlalchemy import BigInteger, ColumnElement, func, select, type_coerce

from micro_projects.db.query_cache import get_alias
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.milestones.models import Milestone
from micro_projects.execution.payments.models import PaymentRequest


def unearned_fen() -> ColumnElement[int]:
    """Return a SQL expression for a `Contract`'s paid advance less the part that verified work has earned, in fen;
    it may be negative.
    """
    request = get_alias(PaymentRequest, "advanced")
    paid = select(func.coalesce(func.sum(type_coerce(request.amount, BigInteger)), 0)).where(
        request.contract_id == Contract.id, request.kind == "advance", request.state == "released"
    )
    done_percent = select(func.coalesce(func.sum(Milestone.weight), 0)).where(
        Milestone.contract_id == Contract.id, Milestone.state == "verified"
    )
    earned = (
        type_coerce(Contract.advance, BigInteger) * done_percent.correlate(Contract).scalar_subquery() // 100
    )
    return paid.correlate(Contract).scalar_subquery() - earned

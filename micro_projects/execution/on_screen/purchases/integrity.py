"""Integrity checks of small purchases against invariant 8."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import func, select

from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.size_rules import may_purchase
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding

LEDGER = "8 ledger"


def check_purchases() -> Iterator[Finding]:
    """Yield findings for purchases that the rules do not allow and claims that differ from their receipts."""
    charged = func.coalesce(PurchaseReceipt.share, PurchaseReceipt.amount)
    total = select(func.sum(charged)).where(PurchaseReceipt.payment_id == PaymentRequest.id)
    query = (
        select(Project, PaymentRequest, total.scalar_subquery())
        .join(PaymentRequest, PaymentRequest.project_id == Project.id)
        .where(Project.purchase != "")
    )
    for project, claim, receipts in db.session.execute(query).all():
        if receipts != claim.amount and not (
            receipts and receipts > claim.amount and _is_at_limit(project, claim)
        ):
            yield Finding(LEDGER, f"project {project.code}: payment {claim.number} differs from its receipts")
        if not may_purchase(project.paperwork, max(project.approved, claim.amount), get_ruleset(project)):
            yield Finding(
                LEDGER, f"project {project.code}: its rules do not allow a purchase without quotations"
            )


def _is_at_limit(project: Project, claim: PaymentRequest) -> bool:
    """Return whether a claim took all the money there was: the approval, or what the final account left for it."""
    settlement = project_queries.settlement(project.id)
    if settlement and claim.amount == settlement.paid + settlement.owed:
        return True
    return claim.amount >= db.session.get_one(Contract, claim.contract_id).amount

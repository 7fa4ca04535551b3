"""Covering a small overrun of receipts. It is a minor variation: the claimant asks and the officer confirms."""

from __future__ import annotations

from datetime import datetime

from micro_projects.execution.contracts import variation_actions
from micro_projects.execution.contracts.models import Contract, Variation
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.machine import VARIATION
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.rules import needs_council_approval
from micro_projects.execution.purchases import queries, receipt_actions, rules
from micro_projects.execution.services_and_goods.rules import may_purchase
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.web.access import permit

REASON = N_("票据金额略高于批准的金额。")


def find_obstacle(project: Project, claim: PaymentRequest, overrun: Money) -> Refused | None:
    """Return why the reserve cannot cover this overrun, or None if it can."""
    ruleset = get_ruleset(project)
    contract = db.session.get_one(Contract, claim.contract_id)
    earlier = [variation.amount for variation in project_queries.effective_variations(contract.id)]
    is_minor = not needs_council_approval(earlier, overrun, contract.amount, ruleset.variation, False)
    stays_small = may_purchase(project.paperwork, claim.amount + overrun, ruleset)
    try:
        require(is_minor and stays_small, rules.OVERRUN_TOO_LARGE, amount=overrun)
        variation_actions.require_within(project, project_queries.milestone_of(contract.id, 1), overrun)
        for row, (stored, _scan) in enumerate(queries.list_receipts(claim.id), 1):
            receipt_actions.require_unused(
                project, queries.to_receipt(stored), row, stored.charged, replacing=stored.id
            )
    except Refused as refused:
        return refused
    return None


def cover_overrun(by: Actor, project: Project, claim: PaymentRequest, now: datetime) -> None:
    """Add an open claim's overrun to the project from the variation reserve, and raise the claim by it."""
    permit(by, "project.decide_variation", project.place_id, project.path)
    overrun = queries.compute_overrun(claim)
    if refused := find_obstacle(project, claim, overrun):
        raise refused
    variation = Variation(
        project_id=project.id,
        contract_id=claim.contract_id,
        milestone_id=claim.milestone_id,
        number=project_queries.next_number(Variation, project.id),
        amount=overrun,
        days=0,
        scope=False,
        council=False,
        reason=REASON,
        proposed_by=claim.requested_by,
        proposed_at=now,
        state=VARIATION.start,
        state_since=now,
    )
    variation_actions.put_forward(by, project, variation, now)
    variation_actions.confirm_variation(by, project, now)
    claim.amount += overrun
    db.session.flush()

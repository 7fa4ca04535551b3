"""Commands to record a contract with its milestones and payment plan (X4)."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.notices import actions as notice_actions
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.contractors.log_names import mark_name, name_in_summary
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds import project_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.rules import NOTHING_TO_MOVE
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.contracts.template import PlannedMilestone, Terms
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.procurement.models import Award
from micro_projects.execution.on_screen.services_and_goods.rules import explain_no_retention
from micro_projects.execution.project import (
    award_queries,
    refusals,
    rules,
    task_actions,
)
from micro_projects.execution.project.actions import get_contract_rules, get_ruleset
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.machine import MACHINE, MILESTONE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import CONTRACT_READY, MAY_ASK_ADVANCE, url
from micro_projects.execution.project.obstacle_queries import require_unblocked
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.recusal import require_unbarred
from micro_projects.execution.project.task_actions import end_of
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web import slips
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

SIGNED = N_(
    "项目%(code)s“%(title)s”签订合同：%(firm)s承接，金额%(amount)s，%(ends)s前完工，分%(count)d个节点。"
    "合同里的账号、电话等个人信息不公开。"
)
SIGNED_BY_KIND = {
    "service": N_(
        "项目%(code)s“%(title)s”签订合同：%(firm)s提供服务，金额%(amount)s，%(starts)s至%(ends)s。%(retention)s"
    ),
    "goods": N_(
        "项目%(code)s“%(title)s”签订合同：%(firm)s供货，金额%(amount)s，%(starts)s至%(ends)s交付。%(retention)s"
    ),
}
BELOW_AWARD = N_("合同金额比中选金额%(awarded)s少%(amount)s，差额将立即退回。请与已签署的合同核对。")


def open_signing_task(project: Project, now: datetime) -> None:
    """Open the task to sign the contract and notify the winner, once the award notice (E1) takes effect.

    Any existing task is replaced, because earlier releases left it open while a notice was corrected.
    """
    days = get_ruleset(project).contract_days
    task_actions.complete_task(project, "contract", now)
    task_actions.open_task(project, "contract", "officer", now, due=place_queries.due_after(now, days))
    award = award_queries.award(project.id)
    if award is not None:
        representative_id = award_queries.get_representative_id(award.contractor_id)
        inbox.send_notification(
            [representative_id], build_message(CONTRACT_READY, title=project.title), url(project), now
        )


def contract(
    by: Actor, project: Project, terms: Terms, parts: Sequence[PlannedMilestone], now: datetime
) -> Contract:
    """Record and return the signed contract, create its milestones and commit its amount in the ledger.

    Raises `Refused` if notice E1 has not taken effect, the contractor is suspended or the terms are invalid.
    """
    permit_step(by, "project.contract", project)
    require_unbarred(by, project, "contract")
    if not project.urgent_start:
        notice_actions.require_gate(project.ref, "E1", now)
    award = require_found(award_queries.award(project.id), refusals.NO_AWARD)
    ruleset = apply_agreed_terms(project, terms)
    require_unblocked(project, "contract")
    require_may_sign(award, now)
    require_terms(project, award.amount, terms, parts)
    today = now.astimezone(ZONE).date()
    slips.check_amount(project.code, terms.amount, award.amount, slips.AWARD)
    if terms.amount < award.amount:
        slips.warn(build_message(BELOW_AWARD, amount=award.amount - terms.amount, awarded=award.amount))
    slips.check_signing_date(project.code, terms.signed_on, today)
    slips.check_deadline(project.code, min(part.due_on for part in parts), today)
    signed_contract = Contract(
        project_id=project.id,
        contractor_id=award.contractor_id,
        award_id=award.id,
        number=terms.number,
        amount=terms.amount,
        advance=terms.advance,
        retention=ruleset.retention,
        retains_advance=terms.retains_advance and bool(ruleset.retention),
        warranty_months=terms.warranty_months,
        penalty=ruleset.penalty,
        penalty_most=ruleset.penalty_most,
        defect_days=terms.defect_days,
        signed_on=terms.signed_on,
        starts_on=terms.starts_on,
        ends_on=terms.ends_on,
        by_id=by.id,
        at=now,
        ended_at=None,
        ended_reason=None,
    )
    db.session.add(signed_contract)
    db.session.flush()
    add_milestones(project, signed_contract, parts, now)
    apply_transition(
        project,
        MACHINE,
        "contract",
        by=by,
        at=now,
        contract=signed_contract.id,
        fen=signed_contract.amount.fen,
    )
    task_actions.complete_task(project, "contract", now)
    _post_and_disclose_contract(by, project, signed_contract, parts, now)
    task_actions.open_task(project, "start", "worker", now, due=end_of(terms.starts_on))
    due = task_actions.get_report_deadline(project, terms.ends_on, "request_acceptance")
    task_actions.open_task(project, "request_acceptance", "contractor", now, due=due)
    if signed_contract.advance:
        message = build_message(MAY_ASK_ADVANCE, title=project.title, amount=signed_contract.advance)
        representative_id = award_queries.get_representative_id(signed_contract.contractor_id)
        inbox.send_notification([representative_id], message, f"{url(project)}/payments/new", now)
    return signed_contract


def apply_agreed_terms(project: Project, terms: Terms) -> Ruleset:
    """Return the contract's rules, with what a paper contract says in their place."""
    ruleset = get_contract_rules(project, terms.retention)
    return replace(
        ruleset,
        penalty=ruleset.penalty if terms.penalty is None else terms.penalty,
        penalty_most=ruleset.penalty_most if terms.penalty_most is None else terms.penalty_most,
        retention_months=terms.warranty_months or ruleset.retention_months,
        defect_days=ruleset.defect_days if terms.defect_days is None else terms.defect_days,
    )


def require_may_sign(award: Award, now: datetime) -> None:
    """Raise `Refused` if the winning contractor has since been suspended; a scheduled job cancels such awards."""
    require(contractor_queries.suspended_until(award.contractor_id, now) is None, refusals.SUSPENDED_SINCE)


def require_terms(project: Project, awarded: Money, terms: Terms, parts: Sequence[PlannedMilestone]) -> None:
    """The amount must be positive and within the award and committed funds, and `parts` a valid plan."""
    require(terms.amount > Money(0), NOTHING_TO_MOVE)
    limit = min(awarded, funds_queries.balance(project.id, "committed"))
    require(terms.amount <= limit, refusals.OVER_APPROVED, amount=terms.amount, limit=limit)
    require_plan(project, terms, parts)


def require_plan(project: Project, terms: Terms, parts: Sequence[PlannedMilestone]) -> None:
    """The milestones (`parts`) and the advance must fit the contract's terms."""
    ruleset = get_ruleset(project)
    weights = [part.weight for part in parts]
    require(rules.weights_whole(weights), refusals.WEIGHTS, sum=sum(weights))
    in_time = rules.in_time(
        terms.starts_on,
        terms.ends_on,
        [part.due_on for part in parts],
        one_day=project.paperwork != "works" or project.small_repair or ruleset.small_council,
    )
    require(in_time, refusals.WRONG_DATES)
    limit = ruleset.share(ruleset.advance, terms.amount)
    require(terms.advance <= limit, refusals.ADVANCE_OVER, amount=terms.advance, limit=limit)
    total = terms.advance + Money.sum(part.amount for part in parts)
    require(total <= terms.amount, refusals.PLAN_OVER_CONTRACT, sum=total, amount=terms.amount)


def add_milestones(
    project: Project, signed: Contract, parts: Sequence[PlannedMilestone], now: datetime
) -> None:
    """Create a contract's milestones, each with a delivery task for the contractor."""
    for number, part in enumerate(parts, 1):
        milestone = Milestone(
            project_id=project.id,
            contract_id=signed.id,
            number=number,
            title=part.title,
            evidence=part.evidence,
            weight=part.weight,
            amount=part.amount,
            due_on=part.due_on,
            delivered_at=None,
            delivered_by=None,
            inspected_at=None,
            inspected_by=None,
            verified_at=None,
            verified_by=None,
            state=MILESTONE.start,
            state_since=now,
        )
        db.session.add(milestone)
        db.session.flush()
        task_actions.open_task(
            project,
            "deliver",
            "contractor",
            now,
            due=task_actions.get_report_deadline(project, part.due_on, "deliver"),
            ref_id=milestone.id,
            title=part.title,
        )


def _describe_contract(
    project: Project, signed_contract: Contract, contractor: Contractor, count: int
) -> Sentence:
    params = {"code": project.code, "title": project.title, "amount": signed_contract.amount}
    if project.kind == "works":
        return build_message(
            SIGNED,
            **params,
            firm=name_in_summary(contractor),
            ends=end_of(signed_contract.ends_on),
            count=count,
        )
    reason = explain_no_retention(project.paperwork, project.approved, get_ruleset(project))
    return build_message(
        SIGNED_BY_KIND[project.kind],
        **params,
        firm=name_in_summary(contractor),
        starts=to_date_argument(signed_contract.starts_on),
        ends=to_date_argument(signed_contract.ends_on),
        retention=build_message(reason) if reason and not signed_contract.retention else "",
    )


def _post_and_disclose_contract(
    by: Actor, project: Project, signed_contract: Contract, parts: Sequence[PlannedMilestone], now: datetime
) -> None:
    contractor = db.session.get_one(Contractor, signed_contract.contractor_id)
    message = _describe_contract(project, signed_contract, contractor, len(parts))
    project_actions.contract(
        by,
        project.subject,
        signed_contract.amount,
        message,
        build_contract_facts(project, signed_contract, contractor, parts),
        now,
    )


def build_contract_facts(
    project: Project, signed: Contract, firm: Contractor, parts: Sequence[PlannedMilestone]
) -> dict[str, Any]:
    return {
        **({"retains_advance": True} if signed.retains_advance else {}),
        **({"warranty_months": signed.warranty_months} if signed.warranty_months else {}),
        "advance": signed.advance.fen,
        "amount": signed.amount.fen,
        "contractor": {
            "credit_code": firm.credit_code,
            "name": mark_name(firm),
        },
        "ends_on": signed.ends_on.isoformat(),
        "milestones": [
            {
                "amount": part.amount.fen,
                "due_on": part.due_on.isoformat(),
                "evidence": part.evidence,
                "title": part.title,
                "weight": part.weight,
            }
            for part in parts
        ],
        "number": signed.number,
        "penalty_most_share": signed.penalty_most,
        "penalty_share": signed.penalty,
        "retention_share": signed.retention,
        "signed_on": signed.signed_on.isoformat(),
        "starts_on": signed.starts_on.isoformat(),
    }

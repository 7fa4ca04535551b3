"""Booking money that a contractor pays back because of a finding."""

from __future__ import annotations

from datetime import date, datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_notification
from micro_projects.execution.contractors.conflict_queries import require_untied
from micro_projects.execution.facts.recovery_queries import sum_for_finding
from micro_projects.execution.money.funds import project_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.money.funds.rules import NOTHING_TO_MOVE, bank_reference
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments import recovery_queries as payment_recovery_queries
from micro_projects.execution.on_screen.payments.models import Recovery
from micro_projects.execution.papers.refusals import ON_PAPER
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project import step_days
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require
from micro_projects.supervision.oversight.findings import review_handover, review_queries, rules
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

RECOVERED = N_("项目%(code)s按发现事项%(finding)s追回%(amount)s，已经入账。")


def record_recovery(
    by: Actor,
    finding: Finding,
    contract_number: int,
    amount: Money,
    reference: str,
    now: datetime,
    day: date | None = None,
) -> None:
    """Post one bank receipt back to the project's sources. Contracts are numbered from 1 in order of signing."""
    permit(by, "finding.record_recovery", finding.place_id, finding.path)
    require(not project_queries.by_id(finding.about_id).on_paper, ON_PAPER)
    contracts = project_queries.contracts(finding.about_id)
    require(1 <= contract_number <= len(contracts) and not finding.dropped, rules.NOT_RECOVERABLE)
    contract = contracts[contract_number - 1]
    receipt = bank_reference(reference)
    require_untied(by.id, contract.contractor_id, now)
    _check_receipt(finding, contract, amount, receipt)
    day = step_days.check_earlier_day(day, now, contract.signed_on)

    project = project_queries.by_id(finding.about_id).subject
    assert project.cycle_id is not None
    number = funds_queries.next_number(project.cycle_id)
    message = build_message(RECOVERED, code=project.code, finding=finding.code, amount=amount)
    facts = {
        "contract": contract_number,
        "finding": finding.code,
        "reference": reference,
        **step_days.to_facts(day),
    }
    project_actions.reclaim(by, project, amount, message, now, facts)
    first = select(Posting.id).where(Posting.cycle_id == project.cycle_id, Posting.number == number)
    db.session.add(
        Recovery(
            posting_id=db.session.scalars(first).one(),
            finding_id=finding.id,
            contract_id=contract.id,
            amount=amount,
            reference=receipt,
            received_on=day,
        )
    )
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "finding.record_recovery", finding.ref, now, posting=number, fen=amount.fen
    )
    send_notification(
        review_queries.list_eligible_reviewers(finding, now), message, review_handover.url(finding), now
    )


def _check_receipt(finding: Finding, contract: Contract, amount: Money, receipt: str) -> None:
    """Raise `Refused` for a repeated receipt, or an amount beyond the finding's or what the contractor was paid."""
    require(amount > ZERO, NOTHING_TO_MOVE)
    require(receipt, rules.NO_RECEIPT)
    require(not payment_recovery_queries.is_recorded(contract.id, amount, receipt), rules.RECEIPT_RECORDED)
    if finding.amount:
        outstanding = finding.amount - sum_for_finding(finding.id)
        require(amount <= outstanding, rules.ABOVE_FINDING, amount=outstanding)
    recoverable = payment_recovery_queries.compute_recoverable(contract)
    require(amount <= recoverable, rules.ABOVE_PAID, amount=recoverable)

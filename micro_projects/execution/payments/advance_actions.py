"""Commands to recover the part of an advance that a contractor's verified work did not earn (X3)."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.funds import project_actions
from micro_projects.execution.payments import queries as payment_queries
from micro_projects.execution.payments.models import AdvanceOwed
from micro_projects.execution.procurement.conflict_queries import is_tied, require_untied
from micro_projects.execution.project import award_queries, queries, refusals, rules, task_actions
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import TO_PAY_BACK_REPLACED, url
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

CAME_BACK_UNDER = N_(
    "项目%(code)s“%(title)s”：换下的承接单位（合同%(number)s）退回没有挣得的预付款%(amount)s。"
)
OWED_STILL = N_("项目“%(title)s”：登记收回的预付款%(amount)s记错了，已经冲销。这笔钱还没有收到，仍要退回。")


def unearned(contract: Contract) -> Money:
    """Return the part of a contract's paid advance that verified work has not earned."""
    earned = rules.earned_advance(contract.advance, queries.progress(contract.id))
    return max(queries.paid(contract.id, "advance") - earned, ZERO)


def owed_back(project: Project, contract: Contract) -> Money:
    """Return how much of a contract's advance was demanded back and is still owed, net of later reversals."""
    if contract.ended_at:
        return unearned(contract) if payment_queries.advance_owed(project.id, contract.id) else ZERO
    termination = queries.termination(project.id)
    return (
        termination.reclaim
        if termination and termination.reclaim and termination.reclaimed_at is None
        else ZERO
    )


def may_record(by: Actor, project: Project, now: datetime) -> bool:
    """Return whether an advance is owed by a contractor with which `by` has no conflict of interest."""
    owing = (candidate for candidate in queries.contracts(project.id) if owed_back(project, candidate))
    return any(not is_tied(by.id, candidate.contractor_id, now) for candidate in owing)


def lessen(by: Actor, project: Project, contract: Contract, now: datetime) -> Money:
    """Recompute and return the advance still owed after part of it was reversed; close the task if none is left."""
    still_owed = unearned(contract)
    if contract.ended_at is None:
        require_found(queries.termination(project.id), refusals.NOTHING_TO_RECLAIM).reclaim = still_owed
    elif not still_owed:
        owed = db.session.get_one(AdvanceOwed, contract.id)
        owed.returned_at, owed.recorded_by = now, by.id
    db.session.flush()
    if not still_owed:
        task_actions.complete_task(project, "reclaim", now, contract.id if contract.ended_at else 0)
    return still_owed


def require_no_reversal(contract: Contract) -> None:
    """Raise `Refused` while a reversal of this contract's advance is pending, so it is not recovered twice."""
    require(not payment_queries.advance_reversing(contract.id), refusals.REVERSAL_OPEN)


def ask_back(project: Project, contract: Contract, now: datetime) -> None:
    """Record a replaced contractor's unearned advance as owed, open the task and notify it; do nothing if zero."""
    owed = unearned(contract)
    if not owed:
        return
    due = now + timedelta(days=get_ruleset(project).pay_days)
    db.session.add(
        AdvanceOwed(
            contract_id=contract.id,
            project_id=project.id,
            amount=owed,
            since=now,
            due_at=due,
            returned_at=None,
            recorded_by=None,
        )
    )
    task_actions.open_task(project, "reclaim", "contractor", now, due=due, ref_id=contract.id)
    message = build_message(TO_PAY_BACK_REPLACED, title=project.title, amount=owed, at=due)
    inbox.send_notification(
        [award_queries.get_representative_id(contract.contractor_id)], message, url(project), now
    )


def record_advance(by: Actor, project: Project, now: datetime, contract_id: int | None = None) -> None:
    """Record that a replaced contractor repaid its unearned advance, returning it to the project's sources."""
    permit(by, "project.record_reclaim", project.place_id, project.path)
    owed = require_found(payment_queries.advance_owed(project.id, contract_id), refusals.NOTHING_TO_RECLAIM)
    contract = db.session.get_one(Contract, owed.contract_id)
    require_untied(by.id, contract.contractor_id, now)
    require_no_reversal(contract)
    amount = unearned(contract)
    owed.returned_at, owed.recorded_by = now, by.id
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.record_advance", project.ref, now, contract=owed.contract_id)
    task_actions.complete_task(project, "reclaim", now, owed.contract_id)
    # Contract numbers are entered by hand and may repeat.
    numbered_contracts = enumerate(queries.contracts(project.id), 1)
    position, number = next(
        (n, candidate.number) for n, candidate in numbered_contracts if candidate.id == owed.contract_id
    )
    message = build_message(
        CAME_BACK_UNDER, code=project.code, title=project.title, number=number, amount=amount
    )
    project_actions.reclaim(by, project.subject, amount, message, now, {"contract": position})


def paid_back(project_id: int, at: datetime, amount: Money) -> Contract:
    """Return the contract whose advance repayment of `amount` was recorded at `at`, or raise `Refused`."""
    matching = (
        candidate
        for candidate in queries.contracts(project_id)
        if _get_repayment_time(candidate) == at and unearned(candidate) == amount
    )
    return require_found(next(matching, None), refusals.NOTHING_TO_RECLAIM)


def _get_repayment_time(contract: Contract) -> datetime | None:
    """Return when the contract's unearned advance was repaid, or None if it has not been."""
    if contract.ended_at:
        owed = db.session.get(AdvanceOwed, contract.id)
        return owed.returned_at if owed else None
    termination = queries.termination(contract.project_id)
    return termination.reclaimed_at if termination else None


def owe_again(contract_id: int, now: datetime) -> None:
    """Reinstate an advance as owed, with its original deadline, after its repayment entry was reversed."""
    contract = db.session.get_one(Contract, contract_id)
    project = queries.by_id(contract.project_id)
    task_actions.reopen_task(
        project, "reclaim", _get_repayment_time(contract), contract.id if contract.ended_at else 0
    )
    if contract.ended_at:
        owed = db.session.get_one(AdvanceOwed, contract.id)
        owed.returned_at = owed.recorded_by = None
    else:
        require_found(queries.termination(project.id), refusals.NOTHING_TO_RECLAIM).reclaimed_at = None
    db.session.flush()
    task_actions.request_substitute(project, "reclaim", "contractor", now, contract.id)
    message = build_message(OWED_STILL, title=project.title, amount=unearned(contract))
    inbox.send_notification(
        [award_queries.get_representative_id(contract.contractor_id)], message, url(project), now
    )

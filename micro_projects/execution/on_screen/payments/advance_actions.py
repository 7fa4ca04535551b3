"""Commands to recover the part of an advance that a contractor's verified work did not earn (X3)."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from sqlalchemy import func, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.execution.contractors.conflict_queries import is_tied, require_untied
from micro_projects.execution.money.funds import project_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.money.funds.rules import NOTHING_TO_MOVE
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts import actions as debt_actions
from micro_projects.execution.on_screen.debts import queries as debt_queries
from micro_projects.execution.on_screen.debts.models import Repayment
from micro_projects.execution.on_screen.debts.rules import NEVER_SENT, OVER_OWED
from micro_projects.execution.on_screen.payments import queries as payment_queries
from micro_projects.execution.on_screen.payments.models import AdvanceOwed
from micro_projects.execution.on_screen.payments.rules import AFTER_SETTLEMENT
from micro_projects.execution.project import award_queries, queries, refusals, rules, step_days, task_actions
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.notifications import url
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.i18n.messages import build_message

CAME_BACK_UNDER = N_(
    "项目%(code)s“%(title)s”：换下的承接单位（合同%(number)s）退回没有挣得的预付款%(amount)s。"
)
RECLAIMED = N_("项目%(code)s“%(title)s”收回预付款%(amount)s。")
PARTLY_REPAID = N_(
    "项目%(code)s“%(title)s”收回合同%(number)s的一部分预付款%(amount)s，还有%(left)s没有收回。"
)
OWED_STILL = N_("项目“%(title)s”收回预付款%(amount)s的登记有误，已冲销。该款项尚未收到，仍须退回。")


def unearned(contract: Contract) -> Money:
    """Return the part of a contract's paid advance that verified work has not earned."""
    earned = rules.earned_advance(contract.advance, queries.progress(contract.id))
    return max(queries.paid(contract.id, "advance") - earned, ZERO)


def owed_back(project: Project, contract: Contract) -> Money:
    """Return how much of an ended contract's unearned advance has been neither repaid nor reversed."""
    debt = debt_queries.find_debt(contract.id)
    return debt.remaining if debt else ZERO


def may_record(by: Actor, project: Project, now: datetime) -> bool:
    owing = (candidate for candidate in queries.contracts(project.id) if owed_back(project, candidate))
    return any(not is_tied(by.id, candidate.contractor_id, now) for candidate in owing)


def lessen(by: Actor, project: Project, contract: Contract, now: datetime) -> Money:
    """Recompute and return the advance still owed after part of it came back; close the task if none is left."""
    total = unearned(contract)
    repaid = debt_queries.sum_repaid(contract.id)
    if contract.ended_at is None:
        termination = require_found(queries.termination(project.id), refusals.NOTHING_TO_RECLAIM)
        termination.reclaim = total
        termination.reclaimed_at = now if repaid and repaid == total else None
    elif repaid == total:
        owed = db.session.get_one(AdvanceOwed, contract.id)
        owed.returned_at = now
        owed.recorded_by = by.id
    db.session.flush()
    debt_actions.follow_reduction(by, project, contract, now)
    return total - repaid


def require_no_reversal(contract: Contract) -> None:
    """Raise `Refused` while a reversal of this contract's advance is pending, so it is not recovered twice."""
    require(not payment_queries.advance_reversing(contract.id), refusals.REVERSAL_OPEN)


def ask_back(project: Project, contract: Contract, now: datetime) -> None:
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
    debt_actions.renew_demand(project, contract.id, now)


def record_advance(
    by: Actor,
    project: Project,
    now: datetime,
    contract_id: int | None = None,
    amount: Money | None = None,
    day: date | None = None,
) -> None:
    """Record that a replaced contractor repaid `amount` of its unearned advance; by default, all that is left."""
    permit_step(by, "project.record_reclaim", project)
    owed = require_found(payment_queries.advance_owed(project.id, contract_id), refusals.NOTHING_TO_RECLAIM)
    post_repayment(by, project, db.session.get_one(Contract, owed.contract_id), amount, now, day)


def post_repayment(
    by: Actor,
    project: Project,
    contract: Contract,
    amount: Money | None,
    now: datetime,
    day: date | None = None,
) -> None:
    """Post a repayment: to the project while it is running, afterwards to its sources."""
    require_untied(by.id, contract.contractor_id, now)
    require_no_reversal(contract)
    debt = require_found(debt_queries.find_debt(contract.id), refusals.NOTHING_TO_RECLAIM)
    day = step_days.check_earlier_day(day, now, contract.signed_on)
    left = debt.remaining
    amount = (debt.owed or left) if amount is None else amount
    require(amount > ZERO, NOTHING_TO_MOVE)
    require(amount <= left, OVER_OWED, left=left, amount=amount)
    require(amount <= left - debt.unsent, NEVER_SENT, unsent=debt.unsent)
    audit_trail.write_audit_entry(by, "project.record_advance", project.ref, now, contract=contract.id)
    params = {"code": project.code, "title": project.title, "amount": amount}
    if amount < left:
        message = build_message(PARTLY_REPAID, **params, number=contract.number, left=left - amount)
    elif contract.ended_at:
        message = build_message(CAME_BACK_UNDER, **params, number=contract.number)
    else:
        message = build_message(RECLAIMED, **params)
    # Contract numbers are entered by hand and may repeat.
    facts = {"contract": queries.contracts(project.id).index(contract) + 1, **step_days.to_facts(day)}
    assert project.cycle_id is not None
    number = funds_queries.next_number(project.cycle_id)
    is_running = project.state not in AFTER_SETTLEMENT
    project_actions.reclaim(by, project.subject, amount, message, now, facts, to_project=is_running)
    first_posting = select(Posting.id).where(Posting.cycle_id == project.cycle_id, Posting.number == number)
    db.session.add(
        Repayment(
            posting_id=db.session.scalars(first_posting).one(),
            contract_id=contract.id,
            amount=amount,
            received_on=day,
        )
    )
    db.session.flush()
    lessen(by, project, contract, now)


def get_repaid_contract(posting: Posting, amount: Money) -> Contract:
    """Return the contract under which the repayment of `amount` that starts at `posting` was recorded."""
    if repayment := db.session.get(Repayment, posting.id):
        return db.session.get_one(Contract, repayment.contract_id)
    return paid_back(posting.subject_id, posting.at, amount)


def paid_back(project_id: int, at: datetime, amount: Money) -> Contract:
    matching = (
        candidate
        for candidate in queries.contracts(project_id)
        if _get_repayment_time(candidate) == at and unearned(candidate) == amount
    )
    return require_found(next(matching, None), refusals.NOTHING_TO_RECLAIM)


def _get_repayment_time(contract: Contract) -> datetime | None:
    if contract.ended_at:
        owed = db.session.get(AdvanceOwed, contract.id)
        return owed.returned_at if owed else None
    termination = queries.termination(contract.project_id)
    return termination.reclaimed_at if termination else None


def owe_again(contract_id: int, now: datetime, amount: Money | None = None) -> None:
    """Reinstate an advance as owed, with its original deadline, after its repayment entry was reversed."""
    contract = db.session.get_one(Contract, contract_id)
    project = queries.by_id(contract.project_id)
    ref_id = contract.id if contract.ended_at else 0
    closed_at = select(func.max(ProjectTask.met_at)).where(
        ProjectTask.project_id == project.id, ProjectTask.what == "reclaim", ProjectTask.ref_id == ref_id
    )
    task_actions.reopen_task(project, "reclaim", db.session.scalar(closed_at), ref_id)
    if contract.ended_at:
        owed = db.session.get_one(AdvanceOwed, contract.id)
        owed.returned_at = owed.recorded_by = None
    else:
        require_found(queries.termination(project.id), refusals.NOTHING_TO_RECLAIM).reclaimed_at = None
    db.session.flush()
    task_actions.request_substitute(project, "reclaim", "contractor", now, contract.id)
    message = build_message(OWED_STILL, title=project.title, amount=amount or unearned(contract))
    inbox.send_notification(
        [award_queries.get_representative_id(contract.contractor_id)], message, url(project), now
    )

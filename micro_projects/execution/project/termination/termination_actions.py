"""Commands to terminate a project early: proposal, contractor's response, council motion and confirmation."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council.motions.queries import decided_in_office
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.execution.activities.project_changes import cancel_coming_activities
from micro_projects.execution.contractors.suspension_actions import suspend
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.money.funds import project_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.contracts import pause_actions, variation_actions
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts import actions as debt_actions
from micro_projects.execution.on_screen.payments import advance_actions
from micro_projects.execution.on_screen.sending import actions as sending_actions
from micro_projects.execution.on_screen.settlement import claims
from micro_projects.execution.on_screen.settlement import rules as settlement_rules
from micro_projects.execution.on_screen.settlement.actions import open_claim_tasks, require_paid
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.papers import booking
from micro_projects.execution.project import (
    award_queries,
    overdue_actions,
    parties,
    queries,
    refusals,
    rules,
    task_actions,
)
from micro_projects.execution.project.actions import get_ruleset, get_warranty_months
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.machine import MACHINE, MILESTONE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import (
    GOES_ON,
    GOES_ON_BY_OFFICE,
    TO_ASK_BEFORE_END,
    TO_SAY_ITS_SIDE,
    WORK_ENDED,
    url,
)
from micro_projects.execution.project.obstacle_queries import require_unblocked
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

PROPOSED = N_("项目%(code)s“%(title)s”提请终止，理由：%(reason)s")
HEARD = N_("项目%(code)s“%(title)s”提请终止，承接单位说明了情况。")
HEARD_FIRST = N_("项目%(code)s“%(title)s”提请更换承接单位，原单位说明了情况。")
LOST = N_("项目%(code)s“%(title)s”的终止动议没有通过，项目继续。")
TERMINATED = N_(
    "项目%(code)s“%(title)s”终止：按已核实的工作结清，余款%(remainder)s退回，应收回预付款%(reclaim)s。"
)
TERMINATED_OWING = N_(
    "项目%(code)s“%(title)s”终止：按已核实的工作结清，还没有请款的%(owed)s留给承接单位，余款%(remainder)s退回，"
    "应收回预付款%(reclaim)s。"
)
_TERMINATED_ON_PAPER = N_(
    "项目%(code)s“%(title)s”终止：按已登记的单据结清，余款退回。此后的付款或退款仍须登记。"
)


def propose_termination(by: Actor, project: Project, reason: str, fault: str, now: datetime) -> Termination:
    """Propose terminating the project.

    The contractor, if there is one, is invited to respond before the council decides.
    """
    permit(by, "project.propose_termination", project.place_id, project.path)
    require(MACHINE.can(project.state, "terminate"), refusals.NOT_RUNNING)
    contract = queries.contract(project.id)
    ruleset = get_ruleset(project)
    has_supplier = queries.newest_contract(project.id) or load_standing(project.id).party
    require(fault != "contractor" or has_supplier, settlement_rules.WITHOUT_FIRM)
    termination = invite_contractor_response(
        by, project, contract, reason, fault, now, letter=TO_SAY_ITS_SIDE
    )
    due = place_queries.due_after(termination.hear_until or now, ruleset.appeal_council_days)
    task_actions.open_task(project, "terminate_council", "council", now, due=due)
    message = build_message(PROPOSED, code=project.code, title=project.title, reason=reason)
    disclose(project, "termination_proposed", message, now, {"fault": fault, "reason": reason})
    return termination


def invite_contractor_response(
    by: Actor,
    project: Project,
    contract: Contract | None,
    reason: str,
    fault: str,
    now: datetime,
    letter: str,
    *,
    only_contract: bool = False,
) -> Termination:
    """Record and return a proposal to terminate a project, and invite its contractor, if any, to respond.

    `letter` is the notification's message id. `only_contract` marks a contractor replacement, which ends just the
    contract.
    """
    require(reason.strip(), refusals.REASON_NEEDED)
    require(fault in settlement_rules.FAULTS, refusals.NO_SUCH_PART)
    parties.require_no_open_termination(project)
    until = place_queries.due_after(now, get_ruleset(project).answer_days) if contract else None
    termination = Termination(
        project_id=project.id,
        contract_id=contract.id if contract and only_contract else None,
        reason=reason,
        fault=fault,
        proposed_by=by.id,
        proposed_at=now,
        hear_until=until,
    )
    db.session.add(termination)
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.propose_termination", project.ref, now, fault=fault)
    if contract is not None and until is not None:
        task_actions.open_task(project, "hear_firm", "contractor", now, due=until)
        representative_id = award_queries.get_representative_id(contract.contractor_id)
        inbox.send_notification(
            [representative_id], build_message(letter, title=project.title, at=until), url(project), now
        )
    return termination


def record_contractor_response(by: Actor, project: Project, text: str, now: datetime) -> None:
    permit(by, "project.say_its_side", project.place_id, project.path)
    parties.require_contractor(by, project)
    termination = queries.termination(project.id)
    is_open = termination is not None and termination.closed_at is None and termination.carried is None
    termination = require_found(termination if is_open else None, settlement_rules.NOT_HEARING)
    require(termination.heard_at is None, settlement_rules.HEARD_ALREADY)
    require(text.strip(), refusals.REASON_NEEDED)
    termination.heard = text
    termination.heard_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.say_its_side", project.ref, now)
    task_actions.complete_task(project, "hear_firm", now)
    message = build_message(
        HEARD_FIRST if termination.contract_id else HEARD, code=project.code, title=project.title
    )
    disclose(project, "firm_heard", message, now, {"text": mark_user_text(text)})


def termination_decided(project: Project, carried: bool, by: Actor, now: datetime) -> None:
    """Apply the council's decision on a termination: open the officer's task if carried, else close the proposal."""
    termination = _require_pending_termination(project)
    termination.carried = carried
    termination.carried_at = now
    task_actions.complete_task(project, "terminate_council", now)
    task_actions.complete_task(project, "hear_firm", now)
    audit_trail.write_audit_entry(by, "project.termination_decided", project.ref, now, carried=carried)
    if carried:
        due = claims.asked_until(project, now)
        task_actions.open_task(project, "terminate_officer", "officer", now, due=due)
        overdue_actions.recompute_deadlines(CLOCK_ACTOR, project, now)
        _notify_to_request_payment(project, due, now)
        return
    termination.closed_at = now
    db.session.flush()
    msgid = GOES_ON_BY_OFFICE if decided_in_office("project.terminate", [project.id], now) else GOES_ON
    inbox.send_notification(
        parties.with_representative(project, termination.proposed_by),
        build_message(msgid, title=project.title),
        url(project),
        now,
    )
    disclose(project, "termination_lost", build_message(LOST, code=project.code, title=project.title), now)


def _notify_to_request_payment(project: Project, until: datetime, now: datetime) -> None:
    """Notify the contractor to request payment for verified work by `until`; silence does not block termination."""
    contract = queries.contract(project.id)
    if contract is not None and not project.on_paper and (owed := claims.owed(contract)):
        message = build_message(TO_ASK_BEFORE_END, title=project.title, amount=owed, at=until)
        representative_id = award_queries.get_representative_id(contract.contractor_id)
        inbox.send_notification([representative_id], message, f"{url(project)}/payments/new", now)


def _require_pending_termination(project: Project) -> Termination:
    termination = queries.termination(project.id)
    is_pending = termination is not None and termination.closed_at is None and termination.contract_id is None
    return require_found(termination if is_pending else None, refusals.NO_MOTION)


def terminate(by: Actor, project: Project, now: datetime) -> Termination:
    """Confirm a termination that the council carried, and return its record.

    The unearned advance becomes repayable and the remaining money returns to the budget. Verified work that the
    contractor was invited to claim but did not stays reserved under its contract.
    """
    permit(by, "project.terminate", project.place_id, project.path)
    termination = _require_pending_termination(project)
    require(termination.carried, refusals.NO_MOTION)
    require_unblocked(project, "terminate_officer")
    if project.on_paper:
        _terminate_on_paper(by, project, termination, now)
        return termination
    require_paid(project, now)
    open_claims = claims.get_overdue_claims(project, now)
    held_back = claims.kept_under_contract(project, Money.sum(open_claims.values()))
    contract = queries.contract(project.id)
    termination.reclaim = reclaim = advance_actions.unearned(contract) if contract else ZERO
    _end_project(by, project, termination, now)
    balances = funds_queries.balances(project.id)
    termination.remainder = balances.get("contracted", ZERO) + balances.get("committed", ZERO) - held_back
    project.retention_until = rules.add_months(now.astimezone(ZONE).date(), get_warranty_months(project))
    demanded = (
        _demand_advance_repayment(project, termination, contract, now) if contract and reclaim else ZERO
    )
    if contract is not None and not demanded:
        representative_id = award_queries.get_representative_id(contract.contractor_id)
        inbox.send_notification(
            [representative_id],
            build_message(WORK_ENDED, title=project.title),
            url(project),
            now,
            at_once=True,
        )
    db.session.flush()
    open_claim_tasks(project, open_claims, now)
    _disclose_termination(by, project, termination, owed=held_back, demanded=demanded, now=now)
    if contract is not None:
        sending_actions.announce_holds(project, contract, now)
    if termination.fault == "contractor" and not _was_replaced_for_fault(project):
        suspend(by, project, "terminated", termination.reason, now, told=termination.reason_told)
    return termination


def _end_project(by: Actor, project: Project, termination: Termination, now: datetime) -> None:
    apply_transition(project, MACHINE, "terminate", by=by, at=now)
    cancel_coming_activities(project, "stopped", now)
    task_actions.complete_all_tasks(project, now)
    _drop_unverified_milestones(by, project, now)
    termination.confirmed_by = by.id
    termination.confirmed_at = now
    termination.closed_at = now
    _close_pause_and_variation(by, project, termination, now)


def _terminate_on_paper(by: Actor, project: Project, termination: Termination, now: datetime) -> None:
    """Keep what the papers paid or retained, and return the rest. Later papers still count."""
    held = funds_queries.balance(project.id, "committed")
    termination.reclaim = ZERO
    termination.remainder = held
    _end_project(by, project, termination, now)
    if months := load_standing(project.id).warranty_months:
        project.retention_until = rules.add_months(now.astimezone(ZONE).date(), months)
    db.session.flush()
    message = build_message(_TERMINATED_ON_PAPER, code=project.code, title=project.title)
    facts = {
        "fault": termination.fault,
        "reason": termination.reason_told,
        "reclaim": 0,
        "remainder": held.fen,
    }
    disclose(project, "terminated", message, now, facts)
    booking.rebalance(by, project.id, now)
    is_at_fault = termination.fault == "contractor" and queries.newest_contract(project.id)
    if is_at_fault and not _was_replaced_for_fault(project):
        suspend(by, project, "terminated", termination.reason, now, told=termination.reason_told)


def _was_replaced_for_fault(project: Project) -> bool:
    """Return whether the last contractor's replacement has already put it up for suspension."""
    contract = require_found(queries.newest_contract(project.id), settlement_rules.WITHOUT_FIRM)
    replacement = select(Termination.fault).where(
        Termination.project_id == project.id,
        Termination.contract_id == contract.id,
        Termination.carried.is_(True),
    )
    return db.session.scalar(replacement) == "contractor"


def _disclose_termination(
    by: Actor, project: Project, termination: Termination, owed: Money, demanded: Money, now: datetime
) -> None:
    assert termination.remainder is not None
    sums = {"remainder": termination.remainder, "reclaim": demanded}
    message = build_message(TERMINATED, code=project.code, title=project.title, **sums)
    if owed:
        message = build_message(TERMINATED_OWING, code=project.code, title=project.title, **sums, owed=owed)
    facts = {
        "fault": termination.fault,
        **({"owed": owed.fen} if owed else {}),
        "reason": termination.reason_told,
        "reclaim": demanded.fen,
        "remainder": termination.remainder.fen,
    }
    if termination.remainder:
        project_actions.terminate(by, project.subject, message, facts, now, owed)
    else:
        disclose(project, "terminated", message, now, facts)


def _demand_advance_repayment(
    project: Project, termination: Termination, contract: Contract, now: datetime
) -> Money:
    """Set the deadline for repaying the unearned advance, open the task and return what is demanded."""
    termination.reclaim_due_at = now + timedelta(days=get_ruleset(project).pay_days)
    task_actions.open_task(project, "reclaim", "contractor", now, due=termination.reclaim_due_at)
    return debt_actions.renew_demand(project, contract.id, now)


def _drop_unverified_milestones(by: Actor, project: Project, now: datetime) -> None:
    contract = queries.contract(project.id)
    if contract is None:
        return
    for milestone in queries.milestones(contract.id):
        if milestone.state != "verified":
            apply_transition(milestone, MILESTONE, "drop", by=by, at=now)


def _close_pause_and_variation(by: Actor, project: Project, termination: Termination, now: datetime) -> None:
    assert termination.confirmed_by is not None and termination.confirmed_at is not None
    pause_actions.close(project, termination.confirmed_by, termination.reason, termination.confirmed_at)
    if variation := queries.open_variation(project.id):
        variation_actions.lapse(by, project, variation, "terminated", now)


def clear_up(by: Actor, project: Project, now: datetime) -> None:
    """Close the tasks, pause and variation that an earlier release left open in a terminated project."""
    permit(by, "project.clear_up", project.place_id, project.path)
    audit_trail.write_audit_entry(by, "project.clear_up", project.ref, now)
    for task in task_actions.OF_RUNNING:
        task_actions.complete_task(project, task, now)
    _close_pause_and_variation(
        by, project, require_found(queries.termination(project.id), refusals.NO_MOTION), now
    )


def record_reclaim(
    by: Actor, project: Project, now: datetime, amount: Money | None = None, day: date | None = None
) -> None:
    """Record that the contractor repaid `amount` of the unearned advance after termination; by default, all."""
    permit_step(by, "project.record_reclaim", project)
    termination = require_found(queries.termination(project.id), refusals.NOTHING_TO_RECLAIM)
    require(termination.reclaim and termination.reclaimed_at is None, refusals.NOTHING_TO_RECLAIM)
    advance_actions.post_repayment(by, project, parties.contract_in_force(project), amount, now, day)

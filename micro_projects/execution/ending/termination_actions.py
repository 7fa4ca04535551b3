"""Commands to terminate a project early: proposal, contractor's response, council motion and confirmation."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.community.journal import actions as journal
from micro_projects.community.journal.actions import apply_transition
from micro_projects.community.letters import actions as inbox
from micro_projects.community.places import queries as places
from micro_projects.deliberation.council.motions.queries import decided_in_office
from micro_projects.disclosure.facts.own_parts import mark_user_text
from micro_projects.execution.contracts import pause_actions, variation_actions
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.firms.suspension_actions import suspend
from micro_projects.execution.funds import project_actions as funds
from micro_projects.execution.funds import queries as ledger
from micro_projects.execution.payments import advance_actions
from micro_projects.execution.procurement.tie_queries import require_untied
from micro_projects.execution.project import (
    award_queries,
    overdue_actions,
    parties,
    queries,
    refusals,
    rules,
    waiting,
)
from micro_projects.execution.project.actions import pack_of
from micro_projects.execution.project.disclosing import disclose
from micro_projects.execution.project.machine import MACHINE, MILESTONE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import (
    GOES_ON,
    GOES_ON_BY_OFFICE,
    TO_ASK_BEFORE_END,
    TO_PAY_BACK,
    TO_SAY_ITS_SIDE,
    WORK_ENDED,
    url,
)
from micro_projects.execution.settlement import claims
from micro_projects.execution.settlement import rules as settlement_rules
from micro_projects.execution.settlement.actions import let_ask_all, require_paid
from micro_projects.execution.settlement.models import Termination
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
RECLAIMED = N_("项目%(code)s“%(title)s”收回预付款%(amount)s。")


def propose_termination(by: Actor, project: Project, reason: str, fault: str, now: datetime) -> Termination:
    """Propose terminating a project, stating the reason and who is at fault, and return the proposal.

    The contractor, if there is one, is invited to respond before the council decides.
    """
    permit(by, "project.propose_termination", project.place_id, project.path)
    require(MACHINE.can(project.state, "terminate"), refusals.NOT_RUNNING)
    contract, pack = queries.contract(project.id), pack_of(project)
    require(contract is not None or fault != "contractor", settlement_rules.WITHOUT_FIRM)
    made = hear_firm(by, project, contract, reason, fault, now, TO_SAY_ITS_SIDE)
    due = places.due_after(made.hear_until or now, pack.appeal_council_days)
    waiting.open_task(project, "terminate_council", "council", now, due=due)
    words = build_message(PROPOSED, code=project.code, title=project.title, reason=reason)
    disclose(project, "termination_proposed", words, now, {"fault": fault, "reason": reason})
    return made


def hear_firm(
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
    parties.require_going_on(project)
    until = places.due_after(now, pack_of(project).answer_days) if contract else None
    made = Termination(
        project_id=project.id,
        contract_id=contract.id if contract and only_contract else None,
        reason=reason,
        fault=fault,
        proposed_by=by.id,
        proposed_at=now,
        hear_until=until,
    )
    db.session.add(made)
    db.session.flush()
    journal.write_audit_entry(by, "project.propose_termination", project.ref, now, fault=fault)
    if contract is not None and until is not None:
        waiting.open_task(project, "hear_firm", "contractor", now, due=until)
        firm = award_queries.firm_person(contract.contractor_id)
        inbox.send_notification(
            [firm], build_message(letter, title=project.title, at=until), url(project), now
        )
    return made


def say_its_side(by: Actor, project: Project, text: str, now: datetime) -> None:
    """Record and publish the contractor's response to a proposed termination or replacement."""
    permit(by, "project.say_its_side", project.place_id, project.path)
    parties.require_contractor(by, project)
    made = queries.termination(project.id)
    open_ = made is not None and made.closed_at is None and made.carried is None
    made = require_found(made if open_ else None, settlement_rules.NOT_HEARING)
    require(made.heard_at is None, settlement_rules.HEARD_ALREADY)
    require(text.strip(), refusals.REASON_NEEDED)
    made.heard, made.heard_at = text, now
    db.session.flush()
    journal.write_audit_entry(by, "project.say_its_side", project.ref, now)
    waiting.complete_task(project, "hear_firm", now)
    words = build_message(HEARD_FIRST if made.contract_id else HEARD, code=project.code, title=project.title)
    disclose(project, "firm_heard", words, now, {"text": mark_user_text(text)})


def termination_decided(project: Project, carried: bool, by: Actor, now: datetime) -> None:
    """Apply the council's decision on a termination: open the officer's task if carried, else close the proposal."""
    made = _open(project)
    made.carried, made.carried_at = carried, now
    waiting.complete_task(project, "terminate_council", now)
    waiting.complete_task(project, "hear_firm", now)
    journal.write_audit_entry(by, "project.termination_decided", project.ref, now, carried=carried)
    if carried:
        due = claims.asked_until(project, now)
        waiting.open_task(project, "terminate_officer", "officer", now, due=due)
        overdue_actions.move_limits(CLOCK_ACTOR, project, now)
        _tell_to_ask(project, due, now)
        return
    made.closed_at = now
    db.session.flush()
    told = GOES_ON_BY_OFFICE if decided_in_office("project.terminate", [project.id], now) else GOES_ON
    inbox.send_notification(
        parties.with_firm(project, made.proposed_by),
        build_message(told, title=project.title),
        url(project),
        now,
    )
    disclose(project, "termination_lost", build_message(LOST, code=project.code, title=project.title), now)


def _tell_to_ask(project: Project, until: datetime, now: datetime) -> None:
    """Notify the contractor to request payment for verified work by `until`; silence does not block termination."""
    contract = queries.contract(project.id)
    if contract is not None and (left := claims.owed(contract)):
        words = build_message(TO_ASK_BEFORE_END, title=project.title, amount=left, at=until)
        firm = award_queries.firm_person(contract.contractor_id)
        inbox.send_notification([firm], words, f"{url(project)}/payments/new", now)


def _open(project: Project) -> Termination:
    """Return the project's pending termination, not counting a contractor replacement; raises `Refused` if none."""
    made = queries.termination(project.id)
    going = made is not None and made.closed_at is None and made.contract_id is None
    return require_found(made if going else None, refusals.NO_MOTION)


def terminate(by: Actor, project: Project, now: datetime) -> Termination:
    """Confirm a termination that the council carried, and return its record.

    The unearned advance becomes repayable and the remaining money returns to the budget. Verified work that the
    contractor was invited to claim but did not stays reserved under its contract.
    """
    permit(by, "project.terminate", project.place_id, project.path)
    made = _open(project)
    require(made.carried, refusals.NO_MOTION)
    waiting_ = queries.open_payments(project.id)
    require(waiting_ == 0, refusals.PAYMENTS_OPEN, open=waiting_)
    require_paid(project, now)
    open_ = claims.staying_open(project, now)
    kept = claims.kept_under_contract(project, Money.sum(open_.values()))
    contract = queries.contract(project.id)
    made.reclaim = reclaim = advance_actions.unearned(contract) if contract else ZERO
    apply_transition(project, MACHINE, "terminate", by=by, at=now)
    waiting.meet_all(project, now)
    _drop_rest(by, project, now)
    made.confirmed_by, made.confirmed_at, made.closed_at = by.id, now, now
    _end_what_runs(by, project, made, now)
    balances = ledger.balances(project.id)
    made.remainder = balances.get("contracted", ZERO) + balances.get("committed", ZERO) - kept
    months = pack_of(project).retention_months
    project.retention_until = rules.add_months(now.astimezone(ZONE).date(), months)
    if reclaim:
        _ask_back(project, made, reclaim, now)
    elif contract is not None:
        firm = award_queries.firm_person(contract.contractor_id)
        inbox.send_notification(
            [firm], build_message(WORK_ENDED, title=project.title), url(project), now, at_once=True
        )
    db.session.flush()
    let_ask_all(project, open_, now)
    _disclose(by, project, made, kept, now)
    if made.fault == "contractor":
        suspend(by, project, "terminated", made.reason, now, told=made.reason_told)
    return made


def _disclose(by: Actor, project: Project, made: Termination, owed: Money, now: datetime) -> None:
    """Publish a project's termination, releasing any remaining funds in the ledger."""
    assert made.remainder is not None and made.reclaim is not None
    sums = {"remainder": made.remainder, "reclaim": made.reclaim}
    words = build_message(TERMINATED, code=project.code, title=project.title, **sums)
    if owed:
        words = build_message(TERMINATED_OWING, code=project.code, title=project.title, **sums, owed=owed)
    facts = {
        "fault": made.fault,
        **({"owed": owed.fen} if owed else {}),
        "reason": made.reason_told,
        "reclaim": made.reclaim.fen,
        "remainder": made.remainder.fen,
    }
    if made.remainder:
        funds.terminate(by, project.subject, words, facts, now, owed)
    else:
        disclose(project, "terminated", words, now, facts)


def _ask_back(project: Project, made: Termination, reclaim: Money, now: datetime) -> None:
    """Set the deadline for repaying the unearned advance, open the task and notify the contractor."""
    made.reclaim_due_at = now + timedelta(days=pack_of(project).pay_days)
    waiting.open_task(project, "reclaim", "contractor", now, due=made.reclaim_due_at)
    contract = require_found(queries.newest_contract(project.id), refusals.NOT_RUNNING)
    firm = award_queries.firm_person(contract.contractor_id)
    words = build_message(TO_PAY_BACK, title=project.title, amount=reclaim, at=made.reclaim_due_at)
    inbox.send_notification([firm], words, url(project), now)


def _drop_rest(by: Actor, project: Project, now: datetime) -> None:
    """Drop every unverified milestone of the project's current contract."""
    contract = queries.contract(project.id)
    if contract is None:
        return
    for milestone in queries.milestones(contract.id):
        if milestone.state != "verified":
            apply_transition(milestone, MILESTONE, "drop", by=by, at=now)


def _end_what_runs(by: Actor, project: Project, made: Termination, now: datetime) -> None:
    """Close the open pause as of the termination date and let any open variation lapse."""
    assert made.confirmed_by is not None and made.confirmed_at is not None
    pause_actions.close(project, made.confirmed_by, made.reason, made.confirmed_at)
    if variation := queries.open_variation(project.id):
        variation_actions.lapse(by, project, variation, "terminated", now)


def clear_up(by: Actor, project: Project, now: datetime) -> None:
    """Close the tasks, pause and variation that an earlier release left open in a terminated project."""
    permit(by, "project.clear_up", project.place_id, project.path)
    journal.write_audit_entry(by, "project.clear_up", project.ref, now)
    for what in waiting.OF_RUNNING:
        waiting.complete_task(project, what, now)
    _end_what_runs(by, project, require_found(queries.termination(project.id), refusals.NO_MOTION), now)


def record_reclaim(by: Actor, project: Project, now: datetime) -> None:
    """Record that the contractor repaid the unearned advance after termination; it returns to the budget."""
    permit(by, "project.record_reclaim", project.place_id, project.path)
    made = require_found(queries.termination(project.id), refusals.NOTHING_TO_RECLAIM)
    require(made.reclaim and made.reclaimed_at is None, refusals.NOTHING_TO_RECLAIM)
    assert made.reclaim is not None
    contract = parties.contract_in_force(project)
    require_untied(by.id, contract.contractor_id, now)
    advance_actions.require_no_reversal(contract)
    made.reclaimed_at = now
    db.session.flush()
    waiting.complete_task(project, "reclaim", now)
    words = build_message(RECLAIMED, code=project.code, title=project.title, amount=made.reclaim)
    facts = {"contract": len(queries.contracts(project.id))}
    funds.reclaim(by, project.subject, made.reclaim, words, now, facts)

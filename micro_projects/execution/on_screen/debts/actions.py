"""Demand a debt, or write it off: finance proposes and another office decides."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people import second_person
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.execution.contractors.conflict_queries import require_untied
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts import queries, rules
from micro_projects.execution.on_screen.debts.models import WriteOff
from micro_projects.execution.project import overdue_actions, parties, refusals, task_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import TO_PAY_BACK, TO_PAY_BACK_REPLACED, url
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

WRITTEN_OFF = N_(
    "项目%(code)s“%(title)s”：%(firm)s欠的预付款%(amount)s收不回来，决定核销。以后退回的仍然入账。"
)
REJECTED = N_("项目“%(title)s”的欠款%(amount)s不予核销，请继续追讨。理由：%(reason)s")


def renew_demand(project: Project, contract_id: int, now: datetime) -> Money:
    """Tell a contractor what it owes and return that. No deadline runs for an advance that was never sent."""
    debt = queries.find_debt(contract_id)
    if debt is None:
        return ZERO
    overdue_actions.recompute_deadlines(CLOCK_ACTOR, project, now)
    if debt.owed:
        text = TO_PAY_BACK_REPLACED if debt.is_replaced else TO_PAY_BACK
        message = build_message(text, title=project.title, amount=debt.owed, at=debt.due_at)
        inbox.send_notification([debt.representative_id], message, url(project), now)
    return debt.owed


def follow_reduction(by: Actor, project: Project, contract: Contract, now: datetime) -> None:
    """After a debt shrank, drop a write-off proposed for more, and close the task if nothing is left to pursue."""
    debt = queries.find_debt(contract.id)
    pending = queries.find_pending_write_off(contract.id)
    if pending and (debt is None or debt.owed < pending.amount):
        _record_decision(by, pending, False, now)
    if debt is None or not (debt.owed or debt.unsent):
        task_actions.complete_task(project, "reclaim", now, contract.id if contract.ended_at else 0)


def propose_write_off(by: Actor, project: Project, contract_id: int, reason: str, now: datetime) -> None:
    permit(by, "project.propose_write_off", project.place_id, project.path)
    debt = _get_debt(by, project, contract_id, now)
    require(debt.owed, refusals.NOTHING_TO_RECLAIM)
    require(debt.write_off_proposer_id is None, rules.WRITE_OFF_OPEN)
    require(reason.strip(), refusals.REASON_NEEDED)
    db.session.add(
        WriteOff(contract_id=contract_id, amount=debt.owed, reason=reason, proposed_by=by.id, proposed_at=now)
    )
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "project.propose_write_off", project.ref, now, contract=contract_id, fen=debt.owed.fen
    )


def confirm_write_off(by: Actor, project: Project, contract_id: int, now: datetime) -> None:
    """Write a debt off as the second person, disclose it and tell the council. Nothing is posted."""
    debt, write_off = _get_decidable(by, project, contract_id, now)
    second_person.require_independent(by, [write_off.proposed_by], now, refusals.OWN_WORK)
    require(write_off.amount <= debt.owed, rules.DEBT_CHANGED, left=debt.owed)
    _record_decision(by, write_off, True, now)
    audit_trail.write_audit_entry(
        by, "project.confirm_write_off", project.ref, now, contract=contract_id, fen=write_off.amount.fen
    )
    contract = db.session.get_one(Contract, contract_id)
    follow_reduction(by, project, contract, now)
    names = people_queries.names([write_off.proposed_by, by.id])
    facts = {
        "confirmed_by": mark_person_name(names.get(by.id, "")),
        "contract": project_queries.contracts(project.id).index(contract) + 1,
        "fen": write_off.amount.fen,
        "hands": parties.pseudonymize_actors(
            project, {"confirmed": by.id, "proposed": write_off.proposed_by}
        ),
        "proposed_by": mark_person_name(names.get(write_off.proposed_by, "")),
        "reason": mark_user_text(write_off.reason),
    }
    message = build_message(
        WRITTEN_OFF, code=project.code, title=project.title, firm=debt.contractor, amount=write_off.amount
    )
    council = people_queries.holders(project.path, now, ("council_member", "moderator"))
    recipients = {write_off.proposed_by, *(holder.person_id for holder in council)}
    inbox.send_notification(recipients, message, url(project), now)
    disclose(project, "debt_written_off", message, now, facts)


def reject_write_off(by: Actor, project: Project, contract_id: int, reason: str, now: datetime) -> None:
    """Decide that a debt is still to be pursued, and tell finance why."""
    _debt, write_off = _get_decidable(by, project, contract_id, now)
    require(reason.strip(), refusals.REASON_NEEDED)
    _record_decision(by, write_off, False, now)
    audit_trail.write_audit_entry(by, "project.reject_write_off", project.ref, now, contract=contract_id)
    message = build_message(REJECTED, title=project.title, amount=write_off.amount, reason=reason)
    inbox.send_notification([write_off.proposed_by], message, url(project), now)


def require_decider(by: Actor, project: Project, debt: rules.Debt) -> None:
    """Raise `Refused` unless the batch's rules let this person decide the debt's write-off."""
    may_decide = by.holds(frozenset({debt.deciding_role}), project.path) and by.id not in debt.barred_ids
    require(may_decide, rules.NOT_THE_DECIDER[debt.deciding_role])


def _get_debt(by: Actor, project: Project, contract_id: int, now: datetime) -> rules.Debt:
    debt = require_found(queries.find_debt(contract_id), refusals.NOTHING_TO_RECLAIM)
    require(debt.project_id == project.id, refusals.NOTHING_TO_RECLAIM)
    require_untied(by.id, debt.contractor_id, now)
    return debt


def _get_decidable(
    by: Actor, project: Project, contract_id: int, now: datetime
) -> tuple[rules.Debt, WriteOff]:
    permit(by, "project.confirm_write_off", project.place_id, project.path)
    write_off = require_found(queries.find_pending_write_off(contract_id), rules.NO_WRITE_OFF)
    require(by.id != write_off.proposed_by, refusals.OWN_WORK)
    debt = _get_debt(by, project, contract_id, now)
    require_decider(by, project, debt)
    return debt, write_off


def _record_decision(by: Actor, write_off: WriteOff, confirmed: bool, now: datetime) -> None:
    write_off.decided_by = by.id
    write_off.decided_at = now
    write_off.confirmed = confirmed
    db.session.flush()

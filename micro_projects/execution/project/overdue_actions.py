"""Commands to publish and escalate overdue project tasks, and to adjust deadlines while a task is blocked."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council.motions.queries import select_with_office
from micro_projects.deliberation.council.sessions.models import Motion
from micro_projects.disclosure.objections.rules import OPEN
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution import job_queries
from micro_projects.execution.contractors.log_names import name_in_summary
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts import queries as debt_queries
from micro_projects.execution.on_screen.payments import conditions as payment_conditions
from micro_projects.execution.on_screen.payments.models import AdvanceOwed, PaymentRequest
from micro_projects.execution.on_screen.settlement import claims
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.execution.on_screen.settlement.rules import reply_days
from micro_projects.execution.project import (
    award_queries,
    deadline_actions,
    parties,
    queries,
    rules,
    task_actions,
)
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.machine import KEPT
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.notifications import LONGER_BY_HOLIDAYS, OVERDUE, STILL_YOURS, url
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

LATE = N_("项目%(code)s“%(title)s”：截至%(due)s，“%(what)s”尚无办理记录，由%(holder)s负责。")
LEFT_OPEN = N_(
    "项目%(code)s“%(title)s”：截至%(due)s，尚无%(firm)s的付款申请记录。已核实的%(amount)s继续保留，可随时申请。"
)
_NONE_ENTERED = N_(
    "项目%(code)s“%(title)s”：到%(due)s尚未录入%(firm)s的纸质付款申请，已核实的%(amount)s继续保留。"
)
NO_TERM = N_(
    "项目“%(title)s”的承接单位因经办人不在任期内，无法办理逾期事项。请管理员登记续任，或由街道更换经办人。"
)
ABOVE = {
    "contractor": ("worker", "officer"),
    "supervisor": ("worker", "officer"),
    "worker": ("officer",),
    "officer": ("district",),
    "finance": ("officer", "district"),
    "council": ("officer",),
}
"""Roles notified of an overdue task, by the task's holder."""
OFFICES = {"council": ("moderator",)}
"""Roles notified for a holder that is not itself a role."""
HELD = {
    "contract": "contract_days",
    "settle": "settle_days",
    "release_payment": "verify_days",
    "confirm_reversal": "verify_days",
    "reclaim": "verify_days",
    "terminate_officer": "vary_days",
}
"""Tasks that others can block, mapped to the cycle rule giving their working days once unblocked."""
BEHIND = {"contract": "E1", "settle": "E3"}
"""Tasks that an objection found late can still block, mapped to the notice kind concerned."""
MOTIONS = {"vary_council": "project.vary", "terminate_council": "project.terminate"}
"""Council tasks, mapped to the purpose of the motion that decides each."""
HEARINGS = ("hear_firm", "reply_account")
"""Contractor response tasks; once they expire, the decision is made without the response."""
AFTER_HEARING = {
    "replace_finance": "vary_days",
    "terminate_council": "appeal_council_days",
    "settle": "settle_days",
}
"""Tasks that must wait for such a response, mapped to the cycle rule giving their working days."""


def disclose_overdue(by: Actor, project: Project, wait: ProjectTask, now: datetime) -> None:
    """Publish an overdue task and notify its holder and their superiors, unless its deadline must be extended.

    For a supervisor's task, also emits `supervisor_overdue` so that the next person in the draw is called.
    """
    permit(by, "project.disclose_overdue", project.place_id, project.path)
    if wait.met_at is not None or wait.due_at is None or wait.due_at > now:
        return
    if wait.what in rules.ASKS:
        _handle_missed_claim_deadline(by, project, wait, now)
        return
    if wait.what in HEARINGS and _extend_for_new_holidays(by, project, wait, now):
        return
    if _recompute_deadline(by, project, wait, now):
        return  # If the new deadline has also passed, the job is due again at once.
    if wait.what == "reply_account" and _works_on_paper(project):
        task_actions.complete_task(project, wait.what, now)  # it owes no reply, and cannot give one here
        return
    if wait.what in (*task_actions.WORK, "rectify") and _works_on_paper(project):
        # Only the typing is known to be late. The real day, once entered, decides about the supplier.
        clerks = {holder.person_id for holder in people_queries.holders(project.path, now, ("worker",))}
        message = build_message(
            OVERDUE, title=project.title, holder=build_message(rules.HOLDERS[wait.holder])
        )
        inbox.send_notification(clerks, message, url(project), now)
        return
    step = deadline_actions.find_step(project, wait, now)
    if deadline_actions.is_impossible(project, wait, step, now):
        _hold_task(by, project, wait, now)
        return
    if step and wait.holder not in (*step.roles, "contractor"):  # it has passed to those who may do it
        wait.holder = next((role for role in rules.HOLDERS if role in step.roles), wait.holder)
    due = wait.due_at
    wait.overdue_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.overdue", project.ref, now, what=wait.what, holder=wait.holder)
    held_by = rules.held_by(wait.what, wait.holder)
    holder = build_message(rules.HOLDERS[held_by])
    recipients = {
        role_holder.person_id
        for role_holder in people_queries.holders(project.path, now, ABOVE.get(wait.holder, ("officer",)))
    }
    recipients |= _get_assignee_ids(project, wait, now)
    inbox.send_notification(
        recipients,
        build_message(OVERDUE, title=project.title, holder=holder),
        url(project),
        now,
        at_once=True,
    )
    task_actions.request_substitute(project, wait.what, wait.holder, now, wait.ref_id)
    task_label = build_message(rules.WAITS[wait.what], title=wait.title)
    # A repayment does not need the contractor role.
    if wait.holder == "contractor" and wait.what != "reclaim":
        _notify_of_expired_role(project, _get_assignee_ids(project, wait, now), now)
    if wait.holder == "supervisor":
        execution_hookspecs.supervisor_overdue.emit(project.id, wait.what, by, now)
    message = build_message(
        LATE, code=project.code, title=project.title, what=task_label, holder=holder, due=due
    )
    facts = {"due_at": due.isoformat(), "holder": held_by, "what": wait.what}
    disclose(project, "overdue", message, now, facts)


def _works_on_paper(project: Project) -> bool:
    """Return whether staff enter what the project's contractor does."""
    contract = queries.contract(project.id)
    return contract is not None and db.session.get_one(Contractor, contract.contractor_id).on_paper


def _hold_task(by: Actor, project: Project, task: ProjectTask, now: datetime) -> None:
    """Look for somebody else to do an impossible task, and hold its deadline meanwhile."""
    task_actions.request_substitute(project, task.what, task.holder, now, task.ref_id)
    if task.holder == "supervisor":
        execution_hookspecs.supervisor_overdue.emit(project.id, task.what, by, now)
    if task.due_at and task.due_at <= now:
        deadline_actions.hold_deadline(by, project, task, now)


def _notify_of_expired_role(project: Project, representative_ids: set[int], now: datetime) -> None:
    holders = people_queries.holders(project.path, now, ("contractor", "officer", "admin"))
    if expired_ids := representative_ids - {
        role_holder.person_id for role_holder in holders if role_holder.role == "contractor"
    }:
        recipients = expired_ids | {
            role_holder.person_id for role_holder in holders if role_holder.role != "contractor"
        }
        inbox.send_notification(
            recipients, build_message(NO_TERM, title=project.title), url(project), now, at_once=True
        )


def _extend_for_new_holidays(by: Actor, project: Project, task: ProjectTask, now: datetime) -> bool:
    """Extend a contractor's response deadline for holidays added since it was set; return whether it moved."""
    ruleset = get_ruleset(project)
    is_termination = task.what == "hear_firm"
    new_deadline = place_queries.due_after(
        task.since, ruleset.answer_days if is_termination else reply_days(ruleset.settle_days)
    )
    if new_deadline <= now:
        return False
    task.due_at = new_deadline
    if is_termination and (termination := queries.termination(project.id)):
        termination.hear_until = new_deadline
    if not is_termination and (draft := settlement_queries.draft(project.id)):
        draft.due_at = new_deadline
    audit_trail.write_audit_entry(
        by, "project.limit_anew", project.ref, now, what=task.what, until=new_deadline.isoformat()
    )
    message = build_message(
        LONGER_BY_HOLIDAYS, title=project.title, what=build_message(rules.WAITS[task.what]), at=new_deadline
    )
    inbox.send_notification(_get_assignee_ids(project, task, now), message, url(project), now)
    _extend_dependent_deadlines(by, project, new_deadline, now)
    return True


def _extend_dependent_deadlines(by: Actor, project: Project, until: datetime, now: datetime) -> None:
    ruleset = get_ruleset(project)
    for task in queries.list_open_tasks(project.id):
        if task.what not in AFTER_HEARING or task.due_at is None or task.overdue_at is not None:
            continue
        since = task.since if task.what == "settle" else until
        new_deadline = place_queries.due_after(since, getattr(ruleset, AFTER_HEARING[task.what]))
        if new_deadline > task.due_at:
            task.due_at = new_deadline
            audit_trail.write_audit_entry(
                by, "project.limit_anew", project.ref, now, what=task.what, until=new_deadline.isoformat()
            )


def recompute_deadlines(by: Actor, project: Project, now: datetime) -> None:
    """Run this when a block such as an objection or freeze begins or ends; overdue tasks are skipped."""
    for task in queries.list_open_tasks(project.id):
        if task.overdue_at is None:
            _recompute_deadline(by, project, task, now)


def _recompute_deadline(by: Actor, project: Project, task: ProjectTask, now: datetime) -> bool:
    """Clear a project task's deadline while an objection, freeze or hold blocks it, or restart the deadline
    afterwards; return whether it was updated.

    A council task instead follows its motion to the sub-district.
    """
    if task.what in MOTIONS:
        return _reassign_escalated_task(by, project, task, now)
    if task.what not in HELD:
        return False
    unblocked_times = _list_hold_end_times(project, task)
    if unblocked_times is None or _is_task_blocked(project, task):
        task.due_at = None
        return True
    if task.what == "terminate_officer":
        unblocked_times += claims.list_claim_deadlines(project, now)
    if task.due_at is None:
        unblocked_times.append(now)
    if not unblocked_times:
        return False
    new_deadline = place_queries.due_after(
        max(unblocked_times), getattr(get_ruleset(project), HELD[task.what])
    )
    new_deadline = max(new_deadline, _find_announced_deadline(project, task) or new_deadline)
    if task.due_at is not None and new_deadline <= task.due_at:
        return False
    task.due_at = new_deadline
    audit_trail.write_audit_entry(
        by, "project.limit_anew", project.ref, now, what=task.what, until=new_deadline.isoformat()
    )
    return True


def _find_announced_deadline(project: Project, task: ProjectTask) -> datetime | None:
    """Return the payment or repayment deadline originally announced for a task, or None; it is never shortened."""
    if task.what == "release_payment":
        return db.session.get_one(PaymentRequest, task.ref_id).due_at
    if task.what == "reclaim" and task.ref_id:  # A replaced contractor's advance.
        return db.session.get_one(AdvanceOwed, task.ref_id).due_at
    termination = queries.termination(project.id) if task.what == "reclaim" else None
    return termination.reclaim_due_at if termination else None


def _reassign_escalated_task(by: Actor, project: Project, task: ProjectTask, now: datetime) -> bool:
    """Give the officer a task whose motion passed to the sub-district; return if the deadline moved."""
    escalation_query = select_with_office(MOTIONS[task.what], project.id).where(
        Motion.state_since >= task.since
    )
    until = db.session.scalar(escalation_query) if task.holder == "council" else None
    if until is None:
        return False
    moved = until != task.due_at
    task.holder = "officer"
    task.due_at = until
    audit_trail.write_audit_entry(
        by, "project.limit_anew", project.ref, now, what=task.what, until=until.isoformat()
    )
    return moved


def _list_hold_end_times(project: Project, task: ProjectTask) -> list[datetime] | None:
    """Return when each objection or account dispute stopped blocking a task, or None while one still does."""
    objections = job_queries.objections_to(project.id, BEHIND[task.what]) if task.what in BEHIND else []
    draft = settlement_queries.draft(project.id) if task.what == "settle" else None
    if any(objection.state in OPEN for objection in objections) or (
        draft and draft.state in ("disputed", "insisted")
    ):
        return None
    ends = [objection.state_since for objection in objections]
    if draft is not None and draft.answered_by is not None:
        ends.append(draft.due_at if draft.state == "answered" else draft.state_since)
    return ends


def _is_task_blocked(project: Project, task: ProjectTask) -> bool:
    """Return whether a task is blocked by a freeze, payment hold, open payment or proposed termination.

    A pending reversal of an advance also blocks recording its repayment.
    """
    assert project.cycle_id is not None
    if freeze_queries.list_in_force(project.id, project.cycle_id):
        return True
    if task.what == "release_payment":
        return bool(parties.holds(project))
    if task.what == "reclaim":
        contract = (
            db.session.get(Contract, task.ref_id) if task.ref_id else queries.newest_contract(project.id)
        )
        debt = debt_queries.find_debt(contract.id) if contract else None
        return debt is not None and (debt.is_blocked or not debt.owed)
    # The officer cannot finish any open payment, whether or not it is on hold.
    if task.what == "terminate_officer":
        return bool(queries.open_payments(project.id))
    if task.what == "settle":  # Finance can itself finish a verified payment that is not on hold.
        unchecked = any(
            open_task.what == "verify_payment" for open_task in queries.list_open_tasks(project.id)
        )
        return unchecked or bool(parties.holds(project) and queries.open_payments(project.id))
    termination = queries.termination(project.id) if task.what == "contract" else None
    return termination is not None and termination.closed_at is None


def _handle_missed_claim_deadline(by: Actor, project: Project, task: ProjectTask, now: datetime) -> None:
    """Remind the contractor and publish that, leaving the money claimable; if none is left, close it."""
    due = task.due_at
    assert due is not None
    reversed_payment = (
        db.session.get_one(PaymentRequest, task.ref_id) if task.what == "request_again" else None
    )
    contract = db.session.get_one(Contract, reversed_payment.contract_id if reversed_payment else task.ref_id)
    unclaimed = _get_claimable_amount(project, contract, reversed_payment, now)
    if not unclaimed:
        task_actions.complete_task(project, task.what, now, task.ref_id)
        return
    task.overdue_at = now
    task.due_at = None
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.overdue", project.ref, now, what=task.what, holder=task.holder)
    contractor = db.session.get_one(Contractor, contract.contractor_id)
    message = build_message(STILL_YOURS, title=project.title, amount=unclaimed)
    inbox.send_notification([contractor.person_id], message, f"{url(project)}/payments/new", now)
    message = build_message(
        _NONE_ENTERED if contractor.on_paper else LEFT_OPEN,
        code=project.code,
        title=project.title,
        firm=name_in_summary(contractor),
        amount=unclaimed,
        due=due,
    )
    disclose(
        project,
        "overdue",
        message,
        now,
        {"due_at": due.isoformat(), "holder": task.holder, "what": task.what},
    )


def _get_claimable_amount(
    project: Project, contract: Contract, reversed_payment: PaymentRequest | None, now: datetime
) -> Money:
    """Return the amount of `reversed_payment`, or else the contractor's unrequested claim."""
    if reversed_payment and (
        reversed_payment.kind in KEPT or not payment_conditions.is_contract_over(project, contract)
    ):
        return reversed_payment.amount
    unclaimed = payment_conditions.unrequested_amount(project, contract, now)
    return min(reversed_payment.amount, unclaimed) if reversed_payment else unclaimed


def _get_assignee_ids(project: Project, task: ProjectTask, now: datetime) -> set[int]:
    holder = task.holder
    if task.what == "reclaim" and task.ref_id:  # A replaced contractor's advance.
        return {award_queries.get_representative_id(db.session.get_one(Contract, task.ref_id).contractor_id)}
    if task.what == "mend":
        return {
            award_queries.get_representative_id(db.session.get_one(RepairOrder, task.ref_id).contractor_id)
        }
    if holder == "supervisor":
        return parties.supervisors(project)
    if holder == "contractor":
        contract = queries.contract(project.id)
        return {award_queries.get_representative_id(contract.contractor_id)} if contract else set()
    return {
        role_holder.person_id
        for role_holder in people_queries.holders(project.path, now, OFFICES.get(holder, (holder,)))
    }

"""Commands for milestones (X5): the contractor submits, a supervisor inspects and a worker verifies."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.notices import actions as notice_actions
from micro_projects.execution.contractors.hearing_actions import open_hearing
from micro_projects.execution.contractors.providers.models import PaperDocument
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones import evidence_actions
from micro_projects.execution.on_screen.milestones import queries as milestone_queries
from micro_projects.execution.on_screen.milestones.models import Evidence, Milestone, MilestoneCheck
from micro_projects.execution.on_screen.milestones.report import MonthProgress, report
from micro_projects.execution.on_screen.milestones.timeline import count_days_late
from micro_projects.execution.on_screen.payments import conditions as payment_conditions
from micro_projects.execution.on_screen.payments import queries as payment_queries
from micro_projects.execution.on_screen.services_and_goods.actions import record_lines
from micro_projects.execution.on_screen.services_and_goods.rules import DeliveredItem
from micro_projects.execution.project import (
    award_queries,
    deadline_actions,
    parties,
    queries,
    real_days,
    refusals,
    rules,
    step_days,
    task_actions,
)
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.machine import MILESTONE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import DELIVERED, INSPECTED, MAY_ASK, RETURNED, url
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.recusal import require_unbarred
from micro_projects.execution.project.updates.monthly_notice import MonthUpdates
from micro_projects.execution.project.urgent import rules as urgent_rules
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

SUBMITTED = N_("项目%(code)s“%(title)s”的节点“%(milestone)s”已经提交，等待查验。")
DONE = N_("项目%(code)s“%(title)s”节点“%(milestone)s”已核实，累计完成%(percent)d%%。")
NOT_PASSED = N_("项目%(code)s“%(title)s”节点“%(milestone)s”查验没有通过，理由：%(reason)s")


def deliver(
    by: Actor,
    project: Project,
    milestone: Milestone,
    text: str,
    now: datetime,
    lines: Sequence[DeliveredItem] = (),
    *,
    done_on: date | None = None,
) -> Evidence:
    """Submit a milestone with its uploaded files as the contractor, notify the supervisors and return the evidence.

    `lines` are the sessions of a service or the delivered goods.
    `done_on` is the real day: by default that of the last line, or else today.
    """
    permit_step(by, "project.deliver", project)
    contract = parties.require_contractor(by, project)
    require(project.state == "executing", refusals.NOT_RUNNING)
    was_authorised = urgent_rules.is_before_stop(milestone.due_on, project.stopped_at, ZONE)
    require(was_authorised, urgent_rules.STOPPED)
    require(text.strip(), refusals.EVIDENCE_NEEDED)
    real_days.store_day(project, milestone, _find_real_day(contract, milestone, lines, done_on, now))
    milestone.delivered_at = now
    milestone.delivered_by = by.id
    milestone.inspected_at = milestone.inspected_by = None
    apply_transition(milestone, MILESTONE, "deliver", by=by, at=now, project=project.id)
    evidence = Evidence(milestone_id=milestone.id, by_id=by.id, at=now, text=text)
    db.session.add(evidence)
    db.session.flush()
    evidence_actions.hand_in(evidence)
    task_actions.complete_task(project, "deliver", now, milestone.id)
    message = build_message(SUBMITTED, code=project.code, title=project.title, milestone=milestone.title)
    disclose(project, "milestone_submitted", message, now, _build_timing_facts(milestone, now))
    if project.paperwork != "works":
        record_lines(project, contract, evidence, lines, now)
    due = place_queries.due_after(now, get_ruleset(project).inspect_days)
    task_actions.open_task(
        project, "inspect", "supervisor", now, due=due, ref_id=milestone.id, title=milestone.title
    )
    message = build_message(DELIVERED, title=project.title, milestone=milestone.title, at=due)
    inbox.send_notification(
        parties.supervisors(project), message, _build_step_url(project, milestone, "inspect"), now
    )
    return evidence


def _find_real_day(
    contract: Contract, milestone: Milestone, lines: Sequence[DeliveredItem], day: date | None, now: datetime
) -> datetime | None:
    """Return the end of a delivery's real day, unless that is today. Rework never predates what was returned."""
    returned_at = milestone.completed_at
    first = (
        returned_at.astimezone(ZONE).date() if returned_at else min(contract.signed_on, contract.starts_on)
    )
    last_line = max((line.delivered_on for line in lines), default=None)
    if last_line and last_line <= now.astimezone(ZONE).date() and (not returned_at or last_line > first):
        first = last_line
        day = day or last_line
    return real_days.validate_day(day, first, now)


def _build_timing_facts(milestone: Milestone, now: datetime) -> dict[str, int | str]:
    return {
        "days_late": count_days_late(milestone.due_on, milestone.completed_at or now),
        "milestone": milestone.number,
        **real_days.build_day_facts(milestone.done_at, milestone.delivered_at),
    }


def inspect(
    by: Actor,
    project: Project,
    milestone: Milestone,
    passed: bool,
    text: str,
    now: datetime,
    file_id: int | None = None,
    *,
    untrue: bool = False,
    day: date | None = None,
) -> None:
    """Record a supervisor's inspection: pass the milestone on for verification or return it with a reason.

    If it is returned as `untrue` (false evidence), the contractor is also heard about a suspension.
    """
    permit_step(by, "project.inspect", project)
    require(project.state not in rules.BEING_ACCEPTED, refusals.NOT_RUNNING)
    parties.require_supervisor(by, project)
    require_unbarred(by, project, "inspect", milestone)
    MILESTONE.target(milestone.state, "inspect")
    require(passed or text.strip(), refusals.REASON_NEEDED)
    day = step_days.check_earlier_day(day, now, milestone.completed_at)
    task_actions.complete_task(project, "inspect", now, milestone.id)
    if not passed:
        _record_check(
            by, milestone, kind="inspection", passed=False, text=text, file_id=file_id, now=now, day=day
        )
        _return_for_rework(by, project, milestone, text, untrue, now, day)
        return
    mark_inspected(by, project, milestone, text, file_id, now, day)
    due = place_queries.due_after(now, get_ruleset(project).verify_days)
    role = _choose_verifying_role(project, milestone, now)
    task_actions.open_task(project, "verify", role, now, due=due, ref_id=milestone.id, title=milestone.title)
    verifiers = [holder.person_id for holder in people_queries.holders(project.path, now, (role,))]
    message = build_message(INSPECTED, title=project.title, milestone=milestone.title, at=due)
    inbox.send_notification(verifiers, message, _build_step_url(project, milestone, "verify"), now)


def _choose_verifying_role(project: Project, milestone: Milestone, now: datetime) -> str:
    """Return who verifies a milestone: a worker or, if the only one entered the provider's papers, an officer."""
    workers = {holder.person_id for holder in people_queries.holders(project.path, now, ("worker",))}
    return "officer" if workers == {milestone.delivered_by} else "worker"


def _build_step_url(project: Project, milestone: Milestone, step: str) -> str:
    return f"{url(project)}/milestones/{milestone.number}/{step}"


def mark_inspected(
    by: Actor,
    project: Project,
    milestone: Milestone,
    text: str,
    file_id: int | None,
    now: datetime,
    day: date | None = None,
) -> None:
    """Record that a milestone passed inspection. The caller checks permissions."""
    _record_check(by, milestone, kind="inspection", passed=True, text=text, file_id=file_id, now=now, day=day)
    milestone.inspected_at = now
    milestone.inspected_by = by.id
    apply_transition(milestone, MILESTONE, "inspect", by=by, at=now, project=project.id)


def verify(
    by: Actor,
    project: Project,
    milestone: Milestone,
    passed: bool,
    text: str,
    now: datetime,
    *,
    untrue: bool = False,
    day: date | None = None,
) -> None:
    """Record a community worker's verification: mark the milestone verified or return it with a reason.

    An officer may verify what staff entered from paper. Neither may have submitted or inspected it. Returning it
    as `untrue` also opens a hearing on suspending the contractor.
    """
    require_verifier(by, project, milestone)
    require(passed or project.state not in rules.BEING_ACCEPTED, refusals.NOT_RUNNING)
    require(passed or text.strip(), refusals.REASON_NEEDED)
    MILESTONE.target(milestone.state, "verify")
    day = step_days.check_earlier_day(day, now, milestone.completed_at)
    task_actions.complete_task(project, "verify", now, milestone.id)
    if not passed:
        _record_check(
            by, milestone, kind="verification", passed=False, text=text, file_id=None, now=now, day=day
        )
        _return_for_rework(by, project, milestone, text, untrue, now, day)
        return
    mark_verified(by, project, milestone, text, now, day)
    notify_payment_available(project, milestone, now)
    if queries.progress(milestone.contract_id) == 100:  # only now can acceptance be requested
        for task in queries.list_open_tasks(project.id):
            was_in_time = task.due_at and milestone.done_at and milestone.done_at < task.due_at
            if task.what == "request_acceptance" and task.due_at and (was_in_time or not task.overdue_at):
                deadline_actions.restart_deadline(by, project, task, now)


def require_verifier(by: Actor, project: Project, milestone: Milestone) -> None:
    permit_step(by, "project.verify", project)
    require("worker" in by.roles_in(project.path) or _is_entered_by_staff(milestone), NOT_ALLOWED)
    require_unbarred(by, project, "verify", milestone)


def _is_entered_by_staff(milestone: Milestone) -> bool:
    papers = select(PaperDocument.id).filter_by(project_id=milestone.project_id, by_id=milestone.delivered_by)
    return db.session.scalar(papers.limit(1)) is not None


def mark_verified(
    by: Actor, project: Project, milestone: Milestone, text: str, now: datetime, day: date | None = None
) -> None:
    """Record and publish that an inspected milestone is verified. The caller checks permissions."""
    require_unbarred(by, project, "verify", milestone)
    _record_check(by, milestone, kind="verification", passed=True, text=text, file_id=None, now=now, day=day)
    milestone.verified_at = now
    milestone.verified_by = by.id
    apply_transition(milestone, MILESTONE, "verify", by=by, at=now, project=project.id)
    percent = queries.progress(milestone.contract_id)
    message = build_message(
        DONE, code=project.code, title=project.title, milestone=milestone.title, percent=percent
    )
    facts = {
        **_build_timing_facts(milestone, now),
        "percent": percent,
        "weight": milestone.weight,
        **milestone_queries.fingerprints(milestone.id),
        **step_days.to_facts(day),
    }
    disclose(project, "milestone", message, now, facts)


def notify_payment_available(project: Project, milestone: Milestone, now: datetime) -> None:
    amount = payment_conditions.payable_now(project, milestone, now)
    if amount > ZERO:
        message = build_message(MAY_ASK, title=project.title, milestone=milestone.title, amount=amount)
        representative_id = award_queries.get_representative_id(
            db.session.get_one(Contract, milestone.contract_id).contractor_id
        )
        inbox.send_notification([representative_id], message, f"{url(project)}/payments/new", now)


def _record_check(
    by: Actor,
    milestone: Milestone,
    kind: str,
    passed: bool,
    text: str,
    file_id: int | None,
    now: datetime,
    day: date | None,
) -> None:
    db.session.add(
        MilestoneCheck(
            milestone_id=milestone.id,
            kind=kind,
            passed=passed,
            text=text,
            by_id=by.id,
            at=now,
            file_id=file_id,
            checked_on=day,
        )
    )


def _return_for_rework(
    by: Actor,
    project: Project,
    milestone: Milestone,
    reason: str,
    untrue: bool,
    now: datetime,
    day: date | None,
) -> None:
    """Send a milestone back to the contractor for rework, with the days that the check took, and publish why.

    If `untrue` (the evidence was false), the contractor is also heard about a suspension.
    """
    apply_transition(milestone, MILESTONE, "return", by=by, at=now, project=project.id)
    waited = now.astimezone(ZONE).date() - (milestone.completed_at or now).astimezone(ZONE).date()
    due = deadline_actions.move_milestone(project, milestone, milestone.due_on + waited)
    task_actions.open_task(
        project,
        "deliver",
        "contractor",
        now,
        due=None if project.state == "suspended" else due,
        ref_id=milestone.id,
        title=milestone.title,
    )
    message = build_message(RETURNED, title=project.title, milestone=milestone.title, reason=reason)
    representative_id = award_queries.get_representative_id(parties.contract_in_force(project).contractor_id)
    inbox.send_notification([representative_id], message, _build_step_url(project, milestone, "deliver"), now)
    message = build_message(
        NOT_PASSED, code=project.code, title=project.title, milestone=milestone.title, reason=reason
    )
    facts = {"milestone": milestone.number, **({"due_at": due.isoformat()} if waited else {})}
    disclose(project, "milestone_returned", message, now, facts | step_days.to_facts(day))
    if untrue:
        open_hearing(by, project, "false_evidence", now)


def disclose_progress(by: Actor, project: Project, start: datetime, end: datetime, now: datetime) -> None:
    """Post notice E2 for the local month, if the project has a contract and still reports."""
    permit(by, "project.disclose_progress", project.place_id, project.path)
    contract = queries.contract(project.id)
    if contract is None or project.state not in rules.REPORTED or queries.stood_accepted(project.id, end):
        return
    balances = funds_queries.balances(project.id)
    paid = balances.get("paid", ZERO) + balances.get("retention", ZERO)
    updates = MonthUpdates(project, start, end)
    month = MonthProgress(
        project=project,
        contract=contract,
        milestones=queries.milestones(contract.id),
        since=start,
        until=end,
        late=[
            task
            for task in queries.list_overdue_tasks(project.id, now)
            if not deadline_actions.is_impossible(
                project, task, deadline_actions.find_step(project, task, now), now
            )
        ],
        reported=bool(updates.to_facts()) or queries.reported_in(contract.id, start, end),
        pause=None if updates.is_told else queries.pause(project.id),
        paid_now=payment_queries.paid_between(project.id, start, end),
        paid=paid,
        bound=paid + balances.get("contracted", ZERO),
    )
    facts = {
        "as_of": now.isoformat(),
        "late": [
            {
                "due_at": task.due_at.isoformat() if task.due_at else None,
                "holder": task.holder,
                "what": task.what,
            }
            for task in month.late
        ],
        "milestones": [
            {"number": milestone.number, "state": milestone.state, "weight": milestone.weight}
            for milestone in month.milestones
        ],
        "month": f"{start:%Y-%m}",
        "paid": month.paid.fen,
        "paid_this_month": month.paid_now.fen,
        "percent": month.percent,
        **updates.to_facts(),
    }
    message = updates.add_status(report(month))
    notice_actions.post_notice(by, "E2", project.subject, [project.ref], message, now, facts=facts)

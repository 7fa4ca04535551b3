"""Stop further work on an urgent project. What was done is still verified and paid."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.execution.activities.project_changes import cancel_coming_activities
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.project import hook_queries, parties, queries, task_actions
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import url
from micro_projects.execution.project.urgent import rules
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.execution.project import overdue_actions
lazy from micro_projects.execution.project.termination import termination_actions

STOP_WORK = N_(
    "应急项目%(code)s“%(title)s”叫停：%(reason)s不再继续施工；已经做完的请尽快登记，核实以后照付。"
)
_OBSOLETE_TASKS = (
    "procure",
    "award",
    "contract",
    "start",
    "request_acceptance",
    "replace_finance",
)


def stop_ordered_project(proposal: Proposal, by: Actor, now: datetime) -> None:
    """Stop the project of an urgent order that was overturned, if it started at once."""
    project = hook_queries.of_proposal(proposal.id)
    if project is not None and project.urgent_start:
        stop_work(by, project, rules.NOT_RATIFIED if proposal.state == "not_ratified" else rules.UPHELD, now)


def stop_work(by: Actor, project: Project, reason: str, now: datetime) -> None:
    """Stop a project. Unless its work is finished, the officer is to terminate it, without another vote."""
    if project.stopped_at is not None:
        return
    project.stopped_at = now
    audit_trail.write_audit_entry(CLOCK_ACTOR, "project.stop_urgent", project.ref, now)
    cancel_coming_activities(project, "stopped", now)
    if MACHINE.can(project.state, "terminate") and project.state not in rules.FINISHED:
        _order_termination(by, project, reason, now)
    overdue_actions.recompute_deadlines(CLOCK_ACTOR, project, now)


def _order_termination(by: Actor, project: Project, reason: str, now: datetime) -> None:
    """Replace any open termination with one that is already decided, and tell those who do the work."""
    close_termination(project, now)
    for task in _OBSOLETE_TASKS:
        task_actions.complete_task(project, task, now)
    contract = queries.contract(project.id)
    for milestone in queries.milestones(contract.id) if contract else ():
        if not rules.is_before_stop(milestone.due_on, now, ZONE):
            task_actions.complete_task(project, "deliver", now, milestone.id)
    db.session.add(
        Termination(project_id=project.id, reason=reason, fault="nobody", proposed_by=by.id, proposed_at=now)
    )
    db.session.flush()
    termination_actions.termination_decided(project, True, by, now)
    message = build_message(STOP_WORK, code=project.code, title=project.title, reason=build_message(reason))
    staff = people_queries.holders(project.path, now, ("worker", "officer"))
    recipients = parties.with_representative(project, by.id) | parties.supervisors(project)
    recipients |= {holder.person_id for holder in staff}
    inbox.send_notification(recipients, message, url(project), now, at_once=True)
    disclose(project, "termination_proposed", message, now, {"fault": "nobody", "reason": reason})


def close_termination(project: Project, now: datetime) -> None:
    """Close the project's open termination, if any, without terminating it."""
    termination = queries.termination(project.id)
    if termination is not None and termination.closed_at is None:
        termination.closed_at = now
        task_actions.complete_task(project, "terminate_officer", now)
        db.session.flush()

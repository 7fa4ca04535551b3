"""Hold the deadline of a task that nobody can do, and restart it once somebody can."""

from __future__ import annotations

from datetime import date, datetime

from sqlalchemy import (
    ColumnElement,
    select,
)

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.collector import collect_steps
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.project import queries, task_actions
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.step_rules import OBSTACLES
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import NextStep
from micro_projects.web.formatting import ZONE

_ENDED_BY_SILENCE = ("hear_firm", "reply_account", "mend")
_DAYS = {
    **task_actions.LIMITS,
    **dict.fromkeys(("inspect", "cosign", "reinspect"), "inspect_days"),
    "procure": "procure_days",
    "award": "award_days",
    "contract": "contract_days",
    "accept": "accept_days",
}
"""The cycle rule that gives a restarted task its working days; `verify_days` for the others."""


def _load_steps(scope: Scope) -> dict[int, NextStep]:
    """Return the required step of each open task, by task id."""
    steps = collect_steps(scope, ["projects"])
    return {step.facts["task"]: step for step in steps if "task" in step.facts and not step.optional}


def find_step(project: Project, task: ProjectTask, now: datetime) -> NextStep | None:
    return _load_steps(Scope({project.place_id: project.path}, now, code=project.code)).get(task.id)


def is_impossible(project: Project, task: ProjectTask, step: NextStep | None, now: datetime) -> bool:
    """Return whether those responsible for a task cannot do it, through no fault of their own."""
    if task.what in _ENDED_BY_SILENCE:
        return False
    if task.what == "request_acceptance":
        deliveries = [other for other in queries.list_open_tasks(project.id) if other.what == "deliver"]
        if deliveries:
            return not any(other.due_at and other.due_at <= now for other in deliveries)
    if step is None:
        return False
    if not step.people and step.roles != {"contractor"}:  # a contractor answers for having a representative
        return True
    if task.what == "settle" and step.blocked == (OBSTACLES["open_payments"],):
        return False  # finance can finish those itself
    return not step.is_ready(now)


def hold_deadline(by: Actor, project: Project, task: ProjectTask, now: datetime) -> None:
    """Take away a task's deadline instead of publishing it as missed."""
    task.held_at = task.due_at
    task.due_at = None
    audit_trail.write_audit_entry(by, "project.limit_anew", project.ref, now, what=task.what)


def is_held() -> ColumnElement[bool]:
    return ProjectTask.met_at.is_(None) & ProjectTask.due_at.is_(None) & ProjectTask.held_at.is_not(None)


def list_restartable(now: datetime) -> list[ProjectTask]:
    """Return the held tasks that somebody can do again."""
    query = select(ProjectTask, SubjectRow.place_id, SubjectRow.path).join(
        SubjectRow, SubjectRow.id == ProjectTask.project_id
    )
    rows = db.session.execute(query.where(is_held())).all()
    steps = _load_steps(Scope({place_id: path for _task, place_id, path in rows}, now))
    return [
        task for task, *_place in rows if (step := steps.get(task.id)) and step.people and step.is_ready(now)
    ]


def restart_deadline(by: Actor, project: Project, task: ProjectTask, now: datetime) -> None:
    """Give a task its full time from now, unless it has longer. A deadline that was missed stays on record."""
    due = place_queries.due_after(now, getattr(get_ruleset(project), _DAYS.get(task.what, "verify_days")))
    if task.due_at and task.due_at >= due:
        return
    if task.what == "deliver":
        # The gap between the two tasks is the time that does not count towards the penalty.
        milestone = db.session.get_one(Milestone, task.ref_id)
        task.met_at = now
        due = move_milestone(project, milestone, now.astimezone(ZONE).date())
        db.session.flush()
        task_actions.open_task(
            project, task.what, task.holder, now, due=due, ref_id=task.ref_id, title=task.title
        )
    else:
        task_actions.extend_deadline(task, due)
    audit_trail.write_audit_entry(
        by, "project.limit_anew", project.ref, now, what=task.what, until=due.isoformat()
    )


def move_milestone(project: Project, milestone: Milestone, day: date) -> datetime:
    """Postpone a milestone to `day`, if that is later, and return the deadline for delivering it."""
    if day > milestone.due_on:
        milestone.planned_on = milestone.planned_on or milestone.due_on
        milestone.due_on = day
    return task_actions.get_report_deadline(project, milestone.due_on, "deliver")

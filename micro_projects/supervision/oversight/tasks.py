"""Task-list items for supervision and findings."""

from __future__ import annotations

from datetime import datetime

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem
from micro_projects.supervision.oversight import rules, task_queries
from micro_projects.supervision.oversight.models import Finding

LOT = N_("准备项目“%(title)s”的监督员抽签")
SERVE = N_("您监督项目“%(title)s”：到现场看看并记录")
CALL = N_("项目“%(title)s”征集居民监督员，可以报名")
ANSWER = N_("书面答复发现事项%(code)s")
REVIEW = N_("复查您提出的发现事项%(code)s")
TAKEN_OVER = N_("复查发现事项%(code)s：提出人已经卸任")
CHASE = N_("督办逾期的发现事项%(code)s")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's supervision tasks: draws to prepare, projects to supervise or volunteer for, and findings
    to answer, review or chase.
    """
    items = []
    if actor.roles & {"worker", "moderator"}:
        items += [
            TaskItem(
                LOT,
                "oversight.lot",
                {"code": project.code},
                project.call.lot_due_at,
                {"title": project.title},
            )
            for project in task_queries.list_draws_to_prepare(actor, now)
        ]
    if "supervisor" in actor.roles or (actor.rolls and not actor.is_bound_by(rules.NOT_FREE)):
        items += [_build_project_task(project) for project in task_queries.own_projects(actor, now)]
    if actor.roles:
        items += [
            TaskItem(
                _name_task(finding, actor) if is_own else CHASE,
                "oversight.finding",
                {"code": finding.code},
                finding.due_at,
                {"code": finding.code},
            )
            for finding, is_own in task_queries.list_finding_tasks(actor, now)
        ]
    return items


def _name_task(finding: Finding, actor: Actor) -> str:
    """Return the message id of the actor's own task on a finding."""
    if finding.state == "raised":
        return ANSWER
    return REVIEW if finding.raised_by == actor.id else TAKEN_OVER


def _build_project_task(project: task_queries.ProjectSupervision) -> TaskItem:
    """Build the task to visit a project the user supervises, or to volunteer for its open call."""
    if project.serves:
        return TaskItem(SERVE, "oversight.tasks_page", {}, None, {"title": project.title})
    return TaskItem(
        CALL, "oversight.call", {"code": project.code}, project.call.consent_until, {"title": project.title}
    )

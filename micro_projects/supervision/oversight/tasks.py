"""Task-list items for supervision and findings."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem
from micro_projects.supervision.oversight import rules, task_queries
from micro_projects.supervision.oversight.models import Finding

LOT = N_("准备项目“%(title)s”的监督员抽签")
SERVE = N_("您监督项目“%(title)s”：到现场看看并记录")
CALL = N_("项目“%(title)s”征集居民监督员，可以报名")
PANEL_DRAW = N_("准备居民监督小组的抽签")
PANEL_CALL = N_("居民监督小组征集成员，可以报名")
RECRUIT = N_("项目“%(title)s”还没有监督员：请邀请居民报名")
ANSWER = N_("书面答复发现事项%(code)s")
REVIEW = N_("复查您提出的发现事项%(code)s")
TAKEN_OVER = N_("复查发现事项%(code)s：提出人已经卸任")
CHASE = N_("督办逾期的发现事项%(code)s")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's supervision tasks: draws to prepare, projects to supervise or volunteer for, and findings
    to answer, review or chase.
    """
    items: list[TaskItem] = []
    if actor.roles & {"worker", "moderator"}:
        items += map(_build_staff_task, _merge_panels(task_queries.list_draws_to_prepare(actor, now)))
    if "supervisor" in actor.roles or (actor.rolls and not actor.is_bound_by(rules.NOT_FREE)):
        items += map(_build_project_task, _merge_panels(task_queries.own_projects(actor, now)))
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


def _merge_panels(
    projects: Iterable[task_queries.ProjectSupervision],
) -> list[task_queries.ProjectSupervision]:
    """Keep one project of each panel, whose call and draw serve them all, and each that the user supervises."""
    merged: dict[int | str, task_queries.ProjectSupervision] = {}
    for project in projects:
        merged.setdefault(project.code if project.serves else project.call.panel_id or project.code, project)
    return list(merged.values())


def _build_staff_task(project: task_queries.ProjectSupervision) -> TaskItem:
    """Build the task to prepare a draw, or to find a volunteer."""
    call, url_args, params = project.call, {"code": project.code}, {"title": project.title}
    if call.vacant_since:
        return TaskItem(RECRUIT, "oversight.project", url_args, None, params)
    return TaskItem(PANEL_DRAW if call.panel_id else LOT, "oversight.lot", url_args, call.lot_due_at, params)


def _name_task(finding: Finding, actor: Actor) -> str:
    """Return the message id of the actor's own task on a finding."""
    if finding.state == "raised":
        return ANSWER
    return REVIEW if finding.raised_by == actor.id else TAKEN_OVER


def _build_project_task(project: task_queries.ProjectSupervision) -> TaskItem:
    """Build the task to visit a project the user supervises, or to volunteer for its open call."""
    if project.serves:
        return TaskItem(SERVE, "oversight.tasks_page", {}, None, {"title": project.title})
    if project.call.panel_id:
        due = None if project.call.vacant_since else project.call.consent_until
        return TaskItem(PANEL_CALL, "oversight.call", {"code": project.code}, due, {})
    return TaskItem(
        CALL, "oversight.call", {"code": project.code}, project.call.consent_until, {"title": project.title}
    )

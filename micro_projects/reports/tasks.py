"""Task list items for the officers who must chase late projects."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import in_or_below
from micro_projects.execution.project.models import ProjectTask
from micro_projects.execution.project.rules import HOLDERS, held_by
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import MOST, TaskItem
from micro_projects.reports import queries, rules
from micro_projects.web.i18n.messages import build_message

CHASE = N_("督办逾期项目%(code)s“%(title)s”：等待%(holder)s办理")


def list_late_projects(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return one task per project in the officer's areas that someone else is holding up."""
    paths = actor.paths("officer", "district")
    if not paths:
        return []
    condition = in_or_below(SubjectRow.path, paths) & ProjectTask.holder.not_in(
        actor.roles & {"officer", "district"}
    )
    by_project = rules.group_rows(queries.list_late_tasks(condition, now), lambda task: task.code)
    items = []
    for task, *_later in list(by_project.values())[:MOST]:
        holder = build_message(HOLDERS[held_by(task.what, task.holder, task.purchase)])
        facts = {"code": task.code, "title": task.title, "holder": holder}
        items.append(TaskItem(CHASE, "projects.project", {"code": task.code}, task.due_at, facts))
    return items

"""Tell somebody on leave why their task list is empty."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.people.leave import queries, rules
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.kernel.tasks import TaskItem

ON_LEAVE = N_("您正在休假，暂不分配新事项；如已返岗，请销假")

label_task(ON_LEAVE, NC_("task", "返岗销假"), Button.RECORD)


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    paths = actor.paths(*rules.OFFICES)
    if not paths or not queries.list_leaves([actor.id], now):
        return []
    return [TaskItem(ON_LEAVE, "people.show_leave", {"place": paths[0].split("/")[-2]}, waits=True)]

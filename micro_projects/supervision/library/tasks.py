"""Task-list items for the project library."""

from __future__ import annotations

from datetime import datetime

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem
from micro_projects.supervision.library import queries

LESSON = N_("项目“%(project)s”办完了：写一两句经验，给别的社区参考")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return a community worker's tasks to write lessons for evaluated projects that have none."""
    paths = [holding.path for holding in actor.holdings if holding.role == "worker"]
    if not paths:
        return []
    return [
        TaskItem(LESSON, "library.lesson", {"code": code}, None, {"project": title})
        for code, title in queries.without_lesson(paths)
    ]

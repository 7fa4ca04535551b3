"""Tasks for opening balances that wait for confirmation."""

from __future__ import annotations

from datetime import datetime

from micro_projects.execution.imported import queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import MOST, TaskItem

CONFIRM = N_("核对导入项目“%(title)s”的期初余额")


def list_opening_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the imported projects whose balances an officer or finance officer can check."""
    paths = actor.paths("officer", "finance")
    rows = queries.list_waiting(paths, MOST, for_person=actor.id) if paths else ()
    return [
        TaskItem(CONFIRM, "projects.show_imported", {"code": row.code}, None, {"title": row.title})
        for row in rows
    ]

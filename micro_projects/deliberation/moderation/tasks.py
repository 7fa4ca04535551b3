"""Task list entries for staff who decide reports and appeals."""

from __future__ import annotations

from datetime import datetime

from micro_projects.deliberation.moderation import review_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem

DECIDE = {"open": N_("处理一件对发言的举报"), "appealed": N_("处理对隐藏发言的申诉")}


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the reports and appeals awaiting the actor's decision, most urgent first."""
    if actor.person_id is None:
        return []
    return [
        TaskItem(DECIDE[row.state], "conduct.review", {"token": row.token}, row.due_at)
        for row in review_queries.waiting_below(actor)
    ]

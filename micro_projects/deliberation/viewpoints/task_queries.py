"""Task list entries for viewpoint surveys."""

from __future__ import annotations

from datetime import datetime

from micro_projects.deliberation.viewpoints import queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem

ANSWER = N_("请表态：%(question)s")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return a task for each open survey in the actor's communities that they have not yet answered."""
    if not actor.rolls:
        return []
    return [
        TaskItem(
            ANSWER,
            "viewpoints.answering",
            {"code": conversation.code},
            conversation.closes_at,
            {"question": conversation.question},
        )
        for conversation, took_part in queries.waiting_for([roll.entry_id for roll in actor.rolls], now)
        if not took_part
    ]

"""The moderator's task to open a batch for the proposals in the project pool."""

from __future__ import annotations

from datetime import datetime

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem
from micro_projects.proposals.pool import queries

OPEN_BATCH = N_("项目库里有%(count)d件提案在等：开启下一批")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return a task for each of the moderator's communities where proposals wait and no batch is coming."""
    place_ids = [holding.place_id for holding in actor.holdings if holding.role == "moderator"]
    tasks = []
    for place, place_id, count in queries.count_without_batch(place_ids, now) if place_ids else ():
        year, batch = queries.predict_next_batch(place_id, now)
        if batch == 1:
            tasks.append(TaskItem(OPEN_BATCH, "cycles.plan", {"place": place}, facts={"count": count}))
        else:
            tasks.append(
                TaskItem(
                    OPEN_BATCH, "cycles.next_batch", {"place": place, "year": year}, facts={"count": count}
                )
            )
    return tasks

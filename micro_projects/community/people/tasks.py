"""Task list items for residents' requests that await an identity check (one query)."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.people.requests import queries as request_queries
from micro_projects.community.people.requests.rules import LAPSES
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem

WAITING = N_("%(place)s：%(number)s 位居民等您核对身份（开通账号、重设密码、改姓名或住址）")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return a task list item for each of the worker's or administrator's communities where residents' account or
    correction requests await a decision.
    """
    paths = [holding.path for holding in actor.holdings if holding.role in ("worker", "admin")]
    return [
        TaskItem(
            WAITING,
            "people.person_requests",
            {"place": backlog.code},
            backlog.since + LAPSES,
            {"place": backlog.name, "number": backlog.number},
        )
        for backlog in request_queries.list_backlogs(paths)
    ]

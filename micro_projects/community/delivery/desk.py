"""Task list items for notice slips that community workers must hand out (one query)."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.delivery import paper_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.desk import DeskItem
from micro_projects.kernel.refusal import N_

PRINT = N_("%(place)s：%(number)s 位居民收不到通知，请打印通知条送去")


def desk(actor: Actor, now: datetime) -> list[DeskItem]:
    """Return a task list item for each of the worker's communities with paper notice slips to print, due when the
    earliest announcement expires.
    """
    paths = [h.path for h in actor.holdings if h.role == "worker"]
    found: dict[str, DeskItem] = {}
    for one in paper_queries.open_below(paths, now):
        facts = {"place": one.place.name, "number": one.people}
        item = DeskItem(PRINT, "delivery.slips", {"place": one.place.code}, one.announcement.until, facts)
        found.setdefault(one.place.code, item)
    return list(found.values())

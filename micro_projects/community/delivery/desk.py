"""Task list items for notice slips to hand out, and for failing channels."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.delivery import health, paper_queries, undelivered
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.desk import DeskItem
from micro_projects.kernel.refusal import N_

PRINT = N_("%(place)s：%(number)s 位居民收不到通知，请打印通知条送去")
UNDELIVERED = N_("%(place)s：有居民的个人通知未送达，请打印通知条送去")
FAILING = N_("通知发不出去，请查看原因")


def desk(actor: Actor, now: datetime) -> list[DeskItem]:
    """Return a task list item for each of the worker's communities with paper notice slips to print, due when the
    earliest announcement expires, and one for administrators while a channel is failing.
    """
    paths = [h.path for h in actor.holdings if h.role == "worker"]
    found: dict[str, DeskItem] = {}
    for one in paper_queries.open_below(paths, now):
        facts = {"place": one.place.name, "number": one.people}
        item = DeskItem(PRINT, "delivery.slips", {"place": one.place.code}, one.announcement.until, facts)
        found.setdefault(one.place.code, item)
    for message in undelivered.list_undelivered(paths, now):
        place = message.place
        item = DeskItem(UNDELIVERED, "delivery.slips", {"place": place.code}, None, {"place": place.name})
        found.setdefault(place.code, item)
    items = list(found.values())
    if actor.paths("admin") and any(state.failing_since for state in health.list_states().values()):
        items.append(DeskItem(FAILING, "delivery.log", {}))
    return items

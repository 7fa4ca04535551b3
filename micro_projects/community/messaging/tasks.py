"""Task list items for notice slips to hand out, and for failing channels."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.messaging import notice_slip_queries, sms_warnings, undelivered
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.kernel.tasks import TaskItem
lazy from micro_projects.community.messaging import health

PRINT = N_("%(place)s：%(number)s 位居民无法接收通知，请打印通知条并送达")
UNDELIVERED = N_("%(place)s：部分居民的个人通知未送达，请打印并发放通知条")
MOST_TO_VISIT = 50
"""Nobody calls at more doors than this. A larger announcement goes by chat group and poster."""
FAILING = N_("通知无法发送，请查看原因")

label_task(PRINT, NC_("task", "送达通知条"), Button.PRINT, N_("%(place)s：%(number)s位居民收不到线上通知"))
label_task(UNDELIVERED, NC_("task", "送达通知条"), Button.PRINT)
label_task(FAILING, NC_("task", "恢复通知发送"), Button.VIEW)
label_task(sms_warnings.CODE_REFUSED, NC_("task", "检查短信发送"), Button.VIEW)
label_task(sms_warnings.BLOCKED, NC_("task", "检查短信发送"), Button.VIEW)


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    paths = [holding.path for holding in actor.holdings if holding.role == "worker"]
    items_by_place: dict[str, TaskItem] = {}
    for pending in notice_slip_queries.list_pending_slips(paths, now):
        if pending.people > MOST_TO_VISIT:
            continue
        facts = {"place": pending.place.name, "number": pending.people}
        item = TaskItem(
            PRINT, "delivery.slips", {"place": pending.place.code}, pending.announcement.until, facts
        )
        items_by_place.setdefault(pending.place.code, item)
    for message in undelivered.list_undelivered(paths, now):
        place = message.place
        item = TaskItem(UNDELIVERED, "delivery.slips", {"place": place.code}, None, {"place": place.name})
        items_by_place.setdefault(place.code, item)
    items = list(items_by_place.values())
    if actor.paths("admin") and any(state.failing_since for state in health.list_states().values()):
        items.append(TaskItem(FAILING, "delivery.log", {}))
    elif actor.paths("admin"):
        titles = {warning.title for warning in sms_warnings.list_warnings(now)}
        items += [TaskItem(title, "delivery.log", {}) for title in sorted(titles)]
    return items

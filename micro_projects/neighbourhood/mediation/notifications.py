"""Notifications about confidential cases. They reveal no details, since others may see a phone's screen."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from micro_projects.community.inbox import actions as inbox
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message

WAITS = N_("您的申请有新进展，请登录后查看。")
ASSIGNED = N_("您有一件居民申请待办理，请登录后查看。")
EXPIRED = N_("有一件申请已到期结束，请登录查看后续办理途径。")
LATE = N_("有一件居民法律咨询到期尚无答复记录，请提醒法律顾问。")
NOBODY = N_("有一件居民法律咨询到期尚无答复记录。社区目前没有法律顾问，请尽快安排。")
NEEDS_COUNSEL = N_("有居民提出法律咨询，社区目前没有可答复的法律顾问，请尽快安排。")
URL = "/private"


def tell(people: Iterable[int | None], now: datetime, msgid: str = WAITS) -> None:
    """Notify `people`. The notification says that a mediation or legal question has an update, without any details."""
    inbox.send_urgent_throttled(people, build_message(msgid), URL, now)


def remind(people: Iterable[int | None], place: str, now: datetime, *, counsel: bool = True) -> None:
    """Notify committee members that a legal question is overdue, without identifying it or its asker."""
    inbox.send_notification(
        people, build_message(LATE if counsel else NOBODY), f"/c/{place}/mediation", now, at_once=True
    )

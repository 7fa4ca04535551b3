"""What the public log and the participants are told about activities."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import UTC, datetime

from micro_projects.community.inbox import actions as inbox
from micro_projects.community.inbox import offline_residents
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.execution.activities import queries
from micro_projects.execution.activities.models import Activity
from micro_projects.execution.project import parties
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message

LOG_SCHEDULED = N_("项目%(code)s“%(title)s”安排活动%(count)d场，%(at)s开始。")
LOG_HELD = N_("项目%(code)s“%(title)s”补录活动%(count)d场，%(at)s开始。")
LOG_CHANGED = N_("项目%(code)s“%(title)s”调整活动%(count)d场，现定于%(at)s开始。")
LOG_CANCELLED = N_("项目%(code)s“%(title)s”取消活动%(count)d场，原定%(at)s开始。")
MOVED = N_(
    "“%(title)s”原定%(was)s的活动改至%(at)s，地点：%(venue)s。名额已为您保留，如无法参加，请取消报名。"
)
CHANGED = N_("“%(title)s”定于%(at)s举办的活动，地点或结束时间有调整。地点：%(venue)s，结束时间：%(end)s。")
CANCELLED = N_("“%(title)s”原定%(at)s的活动已取消，请勿前往。")
RESTORED = N_("“%(title)s”的活动恢复举办：%(at)s，地点：%(venue)s。名额已为您保留，如无法参加，请取消报名。")
SIGNED_UP_FOR = N_("工作人员已代您报名参加“%(title)s”%(at)s的活动。")
WITHDRAWN_FOR = N_("工作人员已取消您对“%(title)s”%(at)s活动的报名。")
RATED_FOR = N_("工作人员已代您评价“%(title)s”%(at)s的活动。如与您的意见不符，可自行修改。")
PLEASE_RATE = N_("“%(title)s”%(at)s的活动已结束。如您参加了，请告诉我们是否满意。")
PLEASE_TELL = N_("“%(title)s”%(at)s的活动有变动，%(count)d位已报名居民无法接收消息，请电话或上门告知。")


def announce_activities(
    activities: Sequence[Activity], text: str, now: datetime, reason: str = "", *, edited: bool = False
) -> None:
    """Publish their present state; redacted texts stay so unless they were just `edited`."""
    first = activities[0]
    project = activities[0].project
    rows = [
        {
            "number": activity.number,
            "title": mark_user_text((activity.title or project.title) if edited else activity.name),
            "starts_at": activity.starts_at.astimezone(UTC).isoformat(),
            "ends_at": activity.ends_at.astimezone(UTC).isoformat(),
            "venue": mark_user_text(activity.venue if edited else activity.venue_told),
            **({"places": activity.capacity} if activity.capacity else {}),
            **({"called_off": True} if activity.cancelled_at else {}),
        }
        for activity in activities
    ]
    message = build_message(text, code=project.code, title=project.title, count=len(rows), at=first.starts_at)
    facts = {"activities": rows, **({"reason": mark_user_text(reason)} if reason else {})}
    disclose(project, "activities", message, now, facts)
    inbox.send_notification(parties.supervisors(project), message, first.url, now)


def notify_participants(activity: Activity, text: str, now: datetime, **facts: object) -> None:
    """Tell those on the list and the host at once, and have the workers tell whoever gets no messages."""
    if activity.ends_at <= now and text != MOVED:
        return
    project = activity.project
    person_ids = [row.person_id for row in queries.list_participants(activity) if row.person_id]
    host_id = project.author_id if activity.author_hosts else None
    message = build_message(text, title=project.title, at=activity.starts_at, **facts)
    inbox.send_notification([*person_ids, host_id], message, activity.url, now, at_once=True)
    if offline := offline_residents.without_address(person_ids):
        request = build_message(PLEASE_TELL, title=project.title, at=activity.starts_at, count=len(offline))
        offline_residents.ask_workers(project.path, [(request, f"{activity.url}/attendance")], now)


def notify_people(person_ids: Sequence[int | None], activity: Activity, text: str, now: datetime) -> None:
    """Send a message that names the project and the activity's time."""
    message = build_message(text, title=activity.project.title, at=activity.starts_at)
    inbox.send_notification(person_ids, message, activity.url, now)

"""Scheduled jobs that deliver announcements and queue due notifications for sending."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import select, text

from micro_projects.community.audit_trail.time_placeholders import any_of
from micro_projects.community.inbox.models import Notification
from micro_projects.community.messaging import actions, queries, rules
from micro_projects.community.messaging.models import Announcement
from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due, Job

AT_ONCE = 500
# must match the partial index's text, or SQLite ignores the index
_OPEN = select(Announcement).where(text("NOT done"))
_WAITING = Notification.tell_at.is_not(None)


def open_announcements(now: datetime) -> Iterator[Due]:
    for announcement in db.session.scalars(_OPEN.order_by(Announcement.id).limit(AT_ONCE)):
        yield Due(f"{announcement.id}:{announcement.after}", announcement.at)


def deliver_announcement(due: Due, now: datetime) -> None:
    actions.announce_to_next_batch(db.session.get_one(Announcement, int(due.key.partition(":")[0])), now)


def list_due_notifications(now: datetime) -> Iterator[Due]:
    for person_id, notification_id, at in queries.list_due_notifications(now, AT_ONCE)[:: rules.SENT_ON]:
        yield Due(f"{person_id}:{notification_id}", at or now)


def forward_notifications(due: Due, now: datetime) -> None:
    others = {person for person, _, _ in queries.list_due_notifications(now, rules.SENT_ON)}
    actions.forward_notifications(int(due.key.partition(":")[0]), now, others)


JOBS = (
    Job(
        "delivery.tell",
        open_announcements,
        deliver_announcement,
        among=any_of(_OPEN),
        affects=("letters.mailing", "delivery.send_on"),
    ),
    Job("delivery.send_on", list_due_notifications, forward_notifications, among=_WAITING),
)

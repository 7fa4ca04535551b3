"""What the clock does: tells a roll what everybody is told, and puts letters into the queue when their hour comes."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import func, select

from micro_projects.community.delivery import actions
from micro_projects.community.delivery.models import Announcement
from micro_projects.community.letters.models import Letter
from micro_projects.extensions import db
from micro_projects.kernel.due import Due, Job

AT_ONCE = 500
_OPEN = Announcement.done.is_(False)
_WAITING = Letter.tell_at.is_not(None)


def open_announcements(now: datetime) -> Iterator[Due]:
    """Those that somebody was not told yet."""
    for one in db.session.scalars(select(Announcement).where(_OPEN).order_by(Announcement.id).limit(AT_ONCE)):
        yield Due(f"{one.id}:{one.after}", one.at)


def tell(due: Due, now: datetime) -> None:
    """The next people of one."""
    actions.tell_next(db.session.get_one(Announcement, int(due.key.partition(":")[0])), now)


def letters(now: datetime) -> Iterator[Due]:
    """People with letters whose hour has come."""
    come = select(Letter.id).where(Letter.tell_at <= now)  # these first, else all letters are read by person
    query = (
        select(Letter.person_id, func.max(Letter.id), func.min(Letter.tell_at))
        .where(Letter.id.in_(come))
        .group_by(Letter.person_id)
        .limit(AT_ONCE)
    )
    for person, last, at in db.session.execute(query):
        yield Due(f"{person}:{last}", at or now)


def send_on(due: Due, now: datetime) -> None:
    """One of them."""
    actions.send_on(int(due.key.partition(":")[0]), now)


JOBS = (
    Job("delivery.tell", open_announcements, tell, among=_OPEN),
    Job("delivery.send_on", letters, send_on, among=_WAITING),
)

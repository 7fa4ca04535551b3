"""What an outage took of a time in which somebody has to act or lose a right, reckoned as for a notice."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import or_, select

from micro_projects.community.places import queries as places
from micro_projects.community.places.calendar_rules import Calendar
from micro_projects.disclosure.periods import rules
from micro_projects.disclosure.periods.uptime_models import Outage
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require


def later_end(
    since: datetime, until: datetime, now: datetime, calendar: Calendar | None = None
) -> datetime | None:
    """Of a time first given from `since` to `until`, whose stored end has come: its new end, if days are still owed.

    Refused while an outage that counts lasts. `calendar`: which days count, if not working days.
    """
    query = select(Outage).where(or_(Outage.ends_at > since, Outage.ends_at.is_(None)))
    ends = until
    for one in db.session.scalars(query.order_by(Outage.starts_at)).all():
        bounds = (one.starts_at, one.ends_at or now, since, ends)
        if rules.counts(*bounds):
            require(one.ends_at is not None, rules.DAYS_OWED)
            ends = rules.after_outage(*bounds, calendar or places.calendar()).ends
    return ends if ends > max(until, now) else None


def require_none_owed(since: datetime, until: datetime, now: datetime) -> None:
    """Before somebody is told that such a time is over: refused in other words where it is about to get days."""
    require(later_end(since, until, now) is None, rules.DAYS_OWED)


def is_owed(since: datetime, days: int, now: datetime) -> bool:
    """For a page: whether a time of so many working days, whose stored end has come, is about to get more."""
    try:
        return later_end(since, places.due_after(since, days), now) is not None
    except Refused:  # the outage lasts
        return True


def later_appeal(since: datetime, until: datetime, now: datetime) -> datetime | None:
    """The same for a time to appeal, `until` counted by the calendar in force: holidays entered since are owed too."""
    return later_end(since, until, now) or (until if until > now else None)

"""Extend appeal and similar deadlines for outages, by the same rules as notice periods."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import or_, select

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import Calendar
from micro_projects.disclosure.extensions import rules
from micro_projects.disclosure.extensions.uptime_models import Outage
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require


def later_end(
    since: datetime, until: datetime, now: datetime, calendar: Calendar | None = None
) -> datetime | None:
    """Return the new end of an expired period from `since` to `until` after adding outage days, or None.

    Raises `Refused` while a qualifying outage is ongoing. `calendar` overrides the working-day calendar.
    """
    query = select(Outage).where(or_(Outage.ends_at > since, Outage.ends_at.is_(None)))
    ends = until
    for outage in db.session.scalars(query.order_by(Outage.starts_at)).all():
        bounds = (outage.starts_at, outage.ends_at or now, since, ends)
        if rules.outage_qualifies(*bounds):
            require(outage.ends_at is not None, rules.DAYS_OWED)
            ends = rules.after_outage(*bounds, calendar or place_queries.calendar()).ends
    return ends if ends > max(until, now) else None


def require_none_owed(since: datetime, until: datetime, now: datetime) -> None:
    """Raise `Refused` if an expired period is about to be extended for an outage, instead of reporting it over."""
    require(later_end(since, until, now) is None, rules.DAYS_OWED)


def is_owed(since: datetime, days: int, now: datetime) -> bool:
    """Return whether an expired period of `days` working days from `since` is about to be extended for an outage."""
    try:
        return later_end(since, place_queries.due_after(since, days), now) is not None
    except Refused:  # the outage is ongoing
        return True


def later_appeal(since: datetime, until: datetime, now: datetime) -> datetime | None:
    """Return the new end of an expired appeal period, allowing for outages and new holidays, or None if it stays
    expired.

    `until` must be the original end recomputed with the current calendar.
    """
    return later_end(since, until, now) or (until if until > now else None)

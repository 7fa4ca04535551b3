"""The real day of a step on screen that was entered on a later day."""

from datetime import date, datetime

from micro_projects.kernel.real_day import check_real_day
from micro_projects.web.formatting import ZONE


def check_earlier_day(day: date | None, now: datetime, *earliest: date | datetime | None) -> date | None:
    """Return the real day of a step, or None if that is today. It cannot precede any of the `earliest`."""
    today = now.astimezone(ZONE).date()
    limits = (at.astimezone(ZONE).date() if isinstance(at, datetime) else at for at in earliest if at)
    real_day = check_real_day(day, today, max(limits))
    return None if real_day == today else real_day


def to_facts(day: date | None) -> dict[str, str]:
    return {"happened_on": day.isoformat()} if day else {}

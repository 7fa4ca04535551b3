"""The real days of money: which are possible, and how a posting holds one."""

from datetime import date, datetime

from micro_projects.kernel.real_day import check_real_day
from micro_projects.web.formatting import ZONE


def to_day(at: datetime) -> date:
    return at.astimezone(ZONE).date()


def check_day(day: date | None, year: int, now: datetime) -> date:
    """Return the real day of something in a year's money, which may be granted from the autumn before."""
    return check_real_day(day, to_day(now), date(year - 1, 10, 1))


def to_happened_at(day: date, booked_at: datetime) -> datetime:
    """Keep the time of booking, which tells apart two transactions of one day."""
    return datetime.combine(day, booked_at.astimezone(ZONE).timetz())

"""Pure deadline arithmetic in working days (工作日).

Times are aware UTC and periods are half-open: `ends` is 24:00 local time on the last day. Results that depend on a
missing or unannounced year are provisional.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from zoneinfo import ZoneInfo

NOON = time(12)
DAY = timedelta(days=1)
CONFIRMED_AFTER = 1
"""Working days from a notice's last day until its hold ends, if staff confirmed checking the objection box."""
UNCONFIRMED_AFTER = 3
"""Working days from a notice's last day until its hold ends, without that confirmation."""


@dataclass(frozen=True, slots=True)
class Calendar:
    """An immutable working-day calendar.

    `days` maps special dates to whether they are worked; other dates follow Monday to Friday. `years` are the years
    covered, and `provisional` those not yet announced.
    """

    days: Mapping[date, bool]
    years: frozenset[int]
    provisional: frozenset[int]
    zone: ZoneInfo
    version: str
    replaced: tuple[datetime, Calendar] | None = None
    """When this version replaced the previous one, and that version."""

    def is_working_day(self, day: date) -> bool:
        """Return whether `day` is a working day, allowing for holidays and make-up days (调休)."""
        return self.days.get(day, day.weekday() < 5)

    def skip_holidays(self, day: date) -> date:
        """Return `day` or, if it is in a holiday, the next working day. An ordinary weekend is no holiday."""
        before = _nth_working_day(day, 1, self, -DAY)
        after = _nth_working_day(day, 1, self)
        days_off = (before + DAY * offset for offset in range(1, (after - before).days))
        is_holiday = not self.is_working_day(day) and any(off.weekday() < 5 for off in days_off)
        return after if is_holiday else day

    def is_provisional(self, day: date) -> bool:
        """Return whether `day` is in a year that is missing or not yet announced, and so may change."""
        return day.year not in self.years or day.year in self.provisional

    def provisional_between(self, start: datetime, end: datetime) -> bool:
        """Return whether a period touches a year whose holidays are not announced.

        The period is half-open. Check this wherever a deadline from `add_working_days` is shown.
        """
        last = _local_day(max(start, end - timedelta.resolution), self)
        return _has_provisional_year(_local_day(start, self), last, self)


@dataclass(frozen=True, slots=True)
class Period:
    """Times are UTC and days local. Objections are accepted from `starts` until before `ends`."""

    starts: datetime
    ends: datetime
    gate_confirmed: datetime
    gate_unconfirmed: datetime
    provisional: bool
    first_day: date
    last_day: date


def notice_period(posted_at: datetime, days: int, calendar: Calendar) -> Period:
    """Count `days` working days after the day of `posted_at`, which must have a time zone."""
    if days < 1:
        raise ValueError("a notice runs for one working day at least")
    posted = _local_day(posted_at, calendar)
    first = _nth_working_day(posted, 1, calendar)
    last = _nth_working_day(posted, days, calendar)
    unconfirmed = _nth_working_day(last, UNCONFIRMED_AFTER, calendar)
    return Period(
        starts=posted_at.astimezone(UTC),
        ends=_midnight_after(last, calendar),
        gate_confirmed=_local_to_utc(_nth_working_day(last, CONFIRMED_AFTER, calendar), NOON, calendar),
        gate_unconfirmed=_local_to_utc(unconfirmed, NOON, calendar),
        provisional=_has_provisional_year(posted + DAY, unconfirmed, calendar),
        first_day=first,
        last_day=last,
    )


def add_working_days(instant: datetime, n: int, calendar: Calendar) -> datetime:
    """Return the deadline at 24:00 local on the `n`-th working day after `instant`'s day (0 means that day).

    A deadline that started under an earlier calendar version is never shortened. Raises `ValueError` for a naive
    time or negative `n`. See also `Calendar.provisional_between`.
    """
    if n < 0:
        raise ValueError("a deadline lies ahead; take_working_days looks back")
    ends = _midnight_after(_nth_working_day(_local_day(instant, calendar), n, calendar), calendar)
    if calendar.replaced and instant < calendar.replaced[0]:
        return max(ends, add_working_days(instant, n, calendar.replaced[1]))
    return ends


def take_working_days(instant: datetime, n: int, calendar: Calendar) -> datetime:
    """Return 24:00 local on the `n`-th working day before the day of the aware time `instant`."""
    if n < 1:
        raise ValueError("at least one working day back")
    return _midnight_after(_nth_working_day(_local_day(instant, calendar), n, calendar, -DAY), calendar)


def working_days_between(start: datetime, end: datetime, calendar: Calendar) -> int:
    """Count fully passed days: the result reaches `n` exactly at `add_working_days(start, n)`."""
    day = _local_day(start, calendar) + DAY
    end_day = _local_day(end, calendar)
    count = 0
    while day < end_day:
        count += calendar.is_working_day(day)
        day += DAY
    return count


def _nth_working_day(day: date, n: int, calendar: Calendar, stride: timedelta = DAY) -> date:
    """Return the `n`-th working day after `day`, or before it if `stride` is negative; `day` itself for 0."""
    while n:
        day += stride
        n -= calendar.is_working_day(day)
    return day


def _has_provisional_year(first: date, last: date, calendar: Calendar) -> bool:
    """Return whether the calendar lacks official holiday data for any year from `first` to `last`."""
    return any(calendar.is_provisional(date(year, 1, 1)) for year in range(first.year, last.year + 1))


def _local_day(instant: datetime, calendar: Calendar) -> date:
    if instant.tzinfo is None:
        raise ValueError("an instant without its zone")
    return instant.astimezone(calendar.zone).date()


def _midnight_after(day: date, calendar: Calendar) -> datetime:
    """Return 24:00 local time on `day`, in UTC."""
    return _local_to_utc(day + DAY, time.min, calendar)


def _local_to_utc(day: date, local: time, calendar: Calendar) -> datetime:
    return datetime.combine(day, local, calendar.zone).astimezone(UTC)

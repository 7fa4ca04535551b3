"""When a notice's period becomes longer, and by how much. Pure. All figures here are *our default*."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta

from micro_projects.community.places import calendar_rules
from micro_projects.community.places.calendar_rules import Calendar
from micro_projects.kernel.refusal import N_, Refusal

REASONS = ("outage", "unposted", "posted_late", "taken_down", "calendar")

NOTICED_AFTER = timedelta(minutes=5)
"""Pages not served for so long are an outage; a restart is none."""
COUNTS_FROM = timedelta(hours=2)
"""An outage that takes so much of a period makes it longer (our default)."""
COUNTS_ON_LAST_DAY = timedelta(minutes=15)
"""On the period's last day already this much does: people object at the last minute (our default)."""

NOT_ALONE = Refusal(
    "outage_open",
    N_("公示期内系统曾经无法访问，公示期还要先顺延，不能进入下一步。"),
    N_("系统恢复以后会自动顺延并公布新的截止时间。"),
)
DAYS_OWED = Refusal(
    "days_owed",
    N_("系统曾经无法访问，耽误的时间还要补上；新的期限定下以后才能办。"),
    N_("期限会自动顺延，请过一会儿再来。一直这样的，请告诉社区工作者或者管理员。"),
)
NOT_HUNG = Refusal(
    "not_hung",
    N_("这份公示没有张贴，公示期还要重新计算，不能进入下一步。"),
    N_("系统会自动顺延并公布新的截止时间。"),
)
NOT_LONGER = Refusal("not_longer", N_("公示期不会因此变长。"), N_("公示期只能延长，不能缩短。"))


@dataclass(frozen=True, slots=True)
class Lengthened:
    """A period's new end, and the times its gate may open."""

    ends: datetime
    gate_confirmed: datetime
    gate_unconfirmed: datetime
    provisional: bool


def taken(starts: datetime, ends: datetime, posted_at: datetime, ends_at: datetime) -> timedelta:
    """How much of a period (half-open) an outage took."""
    return max(min(ends, ends_at) - max(starts, posted_at), timedelta(0))


def counts(starts: datetime, ends: datetime, posted_at: datetime, ends_at: datetime) -> bool:
    """Whether an outage makes a period longer."""
    last_day = max(ends_at - timedelta(days=1), posted_at)
    return (
        taken(starts, ends, posted_at, ends_at) >= COUNTS_FROM
        or taken(starts, ends, last_day, ends_at) >= COUNTS_ON_LAST_DAY
    )


def lost_days(
    starts: datetime, ends: datetime, posted_at: datetime, ends_at: datetime, calendar: Calendar
) -> int:
    """By how many working days: each one the outage touched in the period, one at least."""
    first = _day(max(starts, posted_at), calendar)
    last = _day(min(ends, ends_at) - timedelta.resolution, calendar)
    touched = (first + timedelta(days=n) for n in range((last - first).days + 1))
    return max(sum(calendar.is_working_day(day) for day in touched), 1)


def after_outage(
    starts: datetime, ends: datetime, posted_at: datetime, ends_at: datetime, calendar: Calendar
) -> Lengthened:
    """The lost days are added once pages are served again; the day they come back counts if that is by noon."""
    days = lost_days(starts, ends, posted_at, ends_at, calendar)
    return by_days(max(ends_at, ends - timedelta(hours=12)), days, calendar)


def days_off(posted_at: datetime, ends_at: datetime, counted_by: Calendar, calendar: Calendar) -> int:
    """How many of the working days that a period was counted in are days off by a later edition."""
    first, last = _day(posted_at, calendar), _day(_within(ends_at), calendar)
    return sum(
        first < day <= last and counted_by.is_working_day(day) and not calendar.is_working_day(day)
        for day in {*counted_by.days, *calendar.days}
    )


def after_holidays(
    posted_at: datetime, ends_at: datetime, counted_by: Calendar, calendar: Calendar, now: datetime
) -> Lengthened:
    """Each such day is added, as after an outage; a weekend that is worked makes up for none."""
    days = days_off(posted_at, ends_at, counted_by, calendar)
    told_at = now.replace(microsecond=0)  # as the log states it
    return by_days(max(ends_at, told_at - timedelta(hours=12)), days, replace(calendar, replaced=None))


def by_days(ends_at: datetime, days: int, calendar: Calendar) -> Lengthened:
    """A period that ended at `ends_at` (24:00 of its last day), `days` working days longer."""
    return _until(calendar_rules.add_working_days(_within(ends_at), days, calendar), calendar)


def posting_deadline(published_at: datetime, calendar: Calendar) -> datetime:
    """The paper notice is on time if it is posted before the first working day after publication ends."""
    return calendar_rules.add_working_days(published_at, 1, calendar)


def from_posting(reported_at: datetime, days: int, calendar: Calendar) -> Lengthened:
    """The whole period once more, from the day the sheet was hung (that day not counted)."""
    return _until(calendar_rules.notice_period(reported_at, days, calendar).ends, calendar)


def no_sooner(gate: datetime, before: datetime | None) -> datetime:
    """A gate never comes forward, however many weekends a later edition has worked."""
    return max(gate, before or gate)


def _until(ends: datetime, calendar: Calendar) -> Lengthened:
    def noon(n: int) -> datetime:
        return calendar_rules.add_working_days(_within(ends), n, calendar) - timedelta(hours=12)

    unconfirmed = noon(calendar_rules.UNCONFIRMED_AFTER)
    provisional = calendar.provisional_between(_within(ends), unconfirmed)
    return Lengthened(ends, noon(calendar_rules.CONFIRMED_AFTER), unconfirmed, provisional)


def _within(ends: datetime) -> datetime:
    """The last instant before a half-open end."""
    return ends - timedelta.resolution


def _day(at: datetime, calendar: Calendar) -> date:
    return at.astimezone(calendar.zone).date()

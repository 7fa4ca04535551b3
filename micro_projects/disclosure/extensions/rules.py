"""Pure rules for when and by how much a notice period is extended. All thresholds are this project's defaults."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta

from micro_projects.community.places import calendar_rules
from micro_projects.community.places.calendar_rules import Calendar
from micro_projects.kernel.refusal import N_, Refusal

REASONS = ("outage", "unposted", "posted_late", "taken_down", "calendar", "corrected")

NOTICED_AFTER = timedelta(minutes=5)
"""The downtime that counts as an outage; long enough to ignore a restart."""
COUNTS_FROM = timedelta(hours=2)
"""The minimum overlap between an outage and a period that extends the period."""
COUNTS_ON_LAST_DAY = timedelta(minutes=15)
"""The lower threshold on a period's last day, because people object at the last minute."""

NOT_ALONE = Refusal(
    "outage_open",
    N_("公示期内系统曾无法访问，须先顺延公示期，暂不能进入下一步。"),
    N_("系统恢复后将自动顺延，并公布新的截止时间。"),
)
BY_POSTING = ("posted_late", "taken_down")
"""The reasons for which registering a posting can itself extend the period."""
DAYS_OWED = Refusal(
    "days_owed",
    N_("系统曾无法访问，期限须相应顺延，新期限确定后方可办理。"),
    N_("期限将自动顺延，请稍后再试。如问题持续，请联系社区工作者或管理员。"),
)
NOT_HUNG = Refusal(
    "not_hung",
    N_("该公示未张贴，公示期须重新计算，暂不能进入下一步。"),
    N_("系统会自动顺延并公布新的截止时间。"),
)
NOT_LONGER = Refusal("not_longer", N_("此操作不会延长公示期。"), N_("公示期只能延长，不能缩短。"))


@dataclass(frozen=True, slots=True)
class ExtendedPeriod:
    """An extended period's new end and release times."""

    ends: datetime
    gate_confirmed: datetime
    gate_unconfirmed: datetime
    provisional: bool


def taken(starts: datetime, ends: datetime, posted_at: datetime, ends_at: datetime) -> timedelta:
    """Return the overlap between an outage (`starts` to `ends`) and a period (`posted_at` to `ends_at`)."""
    return max(min(ends, ends_at) - max(starts, posted_at), timedelta(0))


def outage_qualifies(starts: datetime, ends: datetime, posted_at: datetime, ends_at: datetime) -> bool:
    """Return whether an outage (`starts` to `ends`) overlaps a period enough to extend it."""
    last_day = max(ends_at - timedelta(days=1), posted_at)
    return (
        taken(starts, ends, posted_at, ends_at) >= COUNTS_FROM
        or taken(starts, ends, last_day, ends_at) >= COUNTS_ON_LAST_DAY
    )


def lost_days(
    starts: datetime, ends: datetime, posted_at: datetime, ends_at: datetime, calendar: Calendar
) -> int:
    """Return how many of a period's working days an outage touched, with a minimum of 1."""
    first = _to_local_date(max(starts, posted_at), calendar)
    last = _to_local_date(min(ends, ends_at) - timedelta.resolution, calendar)
    touched = (first + timedelta(days=n) for n in range((last - first).days + 1))
    return max(sum(calendar.is_working_day(day) for day in touched), 1)


def after_outage(
    starts: datetime, ends: datetime, posted_at: datetime, ends_at: datetime, calendar: Calendar
) -> ExtendedPeriod:
    """Add the lost working days after service resumes; that day counts if it resumes by noon."""
    days = lost_days(starts, ends, posted_at, ends_at, calendar)
    return by_days(max(ends_at, ends - timedelta(hours=12)), days, calendar)


def days_off(posted_at: datetime, ends_at: datetime, counted_by: Calendar, calendar: Calendar) -> int:
    """Return how many of a period's working days in calendar `counted_by` are holidays in the newer `calendar`."""
    first = _to_local_date(posted_at, calendar)
    last = _to_local_date(_get_last_instant(ends_at), calendar)
    return sum(
        first < day <= last and counted_by.is_working_day(day) and not calendar.is_working_day(day)
        for day in {*counted_by.days, *calendar.days}
    )


def after_holidays(
    posted_at: datetime, ends_at: datetime, counted_by: Calendar, calendar: Calendar, now: datetime
) -> ExtendedPeriod:
    """Return the period extended by each working day that became a holiday. New working weekends offset nothing."""
    days = days_off(posted_at, ends_at, counted_by, calendar)
    announced_at = now.replace(microsecond=0)  # match the log's precision
    return by_days(max(ends_at, announced_at - timedelta(hours=12)), days, replace(calendar, replaced=None))


def by_days(ends_at: datetime, days: int, calendar: Calendar) -> ExtendedPeriod:
    """Return the period ending at `ends_at` (24:00 on its last day) extended by `days` working days."""
    return _build_period(
        calendar_rules.add_working_days(_get_last_instant(ends_at), days, calendar), calendar
    )


def posting_deadline(published_at: datetime, calendar: Calendar) -> datetime:
    """Return the deadline for posting the paper notice: the end of the first working day after publication."""
    return calendar_rules.add_working_days(published_at, 1, calendar)


def from_posting(reported_at: datetime, days: int, calendar: Calendar) -> ExtendedPeriod:
    """Return a full new period of `days` working days, starting the day after the notice was posted on a board."""
    return _build_period(calendar_rules.notice_period(reported_at, days, calendar).ends, calendar)


def no_sooner(gate: datetime, before: datetime | None) -> datetime:
    """Return the later of the new and previous release times, so that a release is never brought forward."""
    return max(gate, before or gate)


def _build_period(ends: datetime, calendar: Calendar) -> ExtendedPeriod:
    """Return a notice period that ends at `ends`.

    The period includes when its hold is released, with and without a letter box check.
    """

    def get_noon_after(days: int) -> datetime:
        """Return noon on the `days`th working day after the notice period's last day."""
        return calendar_rules.add_working_days(_get_last_instant(ends), days, calendar) - timedelta(hours=12)

    unconfirmed = get_noon_after(calendar_rules.UNCONFIRMED_AFTER)
    provisional = calendar.provisional_between(_get_last_instant(ends), unconfirmed)
    return ExtendedPeriod(ends, get_noon_after(calendar_rules.CONFIRMED_AFTER), unconfirmed, provisional)


def _get_last_instant(ends: datetime) -> datetime:
    """Return the last instant before an exclusive end time."""
    return ends - timedelta.resolution


def _to_local_date(at: datetime, calendar: Calendar) -> date:
    return at.astimezone(calendar.zone).date()

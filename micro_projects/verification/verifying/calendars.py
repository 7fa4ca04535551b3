"""Parse published working-day calendars and recompute notice periods with them."""

from __future__ import annotations

import re
from datetime import date, datetime
from typing import Any
from zoneinfo import ZoneInfo

from micro_projects.community.places.calendar_rules import Calendar, Period, notice_period
from micro_projects.disclosure.extensions.rules import (
    ExtendedPeriod,
    after_holidays,
    after_outage,
    by_days,
    from_posting,
    lost_days,
)
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, Stated
from micro_projects.verification.verifying.limits import MOST_DAYS

_ZONE = re.compile(r"[A-Z][A-Za-z_]{1,20}/[A-Z][A-Za-z_]{1,20}", re.ASCII)


class NoZone(LookupError):  # noqa: N818 - reads as what it says
    """The calendar's time zone is unknown on this host."""


def calendar_of(facts: dict[str, Any]) -> Calendar:
    zone = strict_json.text(facts, "zone")
    if not _ZONE.fullmatch(zone):
        raise strict_json.Malformed("zone")
    try:
        zone_info = ZoneInfo(zone)
    except KeyError, OSError, ValueError:
        raise NoZone(zone) from None
    table = strict_json.mapping(facts, "days")
    days = {_parse_date(iso_date): strict_json.flag(table, iso_date) for iso_date in table}
    years, provisional = (frozenset(_parse_years(facts, key)) for key in ("years", "provisional"))
    return Calendar(days, years, provisional, zone_info, strict_json.text(facts, "version"))


def parse_stated_period(entry: Entry) -> Stated | None:
    """Return the period stated in a notice entry, or None if it has none. Raises `Malformed` for invalid facts."""
    period = strict_json.mapping(entry.facts, "period")
    if period.get("days") is None:
        return None
    return Stated(
        entry.issued_at,
        strict_json.text(period, "calendar"),
        _parse_day_count(period),
        strict_json.instant(period, "ends_at"),
        _parse_optional_instant(period, "gate_confirmed_at"),
        _parse_optional_instant(period, "gate_unconfirmed_at"),
        strict_json.flag(period, "provisional") if "provisional" in period else None,
    )


def recompute_extension(
    entry: Entry, before: Stated, calendar: Calendar, counted_by: Calendar | None = None
) -> ExtendedPeriod:
    """Recompute the period that a `notice.extended` entry should produce from the period `before`.

    `counted_by` is the calendar that `before` used. Raises `Malformed` for an unknown reason or invalid facts.
    """
    facts = entry.facts
    reason = strict_json.text(facts, "extended_for")
    try:
        if reason in ("posted_late", "taken_down", "corrected"):
            since = _parse_optional_instant(strict_json.mapping(facts), "since")
            return from_posting(since or entry.issued_at, before.days, calendar)
        if reason == "unposted":
            return by_days(before.ends, before.days, calendar)
        if reason == "calendar":
            return after_holidays(
                before.posted, before.ends, counted_by or calendar, calendar, entry.issued_at
            )
        if reason != "outage":
            raise strict_json.Malformed("extended_for")
        outage = strict_json.mapping(facts, "outage")
        bounds = (
            strict_json.instant(outage, "starts_at"),
            strict_json.instant(outage, "ends_at"),
            before.posted,
            before.ends,
        )
        by_whole_days = by_days(before.ends, lost_days(*bounds, calendar), calendar)
        if strict_json.instant(facts, "ends_at") == by_whole_days.ends:
            return by_whole_days  # earlier releases added the days to the old end, however long the outage lasted
        return after_outage(*bounds, calendar)
    except OverflowError, ValueError:
        raise strict_json.Malformed("extended_for") from None


def recompute_period(posted: datetime, days: int, calendar: Calendar) -> Period:
    """Recompute a notice period of `days` working days. Raises `Malformed` if the dates are out of range."""
    try:
        return notice_period(posted, days, calendar)
    except OverflowError, ValueError:
        raise strict_json.Malformed("days") from None


def _parse_day_count(facts: dict[str, Any]) -> int:
    days = strict_json.number(facts, "days", 1)
    if days > MOST_DAYS:
        raise strict_json.Malformed("days")
    return days


def _parse_optional_instant(facts: dict[str, Any], key: str) -> datetime | None:
    return strict_json.instant(facts, key) if facts.get(key) is not None else None


def _parse_date(iso_date: str) -> date:
    try:
        return date.fromisoformat(iso_date)
    except ValueError:
        raise strict_json.Malformed("days") from None


def _parse_years(facts: dict[str, Any], key: str) -> list[int]:
    years = strict_json.get_list(facts, key)
    if not all(isinstance(year, int) and not isinstance(year, bool) for year in years):
        raise strict_json.Malformed(key)
    return years

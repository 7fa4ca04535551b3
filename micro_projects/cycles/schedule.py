"""Dates that a plan can meet: the council must adopt it, and the notice of its rules must take effect."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, datetime, timedelta

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import notice_period
from micro_projects.cycles import hookspecs, rules
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.kernel.clock import midnight
from micro_projects.web.formatting import ZONE

LEAD = timedelta(days=14)
"""A plan made less than this before the year's end is for the next year."""
USUAL_WINDOW = timedelta(days=29)
"""From the first to the last day for proposals."""
LATER_PHASES = {"deliberating_from": "D1", "voting_from": "D2", "executing_from": "D3"}
"""The planning form's dates after the cut-off, each with the notice that must take effect first."""
_DAY = timedelta(days=1)


def find_earliest_start(planned: Ruleset, in_force: Ruleset, now: datetime) -> date:
    """Return the first day on which residents could propose if the council were convened now."""
    return _find_effective_day(now + timedelta(days=in_force.convene_days), planned.notice_days["C1"])


def suggest_days(
    year: int, earliest: date, ruleset: Ruleset, window: timedelta = USUAL_WINDOW
) -> dict[str, date]:
    """Return a plan's earliest dates, by the planning form's field names. Proposing avoids holidays."""
    skip_holidays = place_queries.calendar().skip_holidays
    first = skip_holidays(max(date(year, 1, 1), earliest))
    cut_off = skip_holidays(first + window)
    return {"proposing_from": first, "proposing_to": cut_off, **find_later_days(cut_off, ruleset, {})}


def find_later_days(cut_off: date, ruleset: Ruleset, chosen: Mapping[str, date]) -> dict[str, date]:
    """Return the first day on which the notices allow each later phase, unless somebody has `chosen` its day."""
    days = {}
    day = cut_off + _DAY
    for name, notice in LATER_PHASES.items():
        if notice == "D3" and ruleset.resolve_by == "residents":
            day += timedelta(days=ruleset.round_days) + _DAY
        day = chosen.get(name) or _find_effective_day(midnight(day, ZONE), ruleset.notice_days[notice])
        days[name] = day
    return days


def _find_effective_day(posted_at: datetime, notice_days: int) -> date:
    period = notice_period(posted_at, notice_days, place_queries.calendar())
    return period.gate_confirmed.astimezone(ZONE).date()


def find_effective_time(cycle: Cycle, now: datetime) -> datetime:
    """Return the earliest time at which a batch that is opened now could take proposals."""
    if hookspecs.find_reusable_notice(cycle):
        return now
    return notice_period(now, cycle.pack.notice_days["C1"], place_queries.calendar()).gate_confirmed


def count_opening_delay(proposing: Phase, effective_at: datetime) -> int:
    """Return the days by which all phases move, if the notice of the rules would leave too little for proposals."""
    is_short = proposing.ends_at is not None and proposing.ends_at < effective_at + rules.LEAST_LEFT
    return rules.days_late(proposing.starts_at, effective_at, ZONE) if is_short else 0


def build_phases(days: dict[str, date]) -> dict[str, tuple[datetime, datetime | None]]:
    """Return each phase's (start, end) as local midnights. Only proposing has an end."""
    return {
        "proposing": (midnight(days["proposing_from"], ZONE), midnight(days["proposing_to"], ZONE, 1)),
        **{
            name: (midnight(days[f"{name}_from"], ZONE), None)
            for name in ("deliberating", "voting", "executing")
        },
    }

"""Builders that change the holiday calendar after deadlines were computed."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, datetime, timedelta

from micro_projects.community.places import actions, queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write


def enter(working: Mapping[date, bool]) -> None:
    """Publish a calendar edition that changes these days."""
    with begin_write() as now:
        days = {**queries.calendar().days, **working}
        lines = [actions.DayLine(on, worked, "", "a notice", False) for on, worked in days.items()]
        actions.import_calendar(CLOCK_ACTOR, lines, now)


def last_day_off(ends: datetime) -> None:
    """Make the last day before `ends` a holiday."""
    enter({ends.astimezone(ZONE).date() - timedelta(days=1): False})

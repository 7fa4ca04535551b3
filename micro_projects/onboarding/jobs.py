"""Scheduled work: add a year's holidays to the calendar once the installed `holidays` package has them."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from micro_projects.community.places import actions as place_actions
from micro_projects.community.places import calendar_source
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.onboarding import queries
from micro_projects.web.formatting import ZONE


def find_addable_years(now: datetime) -> Iterator[Due]:
    """Yield a scheduler work item for each year whose announced or statutory holidays are missing from the
    calendar and available in the `holidays` package.

    It is backdated so that notice periods are extended before any ends.
    """
    missing = queries.holidays_missing(now)
    for year in missing if missing and queries.is_founded() else ():
        if calendar_source.complete_year(year, place_queries.standing_calendar()):
            key = str(year) if calendar_source.is_announced(year) else f"{year}:statutory"
            yield Due(key, datetime(year - 1, 11, 1, tzinfo=ZONE))


def add_holidays(due: Due, now: datetime) -> None:
    """Add the due year's holidays and publish the new calendar version, as an administrator's import would."""
    days = calendar_source.complete_year(int(due.key.partition(":")[0]), place_queries.standing_calendar())
    require_due(days)
    lines = [
        place_actions.DayLine(day.on, day.working, day.name, day.source, day.provisional) for day in days
    ]
    place_actions.import_calendar(CLOCK_ACTOR, lines, now)


# The package changes only with a restart, so a constant `turns_on` (look once an hour) is enough.
JOBS = (Job("calendar.add_holidays", find_addable_years, add_holidays, turns_on=lambda now: None),)

"""The years whose holidays the tests know: the later ones are not announced, whatever release of the library is in."""

from __future__ import annotations

import chinese_calendar

LAST = 2026
"""Every test begins in this year."""


def forget_later_years() -> None:
    """A test that needs a later year's holidays enters them itself (`makers/holidays.py`)."""
    for days in (chinese_calendar.holidays, chinese_calendar.workdays, chinese_calendar.in_lieu_days):
        for day in [day for day in days if day.year > LAST]:
            del days[day]

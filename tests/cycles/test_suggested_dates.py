"""Suggested dates avoid holidays, but not ordinary weekends."""

from datetime import UTC, date, datetime

import pytest

from builders.page_navigation import Person
from micro_projects.community.places.queries import calendar
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.cycles.schedule import suggest_days

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_only_a_holiday_moves_a_day(founded, inside):
    skip_holidays = calendar().skip_holidays
    assert skip_holidays(date(2026, 10, 3)) == date(2026, 10, 8)  # a Saturday in the National Day holiday
    assert skip_holidays(date(2026, 3, 7)) == date(2026, 3, 7)  # an ordinary Saturday
    assert skip_holidays(date(2026, 9, 30)) == date(2026, 9, 30)


def test_a_plan_neither_starts_nor_closes_in_a_holiday(founded, inside):
    assert suggest_days(2026, date(2026, 2, 17), Ruleset())["proposing_from"] == date(2026, 2, 24)
    assert suggest_days(2026, date(2026, 9, 3), Ruleset())["proposing_to"] == date(2026, 10, 8)


def test_the_suggested_meeting_follows_the_holiday(app, clock, founded, inside):
    clock.forward(datetime(2026, 9, 29, 2, tzinfo=UTC) - clock.at)
    page = Person(app, "moderator").open("/c/FT-LH/sessions/new")
    assert 'value="2026-10-08T19:00"' in page.html

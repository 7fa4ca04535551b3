"""Next year's holidays are requested before any period could span the Spring Festival."""

from __future__ import annotations

from datetime import date, datetime

import pytest
from flask import Flask

from builders.visitors import Visits
from micro_projects.community.people import actions as people_actions
from micro_projects.community.places import actions, calendar_source
from micro_projects.community.places import queries as place_queries
from micro_projects.demo.founding import Founded
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import ManualClock
from micro_projects.onboarding import integrity
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD

pytestmark = pytest.mark.founded


@pytest.mark.parametrize(
    ("day", "missing"),
    [("2026-10-31", []), ("2026-11-01", [2027]), ("2027-02-03", [2027]), ("2027-11-01", [2027, 2028])],
)
def test_doctor_and_task_list_report_years_without_holidays(
    inside: Flask, founded: Founded, client: Client, clock: ManualClock, day: str, missing: list[int]
) -> None:
    clock.move_to(datetime.fromisoformat(f"{day}T09:00+08:00"))
    messages = [finding.what for finding in integrity.holidays()]
    assert len(messages) == len(missing)
    assert all(f"holidays of {year}" in message for year, message in zip(missing, messages, strict=True))
    client.post("/sign-in", data={"login": "admin", "password": PASSWORD})
    tasks_page = client.get("/desk").get_data(as_text=True)
    for year in (2027, 2028):
        assert (f"导入{year}年放假安排" in tasks_page) == (year in missing)
    if missing:
        form = client.get("/people/holidays").get_data(as_text=True)
        assert f'value="{missing[0]}"' in form


def test_doctor_reports_nothing_once_holidays_are_imported(
    inside: Flask, founded: Founded, clock: ManualClock
) -> None:
    clock.move_to(datetime.fromisoformat("2027-02-03T09:00+08:00"))
    with begin_write() as at:
        lines = [
            actions.DayLine(day.date, day.working, day.name, "a notice", False)
            for day in calendar_source.rows([2027])
        ]
        actions.import_calendar(CLOCK_ACTOR, lines, at)
    assert 2027 in place_queries.calendar().years
    assert not list(integrity.holidays())


def test_subdistrict_administrator_gets_no_holiday_import_task(
    inside: Flask, founded: Founded, clock: ManualClock
) -> None:
    clock.move_to(datetime.fromisoformat("2026-11-01T09:00+08:00"))
    with begin_write() as at:
        admin, person = founded.actor("admin", at), founded.actor("resident01", at).id
        people_actions.give_role(admin, place_queries.place("FT"), person, "admin", at.date(), None, at)
    assert "年放假安排" not in Visits(inside, clock).sees("resident01", "/desk")


def test_new_working_weekend_does_not_shorten_running_deadline(
    inside: Flask, founded: Founded, clock: ManualClock
) -> None:
    def format_deadline(since: str, days: int) -> str:
        return last_minute(
            place_queries.due_after(datetime.fromisoformat(f"{since}T09:00+08:00"), days), lang="zh"
        )

    clock.move_to(datetime.fromisoformat("2027-01-26T08:00+08:00"))
    other = {date(2027, 1, 31): True, date(2027, 2, 5): False, date(2027, 2, 8): False}
    with begin_write() as at:
        lines = [actions.DayLine(day, working, "春节", "a notice", False) for day, working in other.items()]
        actions.import_calendar(CLOCK_ACTOR, lines, at)
    assert format_deadline("2027-01-25", 5) == "2027年2月1日 周一 24:00"
    assert format_deadline("2027-01-25", 10) == "2027年2月10日 周三 24:00"
    assert format_deadline("2027-01-26", 4) == "2027年1月31日 周日 24:00"

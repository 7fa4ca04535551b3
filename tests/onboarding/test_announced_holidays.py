"""Announced holidays reach the calendar: at founding, after an upgrade, and from the notice's text."""

from __future__ import annotations

from datetime import date, datetime

import pytest
from sqlalchemy import select

from micro_projects.community.places import actions, calendar_file, calendar_source, commands
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_file import CurrentCalendar, Day
from micro_projects.community.places.calendar_rules import notice_period
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.onboarding import integrity
from micro_projects.server.scheduler import tick
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support import known_holidays
from support.setup_workbooks import NOTICE

pytestmark = pytest.mark.integration

UPGRADED = datetime(2026, 12, 31, 9, tzinfo=ZONE)


@pytest.fixture
def upgrade(inside, founded, clock, monkeypatch):
    """Call it to install a release that knows 2027 in a district that was founded without."""

    def run():
        clock.move_to(UPGRADED)
        known_holidays.learn_later_years(monkeypatch)
        tick(inside)
        db.session.rollback()  # to see what the scheduler wrote

    return run


def import_days(*days):
    changes = calendar_file.merge_days(days, place_queries.standing_calendar())
    with begin_write() as now:
        lines = [actions.DayLine(d.on, d.working, d.name, d.source, d.provisional) for d in changes.days]
        actions.import_calendar(CLOCK_ACTOR, lines, now)


def test_calendar_source_includes_announced_2027_working_weekends(monkeypatch):
    known_holidays.learn_later_years(monkeypatch)
    rows = list(calendar_source.rows([2027]))
    assert not any(row.provisional for row in rows)
    assert {f"{row.date:%m-%d}": row.name for row in rows if row.working and row.date.weekday() >= 5} == {
        "01-31": "春节调休上班",
        "02-14": "春节调休上班",
        "05-08": "劳动节调休上班",
        "09-26": "国庆节调休上班",
        "10-09": "国庆节调休上班",
    }
    assert [row.date.day for row in rows if row.name == "春节"] == [5, 6, 7, 8, 9, 10, 11, 12]


@pytest.mark.founded
def test_upgrade_adds_and_discloses_2027_holidays_once(upgrade, inside, clock):
    def last_day():
        return notice_period(datetime(2027, 2, 3, 9, tzinfo=ZONE), 5, place_queries.calendar()).last_day

    before = place_queries.standing_calendar()
    assert last_day() == date(2027, 2, 12)
    upgrade()
    assert last_day() == date(2027, 2, 17)
    assert not list(integrity.holidays())
    assert before.years[2026] == place_queries.standing_calendar().years[2026]
    assert {on for on in before.days if on.year < 2027} == {
        on for on in place_queries.calendar().days if on.year < 2027
    }
    disclosed = db.session.scalars(
        select(LogEntry.issued_at).where(LogEntry.kind == "calendar.version")
    ).all()
    assert (len(disclosed), max(disclosed)) == (2, UPGRADED)
    clock.move_to(UPGRADED.replace(hour=12))
    tick(inside)
    db.session.rollback()
    assert place_queries.calendar().version == "2"


@pytest.mark.founded
def test_upgrade_keeps_calendar_days_entered_by_staff(upgrade):
    import_days(
        Day(date(2027, 3, 8), False, "区庆", "区政府通知", False),
        Day(date(2027, 10, 1), True, "", "区政府通知", False),
    )
    upgrade()
    standing, calendar = place_queries.standing_calendar(), place_queries.calendar()
    assert standing.days[date(2027, 3, 8)].name == "区庆"
    assert calendar.is_working_day(date(2027, 10, 1))
    assert not calendar.is_working_day(date(2027, 2, 11))
    assert standing.years[2027] == (f"{calendar_source.ANNOUNCED}；区政府通知", False)


@pytest.mark.founded
@pytest.mark.parametrize("provisional", [False, True])
def test_upgrade_does_not_change_year_fully_entered_by_staff(upgrade, provisional):
    import_days(*(Day(date(2027, 7, day), False, "假", "区政府通知", provisional) for day in range(1, 20)))
    before = place_queries.standing_calendar()
    upgrade()
    assert place_queries.standing_calendar() == before


@pytest.mark.founded
def test_a_year_stored_with_fixed_holidays_only_gains_the_statutory_ones_and_then_the_notice(
    inside, clock, upgrade
):
    source = "尚未公布：周一至周五，法定固定日期放假"
    with begin_write() as now:
        actions.import_calendar(
            CLOCK_ACTOR, [actions.DayLine(date(2027, 1, 1), False, "元旦", source, True)], now
        )
    import_days(Day(date(2027, 3, 8), False, "区庆", "区政府通知", False))
    version = place_queries.calendar().version
    clock.move_to(UPGRADED.replace(day=1))
    tick(inside)
    db.session.rollback()
    calendar = place_queries.calendar()
    assert [day for day in range(8, 13) if not calendar.is_working_day(date(2027, 2, day))] == [8]
    assert 2027 in calendar.provisional
    assert place_queries.edition(version).is_working_day(date(2027, 2, 8))
    upgrade()
    assert not place_queries.calendar().is_working_day(date(2027, 2, 12))
    assert not place_queries.calendar().is_working_day(date(2027, 3, 8))


def test_completing_year_includes_moved_days_of_previous_december():
    days = calendar_source.complete_year(2019, CurrentCalendar({}, {2018: ("通知", False)}))
    by_date = {day.on: day for day in days}
    assert len([day for day in days if day.on.year == 2019]) == 365
    assert (by_date[date(2018, 12, 29)].working, by_date[date(2018, 12, 31)].working) == (True, False)
    assert not any(day.provisional for day in days)


@pytest.fixture
def import_text(inside, founded, tmp_path):
    def run(text, *flags, encoding="utf-8"):
        file = tmp_path / "notice.txt"
        file.write_text(text, encoding=encoding)
        db.session.rollback()
        return inside.test_cli_runner().invoke(commands.import_calendar, [str(file), *flags])

    return run


@pytest.mark.founded
@pytest.mark.parametrize("encoding", ["utf-8", "gb18030"])
def test_calendar_import_command_accepts_holiday_notice_text(import_text, encoding):
    import_days(Day(date(2026, 2, 28), False, "", "误填", False))
    result = import_text(NOTICE, encoding=encoding)
    assert result.exit_code == 0, result.output
    assert "变更 1 天" in result.output
    assert place_queries.standing_calendar().days[date(2026, 2, 28)].name == "春节调休上班"


@pytest.mark.founded
def test_truncated_holiday_notice_or_missing_or_wrong_year_is_refused(import_text):
    items = NOTICE.partition("\n")[2]
    for text, flags, code in (
        (items, (), "notice_without_year"),
        (items, ("--year", "2027"), "other_year"),
        (NOTICE[: NOTICE.index("四、")], (), "no_holidays"),
    ):
        assert import_text(text, *flags).exception.refusal.code == code
    assert import_text(items, "--year", "2026", "--check").exit_code == 0
    assert place_queries.calendar().version == "1"

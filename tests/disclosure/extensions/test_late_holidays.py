"""Holidays added during a notice period do not reduce its working days."""

from __future__ import annotations

from datetime import date

import pytest
from verification.verifying.conftest import run_verifier

from builders import holidays
from builders.visitors import Visits
from micro_projects.disclosure import integrity
from micro_projects.disclosure.extensions import queries
from micro_projects.disclosure.notices import actions
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections.actions import ObjectionInput
from micro_projects.extensions import db
from micro_projects.verification.evidence import bundle
from micro_projects.web.formatting import ZONE
from support.one_migration import downgrade_alone

pytestmark = [pytest.mark.founded, pytest.mark.integration]

FESTIVAL = {date(2027, 2, day): False for day in range(5, 13)}


@pytest.fixture(autouse=True)
def calendar_without_festival(story):
    holidays.enter({day: day.weekday() < 5 for day in FESTIVAL})


@pytest.fixture
def d1(story):
    """Posted on Wednesday 3 February 2027, by a calendar without the Spring Festival: until Wednesday the tenth."""
    story.at("2027-02-03T09:00+08:00")
    story.things = story.subjects(1)
    story.code = story.post("D1", story.things)
    return story


def times(story) -> list[str]:
    story.tick()
    db.session.rollback()
    notice = story.notice(story.code)
    every = (notice.ends_at, notice.gate_confirmed_at, notice.gate_unconfirmed_at)
    return [at.astimezone(ZONE).strftime("%m-%d %H") for at in every]


def findings(tmp_path) -> list:
    (tmp_path / "year.zip").write_bytes(b"".join(bundle.make("FT-LH/2026")))
    return [*run_verifier(tmp_path / "year.zip")[1]["findings"], *integrity.check_notice_holds()]


@pytest.mark.each_database
def test_each_added_holiday_extends_period(d1, heard, tmp_path):
    assert times(d1)[0] == "02-11 00"
    holidays.enter(FESTIVAL)
    assert times(d1) == ["02-19 00", "02-19 12", "02-23 12"]
    holidays.enter({date(2027, 2, 15): False})
    assert times(d1)[0] == "02-20 00"
    assert len(queries.of_notice(d1.notice(d1.code).id)) == 2
    visits = Visits(d1.app, d1.clock)
    assert visits.sees("", f"/notices/{d1.code}").count("公示期内有工作日改为放假") == 2
    d1.at("2027-02-19T23:00+08:00")
    d1.tick()
    d1.do(
        objection_actions.file_objection, "resident01", d1.notice(d1.code), ObjectionInput(None, "还来得及")
    )
    assert heard.opened == []
    assert findings(tmp_path) == []


def test_added_working_weekend_does_not_shorten_period(d1, tmp_path):
    before = times(d1)
    holidays.enter({date(2027, 2, day): True for day in (7, 13, 14)})
    assert times(d1) == before
    holidays.enter({date(2027, 2, 5): False})
    assert times(d1) == ["02-12 00", "02-12 12", before[2]]
    assert findings(tmp_path) == []


def test_holiday_entered_after_period_end_extends_it_before_release(d1, heard, tmp_path):
    d1.at("2027-02-11T09:00+08:00")
    d1.do(actions.confirm_letter_box, "worker1", d1.notice(d1.code))
    d1.at("2027-02-15T11:00+08:00")
    holidays.enter({date(2027, 2, 5): False})
    assert times(d1)[0] == "02-16 00"
    assert heard.opened == []
    assert findings(tmp_path) == []


def test_holiday_entered_just_after_noon_gives_extension_verifier_accepts(d1, tmp_path):
    d1.at("2027-02-12T12:00:00.500000+08:00")
    holidays.enter({date(2027, 2, 5): False})
    assert times(d1)[0] == "02-13 00"
    assert findings(tmp_path) == []


def test_added_holiday_does_not_affect_released_subjects(d1, heard):
    d1.at("2027-02-16T09:00+08:00")
    before = times(d1)
    holidays.enter(FESTIVAL)
    assert (times(d1), len(heard.opened)) == (before, 1)


@pytest.mark.not_posted
def test_repeat_period_skips_added_holidays(story, tmp_path):
    story.at("2027-01-27T09:00+08:00")
    story.code = story.post("D1", story.subjects(1))
    holidays.enter(FESTIVAL)
    story.at("2027-02-04T00:00+08:00")
    assert times(story)[0] == "02-19 00"
    assert findings(tmp_path) == []


@pytest.mark.each_database
def test_downgrade_is_refused_after_holiday_extension(d1):
    holidays.enter(FESTIVAL)
    before = times(d1)
    with pytest.raises(ValueError, match="longer for holidays"):
        downgrade_alone("0047")
    assert times(d1) == before

"""A calendar brought as a table: what would change is shown, and one press changes just that."""

from __future__ import annotations

from datetime import date
from io import BytesIO
from typing import Any

import pytest
from flask import Flask

from micro_projects.community.places import queries as places
from micro_projects.community.places.actions import import_calendar
from micro_projects.community.places.models import CalendarVersion
from micro_projects.demo.founding import Founded
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.first_day import NOTICE
from support.founded import PASSWORD

pytestmark = pytest.mark.founded


@pytest.fixture
def admin(client: Client, founded: Founded) -> Client:
    client.post("/sign-in", data={"login": "admin", "password": PASSWORD})
    return client


def bring(client: Client, lines: str, **more: str) -> Any:
    data = {"file": (BytesIO(lines.encode()), "日历.csv"), **more}
    return client.post("/people/holidays/table", data=data, content_type="multipart/form-data")


def special() -> dict[date, bool]:
    db.session.rollback()
    return {day.on: day.working for day in places.calendar_days()}


def test_one_changed_day_changes_one_day(inside: Flask, admin: Client) -> None:
    before, version = special(), places.calendar().version
    admin.confirms = False
    page = bring(admin, "日期,上班,名称,来源\n2026年10月8日,放假,台风,市政府通知\n")
    assert "2026年10月8日" in page.text
    assert "不在文件里，不会改动" in page.text
    assert special() == before
    admin.confirms = True
    done = bring(admin, "日期,上班,名称,来源\n2026年10月8日,放假,台风,市政府通知\n")
    assert done.headers["Location"] == "/desk"
    assert special() == before | {date(2026, 10, 8): False}
    assert places.calendar().version != version


@pytest.mark.each_database
def test_a_table_that_was_only_shown_counts_for_no_limit(inside: Flask, admin: Client) -> None:
    admin.confirms = False
    bring(admin, "日期,上班,名称,来源\n2026年11月9日,放假,台风,市政府通知\n")
    admin.confirms = True
    assert bring(admin, "日期,上班,名称,来源\n2026年11月10日,放假,台风,市政府通知\n").status_code == 303
    assert special() == places.calendar().days
    assert places.calendar().is_working_day(date(2026, 11, 9))


@pytest.mark.postgres
def test_the_release_before_can_still_add_an_edition(inside: Flask, founded: Founded) -> None:
    with begin_write() as now:
        before = import_calendar(CLOCK_ACTOR, [], now).id
        legacy_version = CalendarVersion(made_at=now, zone="Asia/Shanghai")  # numbered by the database
        db.session.add(legacy_version)
        db.session.flush()
        assert legacy_version.id > before


def test_a_whole_year_takes_the_other_days_away(inside: Flask, admin: Client) -> None:
    before = special()
    bring(admin, "日期,上班,名称,来源\n2026-10-08,放假,台风,市政府通知\n", whole="1")
    after = special()
    assert {on for on in after if on.year == 2026} == {date(2026, 10, 8)}
    assert {on for on in after if on.year != 2026} == {on for on in before if on.year != 2026}


def test_the_sample_is_the_calendar_and_changes_nothing(inside: Flask, admin: Client) -> None:
    before, admin.confirms = special(), False
    sample = admin.get("/people/holidays/calendar.csv").get_data(as_text=True)
    assert "2026-02-17,放假,春节" in sample
    assert "每一天都和现在的日历一样" in bring(admin, sample).text
    admin.confirms = True
    bring(admin, sample)
    assert special() == before


def test_faults_and_unknown_columns_are_said(inside: Flask, admin: Client) -> None:
    before, admin.confirms = special(), False
    wrong = bring(admin, "日期,上班,来源\n2026-10-08,也许,通知\n2026-10-08,放假,通知\n")
    assert wrong.status_code == 422
    assert "第 2 行" in wrong.text
    preview = bring(admin, "哪一天,上班,来源\n2026-10-08,放假,通知\n")
    assert "把“哪一天”读作“日期”" in preview.text
    assert "这些列是什么" in preview.text
    token = preview.text.partition('name="token" value="')[2].partition('"')[0]
    mapping = {"token": token, "heading": "哪一天", "column": "date"}
    assert "2026年10月8日" in admin.post("/people/holidays/table", data=mapping).text
    admin.confirms = True
    assert admin.post("/people/holidays/table", data=mapping).headers["Location"] == "/desk"
    assert special() == before | {date(2026, 10, 8): False}


def test_columns_can_be_told_anew_and_whole_years_stay_whole(inside: Flask, admin: Client) -> None:
    admin.confirms = False

    def extract_mapping_form(page: Any) -> str:
        return page.text.partition("在这里调整读法")[2].partition("</form>")[0]

    first = extract_mapping_form(bring(admin, "哪一天,上班,来源\n2026-10-08,放假,通知\n", whole="y"))
    token = first.partition('name="token" value="')[2].partition('"')[0]
    mapping = {"token": token, "heading": "哪一天", "column": "date", "whole": "1"}
    again = extract_mapping_form(admin.post("/people/holidays/table", data=mapping))
    assert 'name="whole"' in first
    assert 'name="whole"' in again
    assert token in again


def test_rows_copied_out_of_a_spreadsheet(inside: Flask, admin: Client) -> None:
    before = special()
    rows = "日期\t上班\t来源\n2026/10/8\t放假\t通知\n"
    assert admin.post("/people/holidays/table", data={"pasted": rows}).headers["Location"] == "/desk"
    assert special() == before | {date(2026, 10, 8): False}
    assert admin.post("/people/holidays/table", data={"pasted": ""}).status_code == 422


def test_a_few_days_do_not_announce_a_year_that_the_calendar_lacks(inside: Flask, admin: Client) -> None:
    bring(admin, "日期,上班,名称,来源\n2031-01-01,放假,元旦,放假办法\n")
    assert special()[date(2031, 1, 1)] is False
    assert places.calendar().is_provisional(date(2031, 2, 1))


def test_a_notice_changes_the_days_of_the_december_before_and_no_others(inside: Flask, admin: Client) -> None:
    before = special()
    new_year = "一、元旦：2025年12月31日（周三）至2026年1月3日（周六）放假调休，共4天。2025年12月27日（周六）、28日（周日）上班。"
    text = NOTICE.replace("一、元旦：1月1日（周四）至3日（周六）放假调休，共3天。", new_year)
    assert admin.post("/people/holidays", data={"year": 2026, "text": text}).status_code == 303
    december = {date(2025, 12, 27): True, date(2025, 12, 28): True, date(2025, 12, 31): False}
    assert special() == before | december
    assert not places.calendar().is_provisional(date(2025, 12, 31))


def test_the_form_offers_no_year_that_is_over(inside: Flask, admin: Client) -> None:
    bring(admin, "日期,上班,名称,来源\n2024-12-31,放假,元旦,放假办法\n")
    assert places.calendar().is_provisional(date(2024, 12, 31))
    assert 'value="2027"' in admin.get("/people/holidays").text

"""The top of a project's page: where it stands, and what a resident can do."""

from __future__ import annotations

import re

import pytest
from lxml import html

from builders.projects import settled
from builders.visitors import Visits
from micro_projects.execution.on_screen.procurement.award_actions import award
from micro_projects.execution.project.machine import STATES
from micro_projects.execution.project.news import omit_name
from micro_projects.execution.project.queries import contractor_of
from micro_projects.execution.project.summary import build_stage_line
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
VOLUNTEER, RATE, REPORT = "报名做监督员", "评价这个项目", "反映问题"
SHARE = "转发给邻居"


def read_texts(works, xpath, who=""):
    page = Visits(works.app, works.clock).opens(who, f"/projects/{works.code}")
    return [element.text_content().strip() for element in html.fromstring(page.html).xpath(xpath)]


def list_buttons(works, who=""):
    return read_texts(works, "//*[@data-main-action]//a", who)


def read_headline(works):
    return read_texts(works, "//*[@data-outcome]")[0]


def test_volunteering_is_offered_while_the_reader_can_apply(works):
    works.overseen = False
    works.born()
    assert list_buttons(works) == list_buttons(works, "resident05") == [VOLUNTEER, REPORT]
    assert list_buttons(works, "resident01") == [REPORT]  # the author
    assert list_buttons(works, "officer") == ["邀请报价", "发布进展", REPORT]
    Visits(works.app, works.clock).sends("resident05", f"/projects/{works.code}/supervise", declared="y")
    assert list_buttons(works, "resident05") == [REPORT]
    works.seat("resident05")
    assert list_buttons(works) == list_buttons(works, "resident06") == [REPORT]


def test_home_page_names_the_project_on_notice(works):
    works.born(title="楼道扶手").registered().procuring().quoted()
    with begin_write() as now:
        award(
            works.as_("officer"),
            works.project,
            contractor_of(works.as_("contractor1").id).id,
            "报价合理",
            now,
        )
    home = html.fromstring(Visits(works.app, works.clock).opens("resident05", "/").html)
    (notice,) = home.xpath(f"//*[@class='brief-notice'][a/@href='/notices/{works.code}-E1']")
    assert re.fullmatch("楼道扶手.*还有.天.*中选公示", notice.text_content().strip())


def test_rating_is_offered_until_the_reader_has_answered(inside, clock, founded):
    works = settled(inside, clock, founded)
    assert list_buttons(works) == [REPORT, SHARE]
    works.evaluating()
    assert list_buttons(works) == list_buttons(works, "resident05") == [RATE, REPORT, SHARE]
    Visits(inside, clock).sends(
        "resident05", f"/projects/{works.code}/evaluate", solved="yes", satisfaction="5"
    )
    assert list_buttons(works, "resident05") == [REPORT, SHARE]


def test_a_service_is_described_without_the_words_of_a_building_site(works):
    assert read_headline(works.born(kind="service")) == "已立项，正在筹备"
    works.registered().procuring().quoted().awarded().contracted().executing()
    assert read_headline(works).startswith("已开始实施，计划")
    visits = Visits(works.app, works.clock)
    for tail in ("", "/plan", "/account", "/procurement", "/supervise"):
        assert re.findall("[开完施]工|工期|进场", visits.sees("", f"/projects/{works.code}{tail}")) == [], (
            tail
        )
    assert read_headline(works.verified(1)).startswith("已开展30%，计划服务至")


def test_every_open_state_has_one_current_stage(inside):
    without_stage = {
        state for state in STATES if "now" not in dict(build_stage_line(state, "goods")).values()
    }
    assert without_stage == {"closed", "closed_with_reservations", "terminated"}


def test_the_tracker_has_the_stages_reached_and_the_signed_entries_are_folded(inside, clock, founded):
    works = settled(inside, clock, founded).evaluating().answered(yes=2, no=18, mark=2)
    works.pass_days(20)
    stops = read_texts(works, "//*[@id='work']//li[contains(@class, 'is-past')]/*[@class='stop-name']")
    names = [stop.removesuffix("（已完成）") for stop in stops]
    assert names[:2] + names[-3:] == ["立项", "签订合同", "验收", "决算", "评价"]
    assert "第1次居民评价" in read_texts(works, "//details//*[@id='news']")[0]
    assert "认为问题已解决的居民未达到规定比例" in read_texts(works, "//*[@class='outcome']")[0]


def test_closing_with_too_few_ratings_names_that_concern(inside, clock, founded):
    works = settled(inside, clock, founded).evaluating().answered(yes=2, no=0, mark=5)
    works.pass_days(20)
    assert "参与评价的居民太少" in read_texts(works, "//*[@class='outcome']")[0]


def test_news_reads_well_without_the_name_of_the_project():
    for published, shown in (
        ("Work on project A-1 “灯” has begun.", "Work on the project has begun."),
        ("Project A-1 “灯” has begun.", "The project has begun."),
        ("Project A-1 “灯”: the work is paused.", "The work is paused."),
        ("项目A-1“灯”已开工。", "项目已开工。"),
    ):
        assert omit_name(published, "A-1", "灯") == shown


def test_large_print_home_lists_notices_and_projects(works):
    works.born()
    visits = Visits(works.app, works.clock)
    visits.sends("resident05", "/preferences", size="large")
    home = html.fromstring(visits.browser("resident05").get("/").text)
    assert {f"/projects/{works.code}", "/c/FT-LH/notices"} <= set(home.xpath("//main//a/@href"))

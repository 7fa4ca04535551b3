"""The task list shows a record's steps to those who can take them, and a stuck one to those who can remedy it."""

from dataclasses import replace
from datetime import timedelta

import pytest

from builders.visitors import Visits
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord, Remedy
from support.hook_registration import register_for_test
from support.task_lists import find_task_lines

pytestmark = pytest.mark.founded


@pytest.fixture
def finance(inside, founded, clock, monkeypatch):
    """Return the finance user, who has a late step, a blocked one and the remedy of a stuck one."""
    actor = people_queries.actor(people_queries.account("finance").person_id, clock.now())
    record = OpenRecord(
        "project", "P-1", "修台阶", "实施中", place_queries.place("FT-LH").id, Link("front.home")
    )
    roles, people = frozenset({"finance"}), frozenset({actor.id})
    late = NextStep(
        "pay", record, "拨付", Link("front.search"), {}, roles, people, clock.now() - timedelta(days=1)
    )
    remedy = Remedy("另请一人", Link("front.help_page"), roles, people)
    steps = [
        late,
        replace(late, name="blocked", blocked=("最后一步",)),
        replace(late, name="stuck", people=frozenset(), remedy=remedy),
        replace(late, name="theirs", people=frozenset({0}), remedy=remedy),
    ]
    register_for_test(monkeypatch, next_step_hookspecs.list_next_steps.bind("test", lambda scope: steps))
    return actor


def test_only_a_step_that_can_be_taken_is_late_and_leads_to_its_form(finance, clock):
    lines = find_task_lines(finance, clock.now(), "修台阶")
    assert [(line["step"], line["url"], line["late"], line["waits"]) for line in lines] == [
        ("stuck", "/help", False, False),
        ("pay", "/search", True, False),
        ("blocked", "/", False, True),
    ]


def test_task_names_its_purpose_title_and_community(inside, finance, clock):
    page = Visits(inside, clock).sees("finance", "/desk")
    assert "拨付 · 修台阶" in page
    assert f"拨付 {place_queries.place('FT-LH').name} 修台阶" in page
    assert "P-1" not in page
    assert "“拨付”应由财务办理，但目前无人可办理。" in page


def test_coming_meeting_is_one_row_that_opens_its_form(inside, finance, clock, monkeypatch):
    place = place_queries.place("FT-LH")
    record = OpenRecord(
        "session",
        "S1",
        "会议",
        "",
        place.id,
        Link("front.home"),
        concerns=("FT-LH-2026-001", "FT-LH-2026B2-001", "FT-LH-2026-R1", "FT-LH-2027"),
    )
    thursday = clock.now() + timedelta(days=3)
    step = NextStep(
        "session.hold",
        record,
        "开会",
        Link("front.search"),
        roles=frozenset({"finance"}),
        people=frozenset({finance.id}),
        due=thursday,
        not_before=thursday,
        begins=True,
    )
    register_for_test(monkeypatch, next_step_hookspecs.list_next_steps.bind("meeting", lambda scope: [step]))
    for path in ("/desk", "/board/FT-LH?part=mine"):
        page = Visits(inside, clock).opens("finance", path).html
        assert page.count('<a href="/search">主持星期四的会议（2件提案）</a>') == 1

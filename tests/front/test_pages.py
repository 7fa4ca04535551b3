"""Home, community, cycle: the first question answered, for a visitor and for those who act."""

from __future__ import annotations

import re

import pytest

from makers.objecting import Objecting
from micro_projects.community.journal import actions as journal
from micro_projects.cycles.rules import MACHINE as CYCLE
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write
from support import voids
from support.founded import PASSWORD
from support.voting import Story

pytestmark = pytest.mark.founded


def sign_in(client, login):
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""}).status_code == 303


def text_of(answer):
    return answer.get_data(as_text=True)


def test_home_says_that_nothing_began_and_names_the_communities(client, founded):
    page = text_of(client.get("/"))
    assert "目前还没有社区启动新年度" in page
    assert "莲花社区" in page
    assert "香梅社区" in page


def test_a_community_without_a_cycle_offers_planning_to_those_who_may(client, founded):
    assert "开始筹备" not in text_of(client.get("/c/FT-LH"))
    sign_in(client, "worker1")
    page = text_of(client.get("/c/FT-LH"))
    assert "/c/FT-LH/cycles/new" in page
    assert "0000-1234567" in page
    assert "300 位居民" in page


def test_there_is_no_such_community(client, founded):
    for path in ("/c/NOWHERE", "/c/FT", "/c/FT-LH/2031"):
        answer = client.get(path)
        assert answer.status_code == 404


def test_a_cycle_goes_on_to_its_projects_when_a_void_puts_nothing_back(inside, clock, founded):
    story = Story(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    notice, visits = voids.adopted(story, [story.codes] * 20), Objecting(story)
    story.to(notice.gate_unconfirmed_at)
    voids.approve(story, story.codes[0])
    visits.decides(visits.takes_up(visits.letter(notice, "procedure")), "procedure")
    story.pass_days(1)
    assert story.round.state == "void"
    assert "正在审定和实施" in visits.sees("", "/c/FT-LH/2026")


def stations_done(page):
    return re.findall(r'<span class="hidden">(\w+)（已完成）', page)


def test_a_year_without_a_proposal_has_resolved_and_built_nothing(inside, clock, founded, client):
    story = Story(inside, clock, founded)
    story.open_cycle()
    story.pass_days(30)
    assert story.cycle.state == "ended"
    for path in ("/", "/c/FT-LH", "/c/FT-LH/2026"):
        page = client.get(path).text
        assert stations_done(page) == ["提议", "提议公开"]
        assert "没有立项" in page


def test_a_year_that_built_something_went_through_every_station(inside, clock, founded, client):
    story = Story(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    story.to(voids.adopted(story, [story.codes] * 20).gate_unconfirmed_at)
    voids.approve(story, story.codes[0])
    with begin_write() as now:
        journal.apply_transition(story.cycle, CYCLE, "end", by=CLOCK_ACTOR, at=now)
    page = client.get("/c/FT-LH/2026").text
    assert len(stations_done(page)) == 7
    assert "提案和项目都办完了" in page

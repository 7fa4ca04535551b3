"""The home, community and cycle pages, for visitors and participants."""

from __future__ import annotations

import pytest

from builders.objections import Objecting
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.cycles.rules import MACHINE as CYCLE
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write
from support import voids
from support.drawings import read_cycle
from support.founded import PASSWORD
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.fast]


def sign_in(client, login):
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""}).status_code == 303


def text_of(answer):
    return answer.get_data(as_text=True)


def test_home_page_without_cycles_shows_empty_state_and_communities(client, founded):
    page = text_of(client.get("/"))
    assert "目前尚无社区启动新年度" in page
    assert "莲花社区" in page
    assert "香梅社区" in page


def test_community_page_without_cycle_offers_planning_only_to_staff(client, founded):
    assert "开始筹备" not in text_of(client.get("/c/FT-LH"))
    sign_in(client, "worker1")
    page = text_of(client.get("/c/FT-LH"))
    assert "/c/FT-LH/cycles/new" in page
    assert "0000-1234567" in page
    assert "300 位居民" in page


def test_unknown_community_or_cycle_returns_404(client, founded):
    for path in ("/c/NOWHERE", "/c/FT", "/c/FT-LH/2031"):
        answer = client.get(path)
        assert answer.status_code == 404


def test_cycle_page_shows_execution_when_voided_round_reopens_no_proposal(inside, clock, founded):
    story = VotingScenario(inside, clock, founded)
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


@pytest.mark.integration
def test_cycle_ended_without_proposals_shows_only_proposal_stages_done(inside, clock, founded, client):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    story.pass_days(30)
    assert story.cycle.state == "ended"
    for path in ("/", "/c/FT-LH", "/c/FT-LH/2026"):
        page = client.get(path).text
        assert read_cycle(page).split() == ["past"] * 2 + ["skipped"] * 5
        assert "无项目立项" in page


def test_cycle_ended_with_approved_project_shows_all_stages_done(inside, clock, founded, client):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    story.to(voids.adopted(story, [story.codes] * 20).gate_unconfirmed_at)
    voids.approve(story, story.codes[0])
    with begin_write() as now:
        audit_trail.apply_transition(story.cycle, CYCLE, "end", by=CLOCK_ACTOR, at=now)
    page = client.get("/c/FT-LH/2026").text
    assert read_cycle(page).split() == ["past"] * 7
    assert "提案和项目已全部办结" in page

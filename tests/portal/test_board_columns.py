"""The board by step says only what is true of each proposal and project."""

from datetime import timedelta

import pytest
from lxml import html
from neighbourhood.problem_reports.test_urgent import Neighbourhood, order_urgent_project

from builders.corrections import CorrectionForms
from builders.objections import Objecting, latest_notice
from builders.projects import Works
from builders.proposals import OTHER
from builders.simplified import TEA, Batch
from builders.visitors import Visits
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.execution.on_screen.contracts import pause_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.transactions import begin_write
from support import voids
from support.voting import VotingScenario

pytestmark = pytest.mark.founded


def read_columns(story, login="moderator"):
    """Return the text of the four columns, and the disclosures in each as (state, link)."""
    page = html.fromstring(Visits(story.app, story.clock).opens(login, "/board/FT-LH").html)
    lanes = page.find_class("lane")
    sheets = [
        [
            (sheet.get("class").split()[1], *sheet.xpath(".//a/@href"))
            for sheet in lane.find_class("cycle-open")
        ]
        for lane in lanes
    ]
    return [lane.text_content() for lane in lanes], sheets


def test_new_council_sees_its_first_tasks_and_no_disclosure(inside, clock, founded):
    assert read_columns(Batch(inside, clock, founded))[1] == [[], [], [], []]
    assert 'href="/c/FT-LH/cycles/new"' in Visits(inside, clock).opens("moderator", "/board/FT-LH").html
    assert 'data-step="cycle.plan"' in Visits(inside, clock).opens("moderator", "/board/FT-LH").html


@pytest.mark.each_database
def test_disclosure_is_drawn_as_to_come_then_posted_then_held(inside, clock, founded):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified"))
    proposal = batch.review()
    texts, sheets = read_columns(batch)
    assert TEA.title in texts[0]
    assert sheets == [[("is-next",)], [], [], []]
    batch.close_window()
    notice = latest_notice(proposal, "D1")
    assert read_columns(batch)[1][0] == [("is-past", f"/notices/{notice.code}")]
    Objecting(batch).objects("resident05", notice, proposal.code)
    texts, sheets = read_columns(batch)
    assert sheets[0] == [("is-held", f"/notices/{notice.code}")]
    assert "异议处理中" in texts[0]


def test_notice_of_other_proposals_is_not_drawn_for_those_that_it_does_not_name(inside, clock, founded):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified"))
    small = batch.review()
    large = batch.screened(words=OTHER, who="resident02")
    batch.close_window()
    batch.clear_notice(small, "D1")
    batch.meet_conditions(small)
    batch.carry_all()
    assert (small.state, large.state) == ("advanced", "deliberating")
    assert read_columns(batch)[1][1] == [
        ("is-past", f"/notices/{latest_notice(small, 'D2').code}"),
        ("is-next",),
    ]


def test_hidden_title_stays_hidden(inside, clock, founded):
    batch = Batch(inside, clock, founded)
    proposal = batch.begin().seconded()
    title = proposal.title
    with begin_write() as now:
        mask_actions.hide("review", proposal, proposal.place_id, now)
    assert title not in read_columns(batch)[0][0] + Visits(inside, clock).sees("officer", "/desk")


def test_urgent_project_stands_under_delivery_without_a_disclosure_to_come(inside, clock, founded, client):
    here = Neighbourhood(inside, clock, founded)
    here.begin()
    order_urgent_project(here, client)
    texts, sheets = read_columns(here)
    assert "应急立项，待议事会追认" in texts[3]
    assert sheets == [[], [], [], []]


def test_paused_project_says_so(inside, clock, founded):
    works = Works(inside, clock, founded)
    works.begin()
    works.oversee()
    works.to_execution()
    with begin_write() as now:
        pause_actions.suspend(
            works.as_("officer"), works.project, "连日下雨", works.today() + timedelta(9), now
        )
    assert "暂停实施" in read_columns(works)[0][3]


@pytest.mark.parametrize("rule", ["greedy_threshold", "mes"])
def test_loser_leaves_the_board_and_a_void_result_is_no_longer_drawn(inside, clock, founded, rule):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle(rule=rule)
    story.advance({"长者饭堂": 60_000, "花园长椅": 20_000})
    story.freeze()
    winner = story.codes[0]
    notice = voids.adopted(story, [[winner]] * 20)
    assert proposal_queries.by_code(story.codes[1]).state == "not_funded"
    texts, sheets = read_columns(story)
    assert "长者饭堂" in texts[2]
    assert "花园长椅" not in "".join(texts)
    assert sheets[2] == [("is-past", f"/notices/{notice.code}")]
    voids.uphold(story, voids.object_to(story, notice, winner))
    assert read_columns(story)[1][2] == [("is-next",)]


def test_corrected_title_replaces_the_old_one(inside, clock, founded):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified"))
    CorrectionForms(batch).correct("worker1", batch.review().code, "title", {"title": "长者茶画会"})
    column = read_columns(batch)[0][0]
    assert "长者茶画会" in column
    assert TEA.title not in column

"""Later actions publish a placeholder for redacted text, but store the original in case an appeal succeeds."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from disclosure.redactions.test_other_pages import log_parts_containing, redact_and_assert_hidden

from builders import conditions
from builders.council import Council
from builders.projects import Works
from builders.proposals import OTHER, TEXT, Story
from builders.visitors import Visits
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.petitions import actions as petition_actions
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.execution.on_screen.contracts import pause_actions, variation_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.termination import replacement_actions, termination_actions
from micro_projects.kernel.money import Money
from micro_projects.proposals.conditions import risk_actions
from micro_projects.web.transactions import begin_write
from support.statements import record_statements

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]
WHY = "老张跑路了"


@pytest.fixture
def pages(inside, clock) -> Visits:
    return Visits(inside, clock)


@pytest.fixture
def works(inside, clock, founded) -> Works:
    scenario = Works(inside, clock, founded)
    scenario.begin()
    return scenario.to_execution()


def upheld(pages: Visits, case: str) -> None:
    pages.sends("resident01", f"{case}/appeal", text="应当公开。")
    pages.sends("officer2", f"{case}/decide", upheld="yes")


def count_queries(pages: Visits, at: str) -> int:
    pages.sees("", at)
    with record_statements() as statements:
        pages.sees("", at)
    return len(statements)


def test_proposal_query_count_is_independent_of_redactions(inside, clock, founded, pages: Visits) -> None:
    story = Story(inside, clock, founded).begin()
    out = story.screened(False, OTHER, "resident02")
    story.pass_until(proposal := story.screened(), "deliberating")
    with begin_write() as now:
        risk_actions.assess_risk(story.as_("officer"), proposal, "街道平安办", conditions.risky(1, 1), now)
    own = f"/proposals/{out.code}"
    usual = count_queries(pages, own)
    redact_and_assert_hidden(pages, "二栋住户", [f"/proposals/{proposal.code}/risk"])
    assert count_queries(pages, own) == usual
    redact_and_assert_hidden(pages, TEXT.problem, [f"/proposals/{proposal.code}"])
    redact_and_assert_hidden(pages, OTHER.problem, [own])
    redact_and_assert_hidden(pages, "形式要件齐备。", [own])
    assert count_queries(pages, own) <= usual + 3


def test_risk_confirmation_omits_redacted_text(inside, clock, founded, pages: Visits) -> None:
    story = Story(inside, clock, founded).begin()
    proposal, officer = story.deliberating(), story.as_("officer")
    with begin_write() as now:
        risk_actions.assess_risk(officer, proposal, "街道平安办", conditions.risky(1, 1), now)
    at = f"/proposals/{proposal.code}/risk"
    case = redact_and_assert_hidden(pages, "二栋住户", [at])
    clock.forward(timedelta(minutes=1))
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), proposal, replace(TEXT, wish="装两张。"), now)
    with begin_write() as now:
        risk_actions.confirm_risk(officer, proposal, now)
    assert (log_parts_containing("二栋住户"), "二栋住户" in pages.sees("", at)) == ({}, False)
    upheld(pages, case)
    assert "（已遮盖）" not in pages.sees("", at)


@pytest.mark.parametrize("ends", ["project", "contract"])
def test_pause_end_and_suspension_omit_redacted_text(works: Works, pages: Visits, ends: str) -> None:
    officer, own = works.as_("officer"), f"/projects/{works.project.code}"
    with begin_write() as now:
        pause_actions.suspend(officer, works.project, "下雨", works.today() + timedelta(5), now)
    terminates = ends == "project"
    propose = (
        termination_actions.propose_termination if terminates else replacement_actions.propose_replacement
    )
    with begin_write() as now:
        propose(officer, works.project, WHY, "contractor", now)
        termination_actions.record_contractor_response(
            works.as_("contractor1"), works.project, "我们有困难", now
        )
    case = redact_and_assert_hidden(pages, WHY, [own])
    with begin_write() as now:
        if terminates:
            cycle_hookspecs.apply_motion_decision(
                "project.terminate", works.project.id, "carry", works.as_("moderator"), now
            )
            termination_actions.terminate(officer, works.project, now)
        else:
            replacement_actions.replace(works.as_("finance"), works.project, now)
    at = [own, f"{own}/plan", f"/contractors/{works.firm(1).credit_code}"]
    assert (log_parts_containing(WHY), [url for url in at if WHY in pages.sees("", url)]) == ({}, [])
    upheld(pages, case)
    redact_and_assert_hidden(pages, WHY, at)


def test_resumption_reason_respects_redaction(works: Works, pages: Visits) -> None:
    with begin_write() as now:
        pause_actions.suspend(works.as_("officer"), works.project, "下雨", works.today() + timedelta(5), now)
        pause_actions.resume(works.as_("officer"), works.project, "老张出院了", now)
    redact_and_assert_hidden(pages, "老张出院了", [f"/projects/{works.project.code}/plan"], stays="下雨")


def put_to_council(works: Works, what: str) -> str:
    """Where its reason is read."""
    if what == "termination":
        works.put_to_terminate(WHY)
        return f"/projects/{works.project.code}"
    with begin_write() as now:
        terms = (project_queries.milestone(works.project.id, 2), Money.yuan(100), 0, True, WHY)
        variation_actions.propose_variation(works.as_("worker1"), works.project, *terms, now)
    return f"/projects/{works.project.code}/plan"


@pytest.mark.parametrize("what", ["termination", "variation"])
def test_session_call_omits_redacted_text_and_vote_proceeds(works: Works, pages: Visits, what: str) -> None:
    council = Council(works.app, works.clock, works.founded)
    case = redact_and_assert_hidden(pages, WHY, [put_to_council(works, what)])
    at = f"/sessions/{council.convene().code}"
    assert (log_parts_containing(WHY), WHY in pages.sees("", at)) == ({}, False)
    papers = pages.sees("", f"{at}/papers")
    upheld(pages, case)
    assert pages.sees("", f"{at}/papers") == papers
    council.open()
    council.open_item()
    council.call()


def test_motion_on_proposal_quotes_none_of_authors_text(inside, clock, founded, pages: Visits) -> None:
    story, council = Story(inside, clock, founded).begin(), Council(inside, clock, founded)
    proposal = story.deliberating()
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
    at, own = f"/sessions/{council.convene().code}", (TEXT.problem, TEXT.wish, TEXT.beneficiaries)
    for sentence in own:
        redact_and_assert_hidden(pages, sentence, [f"{at}/papers"], stays="将表决的动议")
    council.open()
    council.open_item()
    council.call()
    for page in (at, f"{at}/live"):
        shown = pages.sees("moderator", page)
        assert (proposal.code in shown, [sentence for sentence in own if sentence in shown]) == (True, [])


def test_redaction_after_convening_does_not_block_vote(works: Works, pages: Visits) -> None:
    council = Council(works.app, works.clock, works.founded)
    at = put_to_council(works, "termination")
    council.convene()
    redact_and_assert_hidden(pages, WHY, [at])
    council.open()
    council.open_item()
    council.call()


def test_redacted_petition_topic_is_omitted_from_tasks_and_session_call(
    inside, clock, founded, pages: Visits
) -> None:
    council = Council(inside, clock, founded)
    with begin_write() as now:
        required = petition_actions.start(council.member(1), founded.place(), WHY, now)
        for n in range(2, required.needed + 1):
            petition_actions.sign(council.member(n), required, now)
    assert WHY in pages.sees("moderator", "/desk")
    case = redact_and_assert_hidden(pages, WHY, ["/c/FT-LH/sessions"])
    assert WHY not in pages.sees("moderator", "/desk")
    session = council.convene("楼道照明")
    with begin_write() as now:
        convening_actions.cancel(council.moderator, session, "台风", now)
    upheld(pages, case)
    assert pages.opens("moderator", "/c/FT-LH/sessions/new").form().values["topics"].strip() == "楼道照明"

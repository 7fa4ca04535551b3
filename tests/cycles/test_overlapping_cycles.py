"""Opening the next cycle does not affect one that is still running."""

from __future__ import annotations

from datetime import datetime, timedelta

import pytest
from flask import Flask

from builders.cycles import dates, opened
from builders.objections import Objecting, latest_notice
from builders.problem_reports import Neighbourhood
from builders.proposals import OTHER, Story
from builders.visitors import Visits
from micro_projects.cycles import actions, queries
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.forums import actions as forum_actions
from micro_projects.demo.founding import Founded
from micro_projects.disclosure.open_data import export
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import Money
from micro_projects.neighbourhood.problem_reports import funding_actions, urgent_actions
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import transition_proposal
from micro_projects.web.transactions import begin_write
from support.lookups import list_roll_entries

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def story(inside: Flask, clock: ManualClock, founded: Founded) -> Story:
    """A community whose cycle of 2026 asks for ideas."""
    return Story(inside, clock, founded).begin()


def opened_early(story: Story, ruleset: Ruleset | None = None) -> None:
    """The cycle of 2027 is open, long before it asks for ideas."""
    later = dates(story.now + timedelta(days=200))
    with begin_write() as now:
        cycle = actions.plan(
            story.as_("moderator"), story.founded.place(), 2027, ruleset or Ruleset(), later, now
        )
        actions.apply_council_decision(cycle.id, True, story.as_("moderator"), now)
        actions.open_cycle(story.as_("officer"), cycle, now)


def defer(story: Story, proposal: Proposal) -> None:
    """The council defers it."""
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "defer", story.as_("moderator"), now
        )


def carry(story: Story, proposal: Proposal) -> None:
    """The next cycle opens, and its author takes it there."""
    later = opened(story.founded, story.now, year=2027)
    story.pass_days(14)
    with begin_write() as now:
        proposal_actions.carry(story.as_("resident01"), proposal, later, now)
    story.pass_days(1)


def test_cycle_ends_when_remaining_proposals_are_carried_over(story: Story) -> None:
    proposal = story.deliberating()
    defer(story, proposal)
    carry(story, proposal)
    assert (story.cycle.state, proposal.state) == ("ended", "lapsed")


def test_cycle_stays_open_while_council_can_still_vote(story: Story) -> None:
    other = story.screened(True, OTHER, "resident02")
    proposal = story.deliberating()
    defer(story, proposal)
    defer(story, other)
    carry(story, proposal)
    assert story.cycle.state == "open"
    promised = [
        "已顺延至下次会议审议" in Objecting(story).sees("", f"/proposals/{p.code}") for p in (proposal, other)
    ]
    assert promised == [False, True]


@pytest.mark.parametrize("outcome", ["procedure", "substance"])
def test_objection_does_not_revive_carried_over_proposal(story: Story, outcome: str) -> None:
    proposal, visits = story.advanced(), Objecting(story)
    later = opened(story.founded, story.now, year=2027)
    story.pass_days(5)
    objection = visits.takes_up(visits.objects("resident05", latest_notice(proposal, "D2"), proposal.code))
    story.pass_days(9)
    with begin_write() as now:
        transition_proposal(proposal, "defer", by=CLOCK_ACTOR, at=now)
    with begin_write() as now:
        proposal_actions.carry(story.as_("resident01"), proposal, later, now)
    visits.decides(objection, outcome)
    assert proposal.state == "deferred"
    inbox = visits.sees("resident01", "/letters")
    assert ("请修改文本" in inbox, "无须修改" in inbox) == (False, outcome == "substance")


def test_a_hearing_belongs_to_the_year_of_its_proposal(story: Story) -> None:
    proposal = story.submitted()
    opened(story.founded, story.now, Ruleset(feedback_days=20), 2027)
    parts = (("moderator", "林主持"), ("notes", "周记录"))
    at = story.now + timedelta(days=5)
    plan = forum_actions.Plan(
        "hearing", "吵不吵", at, "二楼", "逐个说。", "open", 20, "officer", parts, "", proposal.code
    )
    with begin_write() as now:
        forum = forum_actions.call(story.as_("worker1"), story.founded.place(), plan, now)
    assert forum.feedback_days == 10
    assert forum.code in export.files("FT-LH", 2026)["disclosures.csv"].decode()
    form = f"/c/FT-LH/forums/new?about={proposal.code}"
    assert "会后10个工作日" in Objecting(story).sees("worker1", form)


def test_counter_uses_cycle_accepting_proposals(story: Story) -> None:
    proposal, visits = story.submitted(), Objecting(story)
    opened_early(story)
    counter = f"/c/FT-LH/counter/{list_roll_entries(proposal.place_id)[45].code}"
    assert "/c/FT-LH/2026/proposals/new" in visits.opens("worker1", counter).html
    story.pass_days(8)  # seconds are still taken
    for page in (counter, "/c/FT-LH/counter/seconds"):
        assert proposal.title in visits.sees("worker1", page)


def test_service_request_becomes_proposal_in_accepting_cycle(
    inside: Flask, clock: ManualClock, founded: Founded
) -> None:
    near = Neighbourhood(inside, clock, founded)
    near.begin()
    service_request = near.listed().trouble()
    opened_early(near)
    with begin_write() as now:
        funding_actions.mark_needs_funding(near.as_("officer"), service_request, "要换整条线路。", now)
        draft = funding_actions.propose(near.as_("resident05"), service_request, now)
    assert draft.cycle_id == queries.cycle("FT-LH", 2026).id


@pytest.mark.parametrize(("day", "year"), [("2026-12-31T23:50", 2026), ("2027-01-01T00:10", 2027)])
def test_urgent_project_uses_reserve_of_order_year(
    inside: Flask, clock: ManualClock, founded: Founded, day: str, year: int
) -> None:
    near = Neighbourhood(inside, clock, founded)
    near.begin()
    service_request = near.listed().trouble()
    opened_early(near)
    clock.move_to(datetime.fromisoformat(f"{day}+08:00"))
    with begin_write() as now:
        details = ("水管爆了", "换一段管子", "works", Money.yuan(12_000))
        urgent = urgent_actions.order(near.as_("officer"), service_request, *details, now)
    assert urgent.cycle_id == queries.cycle("FT-LH", year).id


def test_urgent_order_is_offered_only_if_current_year_has_reserve(
    inside: Flask, clock: ManualClock, founded: Founded
) -> None:
    near = Neighbourhood(inside, clock, founded)
    near.begin()
    at = f"/matters/{near.listed().trouble().code}"
    opened_early(near, Ruleset(urgent_reserve=0))
    assert "/urgent" in Visits(inside, clock).opens("officer", at).html
    clock.move_to(datetime.fromisoformat("2027-01-01T00:10+08:00"))
    assert "/urgent" not in Visits(inside, clock).opens("officer", at).html


def test_planning_form_defaults_to_first_year_without_cycle(story: Story) -> None:
    opened_early(story)
    assert Objecting(story).opens("moderator", "/c/FT-LH/cycles/new").form("new").values["year"] == "2028"


def test_year_end_plan_is_offered_for_year_of_its_dates(inside, clock, founded) -> None:
    clock.move_to(datetime.fromisoformat("2026-12-29T09:00+08:00"))
    typed = (
        Objecting(Story(inside, clock, founded)).opens("moderator", "/c/FT-LH/cycles/new").form("new").values
    )
    assert (typed["year"], typed["proposing_from"]) == ("2027", "2027-01-11")

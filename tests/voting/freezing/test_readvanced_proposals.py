"""A proposal advanced again cannot reach a ballot before its new notice ends."""

from types import SimpleNamespace

import pytest

from builders import conditions
from builders.objections import Objecting, latest_notice
from builders.proposals import Story
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.discussion.council_actions import post_d2
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.transitions import transition_proposal
from micro_projects.web.transactions import begin_write
from support.plain_sql import assert_sql_rejected

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.mark.parametrize("how", ["fact", "letter"])
def test_readvanced_proposal_waits_for_new_notice_before_ballot(inside, clock, founded, how):
    story = Story(inside, clock, founded).begin()
    visits = Objecting(story)
    proposal = story.advanced()
    d2 = latest_notice(proposal, "D2")
    if how == "fact":
        first, second = (
            visits.takes_up(visits.objects(w, d2, proposal.code)) for w in ("resident02", "resident03")
        )
        visits.decides(first, "procedure")
        visits.decides(second, "fact")
    else:
        story.pass_days(20)
        visits.decides(visits.takes_up(visits.letter(d2, proposal.code)), "procedure")
    assert queries.by_id(proposal.id).state == "deliberating"
    for _ in range(6):
        visits.days(10)
    with begin_write() as now:
        conditions.meet(story.as_("officer"), queries.by_id(proposal.id), now)
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "carry", story.as_("moderator"), now
        )
    story.pass_days(1)
    assert queries.by_id(proposal.id).state == "advanced"
    with begin_write() as now:
        motion = SimpleNamespace(
            purpose="proposal.advance",
            subject_id=proposal.id,
            choice="carry",
            yes=15,
            no=2,
            abstain=1,
            text="同意",
        )
        post_d2(SimpleNamespace(id=0, code="FT-LH-2026-S02"), [motion], story.as_("moderator"), now)
    story.pass_until(proposal, "on_ballot")


def advanced_anew(story: Story, visits: Objecting, proposal) -> str:
    """The first vote is void and a second is taken, of which no minutes stand; an objection that is still open."""
    d2 = latest_notice(proposal, "D2")
    story.pass_days(20)
    first, second = (visits.takes_up(visits.letter(d2, proposal.code)) for _ in range(2))
    visits.decides(first, "procedure")
    with begin_write() as now:
        conditions.meet(story.as_("officer"), queries.by_id(proposal.id), now)
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "carry", story.as_("moderator"), now
        )
    return second


def test_correction_of_old_notice_does_not_release_readvanced_proposal(inside, clock, founded):
    story = Story(inside, clock, founded).begin()
    visits, proposal = Objecting(story), story.advanced()
    visits.decides(advanced_anew(story, visits, proposal), "fact")
    for _ in range(6):
        visits.days(10)
    story.pass_days(1)
    assert log_queries.newest(proposal.id, "D2")[1].released_at
    assert queries.by_id(proposal.id).state == "advanced"


def test_proposal_deferred_before_new_notice_gives_notice_as_reason(inside, clock, founded):
    story = Story(inside, clock, founded).begin()
    visits, proposal = Objecting(story), story.advanced(days=20)
    visits.decides(visits.takes_up(visits.letter(latest_notice(proposal, "D2"), proposal.code)), "procedure")
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "carry", story.as_("moderator"), now
        )
        transition_proposal(queries.by_id(proposal.id), "defer", by=CLOCK_ACTOR, at=now)
    assert "商议公开尚未期满" in visits.sees("", f"/proposals/{proposal.code}")


@pytest.mark.each_database
def test_database_rejects_ballot_listing_based_on_old_or_corrected_notice(inside, clock, founded):
    story = Story(inside, clock, founded).begin()
    visits, proposal = Objecting(story), story.advanced()
    second = advanced_anew(story, visits, proposal)
    assert_sql_rejected("proposal_d2_on_ballot", "UPDATE proposal SET state = 'on_ballot'")
    visits.decides(second, "fact")
    visits.days(30)
    assert log_queries.newest(proposal.id, "D2")[1].released_at
    assert_sql_rejected("proposal_d2_on_ballot", "UPDATE proposal SET state = 'on_ballot'")


@pytest.mark.parametrize(("outcome", "state"), [("procedure", "advanced"), ("substance", "deliberating")])
def test_second_objection_to_old_notice_affects_text_but_not_new_council_vote(
    inside, clock, founded, outcome, state
):
    story = Story(inside, clock, founded).begin()
    visits, proposal = Objecting(story), story.advanced()
    visits.decides(advanced_anew(story, visits, proposal), outcome)
    assert queries.by_id(proposal.id).state == state


def test_correction_notice_of_voided_council_vote_never_takes_effect(inside, clock, founded):
    story = Story(inside, clock, founded).begin()
    visits, proposal = Objecting(story), story.advanced()
    objections = [
        visits.objects(who, latest_notice(proposal, "D2"), proposal.code)
        for who in ("resident02", "resident03")
    ]
    for at, outcome in zip(objections, ("fact", "procedure"), strict=True):
        visits.decides(visits.takes_up(at), outcome)
    visits.days(30)
    correction, listed = log_queries.newest(proposal.id, "D2")
    assert (correction.number, listed.released_at) == (2, None)

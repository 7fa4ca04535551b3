"""What owes a new version does not shed that by going into the next cycle."""

from __future__ import annotations

import pytest
from proposals.test_consequences import BETTER, refused, upheld

from makers.cycles import opened
from makers.proposals import Story
from makers.visits import Visits
from micro_projects.deliberation.discussion.texts import actions as text_actions
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.proposal import actions, queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.moving import take
from micro_projects.web.acting import act

pytestmark = pytest.mark.founded


def deferred_owing(story: Story) -> Proposal:
    proposal = story.deliberating()
    upheld(story, proposal, "D1", "substance")
    with act() as now:
        take(proposal, "defer", by=CLOCK_ACTOR, at=now, counted=True)
    return proposal


def test_it_is_carried_once_it_is_rewritten(story: Story, app, clock) -> None:
    proposal, author = deferred_owing(story), story.as_("resident01")
    cycle, at = opened(story.founded, story.now, year=2027), f"/proposals/{proposal.code}"
    story.pass_days(14)
    refused("rerun_pending", lambda now: actions.carry(author, proposal, cycle, now))
    page = Visits(app, clock).opens("resident01", at)
    assert ("提案人修改以前" in page.text, f"{at}/carry" in page.html) == (True, False)
    with act() as now:
        text_actions.amend(author, proposal, BETTER, now)
    Visits(app, clock).presses("resident01", at, "/carry")
    with act():
        assert queries.text_hash(queries.carried_to(proposal.id).id, 1) == BETTER.hash()


def test_if_it_lapses_unrewritten_nobody_is_promised_its_seconds(story: Story, app, clock) -> None:
    proposal, visits = deferred_owing(story), Visits(app, clock)
    with act() as now:
        actions.lapse(CLOCK_ACTOR, proposal, now)
    assert not queries.waits_to_be_carried(proposal)
    assert "带着附议" not in visits.sees("resident01", f"/proposals/{proposal.code}")

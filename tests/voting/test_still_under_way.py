"""While no round stands, what is still under way is not ended with what a void round left."""

from __future__ import annotations

from datetime import timedelta

import pytest

from makers import conditions
from makers.objecting import newest
from micro_projects.community.journal import actions as journal
from micro_projects.community.places import queries as places
from micro_projects.disclosure.log.models import Notice
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.calls import calls
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.acting import act
from support import voids
from support.voting import CONDITIONS, Story


def frozen_without(story: Story) -> tuple[Proposal, Proposal]:
    """One is on the ballot; the other was still deliberated when that was fixed."""
    story.open_cycle()
    first, late = made = [story.propose(title, 40_000) for title in ("长者饭堂", "夜间照明")]
    story.deliberate(made)
    d2 = advance(story, first)
    story.to(places.due_after(d2.posted_at, story.pack.freeze_days))
    assert story.codes == [first.code]
    return first, late


def advance(story: Story, proposal: Proposal, met: tuple[str, ...] = CONDITIONS) -> Notice:
    with act() as now:
        journal.move(proposal, MACHINE, "advance", by=CLOCK_ACTOR, at=now)
        story.meet([proposal], met, now)
    return story.disclose("D2", [proposal])


def uphold(story: Story, proposal: Proposal) -> None:
    with act() as now:
        upheld = (newest(proposal, "D2"), "substance", story.actor("district"), now)
        calls("objection_upheld", "proposal", proposal.id, *upheld)


@pytest.mark.each_database
@pytest.mark.parametrize("upheld_first", [False, True])
def test_what_is_on_notice_when_the_last_text_ends_gets_its_vote(story: Story, upheld_first: bool) -> None:
    first, late = frozen_without(story)
    if upheld_first:
        uphold(story, first)
    d2 = advance(story, late)
    voids.void(story)
    if not upheld_first:
        uphold(story, first)
    story.pass_days(1)
    assert (first.state, late.state, story.cycle.state) == ("not_funded", "advanced", "open")
    story.to(d2.gate_unconfirmed_at)
    assert (story.round.number, story.codes) == (2, [late.code])


def test_what_is_deliberated_then_stays_before_the_council(story: Story) -> None:
    first, late = frozen_without(story)
    with act() as now:
        conditions.opine(story.actor("officer"), late, late.estimate, now)
    voids.void(story)
    uphold(story, first)
    story.pass_days(1)
    due = calls("agenda_due", "proposal.advance", story.founded.community, story.clock.now())
    assert ([one.code for one in due], story.cycle.state) == ([late.code], "open")


def test_what_never_gets_ready_holds_the_cycle_no_longer_than_a_ballot_would_wait(story: Story, sees) -> None:
    first, late = frozen_without(story)
    d2 = advance(story, late, ("risk", "legality"))
    voids.void(story)
    uphold(story, first)
    until = places.due_after(d2.posted_at, story.pack.freeze_days)
    story.to(until - timedelta(minutes=1))
    assert (late.state, story.cycle.state) == ("advanced", "open")
    story.to(until)
    assert (late.state, story.cycle.state) == ("lapsed", "ended")
    assert "顺延" in sees("resident01", "/letters")

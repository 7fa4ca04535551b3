"""An outage during the author's or council's time to act never makes a proposal lapse."""

from __future__ import annotations

from datetime import timedelta

import pytest
from proposals.test_upheld_objections_and_approval import NO

from builders import outages
from builders.objections import Objecting, latest_notice
from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.screening import decision_actions
from micro_projects.server.scheduler import tick
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]
HOUR = timedelta(hours=1)


def state_after_tick(story: Story, proposal: Proposal) -> str:
    tick(story.app)
    db.session.rollback()
    return queries.by_id(proposal.id).state


def sees(story: Story, who: str, path: str) -> str:
    return Visits(story.app, story.clock).sees(who, path)


def create_refused_proposal(story: Story) -> Proposal:
    proposal = story.selected()
    with begin_write() as now:
        decision_actions.decide(story.as_("officer"), proposal, NO, now)
    return proposal


@pytest.mark.each_database
def test_amendment_deadline_is_extended_after_each_outage(story: Story) -> None:
    proposal, visits = story.screened(), Objecting(story)
    while log_queries.newest(proposal.id, "D1") is None:
        story.pass_days(1)
    visits.decides(
        visits.takes_up(visits.objects("resident02", latest_notice(proposal, "D1"), proposal.code))
    )
    until = queries.rerun_until(queries.pending_reruns(proposal.id)[0])
    for _ in range(2):
        story.clock.move_to(until - HOUR)
        outages.simulate_outage(story.clock, until + HOUR, served=False)
        assert state_after_tick(story, proposal) == "screened_in"
        outages.record_heartbeat(served=True)
        assert state_after_tick(story, proposal) == "screened_in"
        until = queries.rerun_until(queries.pending_reruns(proposal.id)[0])
        assert until > story.now
        assert f"须在{last_minute(until)}前修改文本" in sees(story, "", f"/proposals/{proposal.code}")
        assert f"修改期限顺延至{last_minute(until)}" in sees(story, "resident01", "/letters")
        assert [
            task.deadline for task in list_package_tasks("proposals", story.as_("resident01"), story.now)
        ] == [until]
    story.clock.move_to(until)
    assert state_after_tick(story, proposal) == "lapsed"


@pytest.mark.parametrize("asks", [True, False])
def test_district_review_deadline_is_extended_after_outage(story: Story, asks: bool) -> None:
    proposal = create_refused_proposal(story)
    first = decision_actions.get_referral_deadline(proposal)
    story.clock.move_to(first - HOUR)
    outages.simulate_outage(story.clock, first + HOUR)
    with pytest.raises(Refused, match="days_owed"), begin_write() as now:
        decision_actions.record_referral_vote(proposal.id, True, story.as_("moderator"), now)
    assert state_after_tick(story, proposal) == "refused"
    [due] = cycle_hookspecs.list_due_motions("proposal.ask_district", story.founded.community, story.now)
    assert due.until == decision_actions.get_referral_deadline(proposal) > story.now
    assert last_minute(due.until) in sees(story, "", f"/proposals/{proposal.code}")
    for who in ("moderator", "resident01"):
        assert f"复议的期限顺延至{last_minute(due.until)}" in sees(story, who, "/letters")
    if asks:
        with begin_write() as now:
            chair = story.as_("moderator")
            cycle_hookspecs.apply_motion_decision("proposal.ask_district", proposal.id, "carry", chair, now)
    story.clock.move_to(due.until)
    assert state_after_tick(story, proposal) == ("reconsidering" if asks else "refused_finally")


def test_outage_does_not_extend_review_deadline_after_council_declined(story: Story) -> None:
    proposal = create_refused_proposal(story)
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.ask_district", proposal.id, "lose", story.as_("moderator"), now
        )
    outages.simulate_outage(story.clock, decision_actions.get_referral_deadline(proposal) + HOUR)
    assert state_after_tick(story, proposal) == "refused_finally"

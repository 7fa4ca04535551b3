"""A notice of proposals that gains days after its end gives them to appeals too: its cycle is there to hear them."""

from __future__ import annotations

from datetime import timedelta

import pytest

from makers import holidays
from makers.proposals import Story
from micro_projects.clockwork import tick
from micro_projects.cycles import queries as cycles
from micro_projects.extensions import db
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.screening import actions
from micro_projects.web.acting import act

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


@pytest.mark.parametrize("appeals", [True, False])
def test_the_cycle_does_not_end_before_the_appeals(inside, clock, founded, appeals: bool) -> None:
    def go(to) -> None:
        db.session.rollback()
        clock.move_to(to)
        tick(inside)
        db.session.rollback()

    story = Story(inside, clock, founded).begin()
    proposal, other = story.screened(False), story.screened(who="resident02")
    go(cycles.phases(story.cycle_id)["proposing"].ends_at)
    notice = queries.first_notice(story.cycle_id, "D1")
    ended = notice.ends_at
    with act() as now:
        proposal_actions.withdraw(story.as_("resident02"), other, now)
    go(ended + timedelta(hours=9))
    holidays.last_day_off(ended)
    go(story.now)
    assert notice.ends_at > story.now
    if appeals:
        with act() as now:
            actions.appeal(story.as_("resident01"), proposal, "不属于物业的职责", now)
    assert cycles.by_id(story.cycle_id).state == "open"
    go(story.now + timedelta(days=14))
    assert (cycles.by_id(story.cycle_id).state == "open") == appeals

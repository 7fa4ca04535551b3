"""Extending an ended notice of proposals also extends appeals, and keeps the cycle open for them."""

from __future__ import annotations

from datetime import datetime, timedelta

import pytest

from builders import holidays, outages
from builders.objections import Objecting
from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.cycles import queries as cycle_queries
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections.rules import EFFECTS
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.screening import actions
from micro_projects.server.scheduler import tick
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.notifications import count_notifications

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]


@pytest.mark.parametrize("appeals", [True, False])
def test_cycle_stays_open_for_appeals_when_ended_notice_is_extended(
    inside, clock, founded, appeals: bool
) -> None:
    def go(to) -> None:
        db.session.rollback()
        clock.move_to(to)
        tick(inside)
        db.session.rollback()

    story = Story(inside, clock, founded).begin()
    proposal, other = story.screened(False), story.screened(who="resident02")
    go(cycle_queries.phases(story.cycle_id)["proposing"].ends_at)
    notice = queries.first_notice(story.cycle_id, "D1")
    ended = notice.ends_at
    with begin_write() as now:
        proposal_actions.withdraw(story.as_("resident02"), other, now)
    go(ended + timedelta(hours=9))
    holidays.last_day_off(ended)
    go(story.now)
    assert notice.ends_at > story.now
    if appeals:
        with begin_write() as now:
            actions.appeal(story.as_("resident01"), proposal, "不属于物业的职责", now)
    assert cycle_queries.by_id(story.cycle_id).state == "open"
    go(story.now + timedelta(days=14))
    assert (cycle_queries.by_id(story.cycle_id).state == "open") == appeals


def advance_to(story: Story, at: datetime) -> None:
    db.session.rollback()
    story.clock.move_to(at)
    tick(story.app)
    db.session.rollback()


def nobody_screened_in(story: Story) -> tuple[Proposal, Notice]:
    proposal = story.screened(False)
    advance_to(story, cycle_queries.phases(story.cycle_id)["proposing"].ends_at)
    return proposal, queries.first_notice(story.cycle_id, "D1")


def test_rejected_author_is_reminded_of_the_time_to_appeal(story: Story) -> None:
    story.screened(who="resident02")
    story.screened(False)
    advance_to(story, cycle_queries.phases(story.cycle_id)["proposing"].ends_at)
    ends_at = queries.first_notice(story.cycle_id, "D1").ends_at
    advance_to(story, ends_at - timedelta(days=1))
    reminder = f"申诉将于{last_minute(ends_at)}截止"
    assert [count_notifications(login, reminder) for login in ("resident01", "resident02")] == [1, 0]


@pytest.mark.parametrize("lost", ["holiday", "holiday told late", "outage", "lasting outage"])
def test_holiday_or_outage_extends_appeal_period_when_all_are_screened_out(story: Story, lost: str) -> None:
    proposal, notice = nobody_screened_in(story)
    ended = notice.ends_at
    advance_to(story, ended + timedelta(hours=9 if lost == "holiday told late" else -5))
    if lost.startswith("holiday"):
        holidays.last_day_off(ended)
    elif lost == "outage":
        outages.simulate_outage(story.clock, ended + timedelta(hours=1))
    else:
        outages.simulate_outage(story.clock, notice.gate_unconfirmed_at + timedelta(hours=1), served=False)
        advance_to(story, story.now)
        visits = Visits(story.app, story.clock)
        page = visits.sees("resident01", f"/proposals/{proposal.code}")
        assert ("去申诉" in page, "期限将顺延" in page) == (True, True)
        form = visits.sees("resident01", f"/proposals/{proposal.code}/appeal")
        assert ("期限将顺延" in form, last_minute(ended) in form) == (True, False)
        entering = visits.sees("worker1", f"/notices/{notice.code}/enter")
        assert ("公示期将顺延" in entering, last_minute(ended) in entering) == (True, False)
        with pytest.raises(Refused, match="days_owed"), begin_write() as now:
            actions.appeal(story.as_("resident01"), proposal, "不属于物业的职责", now)
        outages.record_heartbeat(served=True)
    advance_to(story, story.now)
    advance_to(story, max(story.now, ended))
    assert (notice.ends_at > story.now, story.cycle.state) == (True, "open")
    assert "截止时间顺延到" in Visits(story.app, story.clock).sees("resident01", "/letters")
    with begin_write() as now:
        actions.appeal(story.as_("resident01"), proposal, "不属于物业的职责", now)


def test_appeal_period_is_not_extended_after_notice_takes_effect(story: Story) -> None:
    proposal, notice = nobody_screened_in(story)
    ended = notice.ends_at
    with begin_write() as now:
        actions.appeal(story.as_("resident01"), proposal, "不属于物业的职责", now)
    advance_to(story, notice.gate_unconfirmed_at)
    holidays.last_day_off(ended)
    advance_to(story, story.now)
    assert (notice.ends_at, story.cycle.state) == (ended, "open")


def test_timely_paper_objection_to_proposal_notice_is_accepted_until_cycle_ends(story: Story) -> None:
    _proposal, notice = nobody_screened_in(story)
    advance_to(story, notice.ends_at + timedelta(hours=9))
    visits = Objecting(story)
    at = visits.letter(notice, "procedure")
    advance_to(story, notice.gate_unconfirmed_at)
    assert story.cycle.state == "open"
    visits.sends("worker2", f"{at}/withdraw")
    advance_to(story, story.now)
    assert story.cycle.state == "ended"
    assert read_refusal(visits.letter(notice, "procedure", 409)) == "moved_on"


@pytest.mark.parametrize("outcome", ["fact", "substance", "procedure"])
def test_objection_page_says_screening_stands_when_all_are_screened_out(story: Story, outcome: str) -> None:
    proposal, notice = nobody_screened_in(story)
    visits = Objecting(story)
    at = visits.takes_up(visits.objects("resident02", notice, "procedure"))
    offered = visits.sees(visits.handler(at), at)
    visits.decides(at, outcome)
    assert (proposal.state, len(log_queries.of_cycle(story.cycle_id))) == ("screened_out", 2)  # C1, D1
    for page in (offered, visits.sees("resident02", at)):
        assert (EFFECTS["D1", outcome] in page, "初审结果不变" in page) == (False, True)

"""Deadlines for appeals against screening and against rejected objections."""

from __future__ import annotations

from datetime import timedelta

import pytest
import sqlalchemy as sa

from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.inbox.models import Notification
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.disclosure.extensions import uptime_actions
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals import next_steps
from micro_projects.proposals.proposal import notifications, queries
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.proposals.screening import appeal_actions
from micro_projects.server.scheduler import tick
from micro_projects.web.formatting import moment
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.task_lists import find_task_lines, list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def overdue_codes() -> list[str | None]:
    query = sa.select(LogEntry.subject_code).where(LogEntry.kind == "proposal.overdue")
    return list(db.session.scalars(query.order_by(LogEntry.index)))


def test_undecided_appeal_reminds_council_and_is_disclosed_as_overdue(story: Story, client: Client) -> None:
    proposal = story.screened(passed=False)
    author = story.as_("resident01")
    assert [i.what for i in list_package_tasks("proposals", author, story.now)] == [next_steps.APPEAL]
    with begin_write() as now:
        screening_actions.appeal(author, proposal, "物业合同里没有这一项。", now)
    assert list_package_tasks("proposals", author, story.now) == []  # there is one appeal only
    assert "提案人已申诉" in client.get(f"/proposals/{proposal.code}").text
    until = queries.appeal_until(proposal)
    assert until == place_queries.due_after(story.now, story.cycle.pack.appeal_council_days)
    moderator = story.as_("moderator")
    (task,) = find_task_lines(moderator, story.now, "的申诉")
    assert task["deadline"] == until - timedelta(days=story.cycle.pack.convene_days)
    due = cycle_hookspecs.list_due_motions("proposal.readmit", proposal.place_id, story.now)
    assert [motion.subject for motion in due] == [proposal.ref]
    assert audit_trail_hookspecs.find_interested_people("proposal", proposal.id) == {
        proposal.author_id
    }  # told when the session is called
    assert "等待居民议事会决定，期限" in client.get(f"/proposals/{proposal.code}").text
    with pytest.raises(Refused) as early, begin_write() as now:
        appeal_actions.note_overdue(CLOCK_ACTOR, proposal, until, now)
    assert early.value.refusal.code == "not_yet_overdue"
    while story.now < until:
        assert overdue_codes() == []
        story.pass_days(1)
    story.pass_days(2)
    assert overdue_codes() == [proposal.code]  # once
    messages = list(
        db.session.scalars(sa.select(Notification.msgid).where(Notification.person_id == moderator.id))
    )
    assert messages.count(notifications.APPEAL_WAITS) == 1
    assert "到期未登记议事会的决定" in client.get(f"/proposals/{proposal.code}").text
    # late is not lost: the council decides it all the same, and the cycle waits for it
    assert queries.appeal_open(story.cycle_id)
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.readmit", proposal.id, "carry", story.as_("moderator"), now
        )
    assert queries.by_id(proposal.id).state == "screened_in"
    assert queries.appeal_until(proposal) is None


def test_decided_appeal_never_becomes_overdue(story: Story) -> None:
    proposal = story.screened(passed=False)
    with begin_write() as now:
        screening_actions.appeal(story.as_("resident01"), proposal, "不服。", now)
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.readmit", proposal.id, "lose", story.as_("moderator"), now
        )
    story.pass_days(40)
    assert overdue_codes() == []
    assert list_package_tasks("proposals", story.as_("moderator"), story.now) == []


def test_only_scheduler_can_remind_or_mark_appeal_overdue(story: Story) -> None:
    proposal = story.screened(passed=False)
    with begin_write() as now:
        screening_actions.appeal(story.as_("resident01"), proposal, "不服。", now)
    for who in ("moderator", "officer", "district", "admin"):
        for action in (appeal_actions.remind, appeal_actions.note_overdue):
            with pytest.raises(Refused) as caught, begin_write() as now:
                action(story.as_(who), proposal, now, now)
            assert caught.value.refusal.code == "not_allowed"


@pytest.mark.each_database
@pytest.mark.parametrize(("down", "named"), [(timedelta(days=3), True), (timedelta(minutes=10), False)])
def test_overdue_disclosure_mentions_long_outage_at_deadline(
    story: Story, down: timedelta, named: bool
) -> None:
    proposal = story.seconded()
    until = place_queries.due_after(story.now, story.cycle.pack.screening_days)
    for at in (until - down / 2, until + down / 2):
        story.clock.move_to(at)
        with begin_write() as now:
            uptime_actions.beat(CLOCK_ACTOR, True, now)
    tick(story.app)
    [entry] = [
        candidate
        for candidate in log_queries.entries_of(proposal.ref)
        if candidate.kind == "proposal.overdue"
    ]
    visits = Visits(story.app, story.clock)
    page = visits.sees("", f"/disclosures/QH/{entry.index}")
    assert "由街道专员办结，目前尚无办结记录" in page
    assert (f"系统从{moment(until - down / 2)}到{moment(until + down / 2)}无法访问" in page) is named

"""Workers are told about the deadlines of residents whom notifications cannot reach."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import timedelta

import pytest
from sqlalchemy import select, update

from builders import counter
from builders.cycles import opened
from builders.objections import Objecting, latest_notice
from builders.proposals import OTHER, TEXT, Story
from builders.visitors import Visits
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Account
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles.rules import MACHINE as CYCLE
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.convening import rescheduling
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.deliberation.forums import actions as forum_actions
from micro_projects.deliberation.forums import draw_actions, participation_actions
from micro_projects.deliberation.forums import queries as forum_queries
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import random_draws
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.proposals.versions import queries as version_queries
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]


@pytest.fixture
def story(inside, clock, founded):
    return Story(inside, clock, founded).begin()


def never_signs_in(proposal):
    with begin_write():
        db.session.execute(update(Account).filter_by(person_id=proposal.author_id).values(password_hash=""))


def relay_notifications(login="worker1"):
    query = select(Notification).filter_by(person_id=counter.person_of(login)).order_by(Notification.id)
    return [
        notification for notification in db.session.scalars(query) if "无法接收消息" in notification.msgid
    ]


@pytest.mark.parametrize("reached_by", ["account", "sms", ""])
def test_worker_is_guided_to_offline_authors_appeal(story, inside, clock, reached_by):
    proposal, visits = story.seconded(), Visits(inside, clock)
    if reached_by != "account":
        never_signs_in(proposal)
    if reached_by == "sms":
        assert people_queries.secret(proposal.author_id, "phone")
        counter.override_settings(visits, sms_url="http://127.0.0.1/never-asked")
    with begin_write() as now:
        screening_actions.screen(story.as_("officer"), proposal, False, "manager_duty", "应由物业办理。", now)
    assert len(relay_notifications()) == (0 if reached_by == "sms" else 1)
    for notification in relay_notifications():
        assert notification.url == f"/c/FT-LH/counter/{people_queries.entry_of(proposal.author_id).code}"
        assert proposal.code in visits.sees("worker1", notification.url)
        assert "申诉" in visits.sees("worker1", f"/proposals/{proposal.code}")


def test_workers_are_notified_of_offline_authors_appeal_hearing(story, inside, clock):
    proposal, visits = story.seconded(), Visits(inside, clock)
    with begin_write() as now:
        screening_actions.screen(story.as_("officer"), proposal, False, "manager_duty", "应由物业办理。", now)
        screening_actions.appeal(story.as_("worker1"), proposal, "物业已经撤场。", now)
    never_signs_in(proposal)
    chair, starts = story.as_("moderator"), story.now + timedelta(days=4)
    with begin_write() as now:
        session = convening_actions.convene(chair, story.founded.place(), starts, "二楼会议室", now)
    with begin_write() as now:
        rescheduling.move(chair, session, starts, "一楼大厅", "", "会议室漏水", now)
    with begin_write() as now:
        convening_actions.cancel(chair, session, "台风", now)
    at_counter = f"/c/FT-LH/counter/{people_queries.entry_of(proposal.author_id).code}"
    assert [notification.url for notification in relay_notifications()] == [
        at_counter
    ] * 4  # with the refusal
    page = visits.sees("worker1", "/letters")
    for expected in ("在二楼会议室审议", "在一楼大厅审议", "无需到会"):
        assert expected in page


def test_counter_lists_own_proposal_without_offering_to_second_it(story, inside, clock):
    proposal = story.submitted()
    page = Visits(inside, clock).sees(
        "worker1", f"/c/FT-LH/counter/{people_queries.entry_of(proposal.author_id).code}"
    )
    assert f"{proposal.code} · 征集附议" in page
    assert f"附议：{proposal.title}" not in page


def test_workers_are_notified_when_offline_author_must_amend(story):
    proposal = story.screened()
    never_signs_in(proposal)
    story.pass_days(8)
    with begin_write() as now:
        notice = latest_notice(proposal, "D1")
        disclosure_hookspecs.apply_upheld_objection(
            "proposal", proposal.id, notice, "substance", story.as_("officer2"), now
        )
    assert ["修改文本" in notification.msgid for notification in relay_notifications()] == [True]


def test_merge_offer_is_relayed_by_workers_and_text_credited_to_author(story):
    first, second = story.screened(), story.screened(True, OTHER, "resident02")
    story.pass_until(first, "deliberating")
    first, second = proposal_queries.by_id(first.id), proposal_queries.by_id(second.id)
    for proposal in (first, second):
        never_signs_in(proposal)
    joint = replace(TEXT, wish=TEXT.wish + OTHER.wish)
    with begin_write() as now:
        offer = amendment_actions.offer_merge(story.as_("worker1"), first, [second], joint, now)
    assert [OTHER.title in notification.facts for notification in relay_notifications()] == [True]
    with begin_write() as now:
        amendment_actions.answer_merge(story.as_("worker1"), offer, second, True, now)
    assert [line.version.made_by for line in version_queries.list_versions(first.id)] == [first.author_id] * 2


def test_workers_are_notified_of_appeal_right_without_objectors_name(story):
    proposal = story.screened()
    story.pass_days(8)
    visits, notice = Objecting(story), latest_notice(proposal, "D1")
    story.pass_days(1)
    entered, own = visits.letter(notice, proposal.code), visits.objects("resident03", notice, proposal.code)
    assert re.search(r"答复后\d+个工作日内", visits.sees("worker2", f"{entered}/slip"))
    for at in (entered, own):
        visits.decides(visits.takes_up(at), "rejected")
    (notification,) = relay_notifications()
    assert (notification.url, "赵" in notification.facts) == (entered, False)
    assert "为提出人代办" in visits.sees("worker1", notification.url)


def test_worker_is_guided_to_offline_authors_carry_over(story, inside, clock):
    proposal = story.deliberating()
    never_signs_in(proposal)
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "defer", story.as_("moderator"), now
        )
        proposal_actions.lapse(CLOCK_ACTOR, proposal, now)
        audit_trail.apply_transition(story.cycle, CYCLE, "end", by=CLOCK_ACTOR, at=now)
    opened(story.founded, story.now, year=2027)
    story.pass_days(1)
    story.pass_days(13)
    (notification,) = relay_notifications()
    visits = Visits(inside, clock)
    assert "转入2027年第1批" in visits.sees("worker1", "/letters")
    assert proposal.code in visits.sees("worker1", notification.url)
    assert "转入下一批" in visits.sees("worker1", f"/proposals/{proposal.code}")


def test_workers_are_told_which_drawn_participants_to_contact(inside, clock, founded):
    with begin_write() as now:
        worker, soon = founded.actor("worker1", now), now + timedelta(hours=1)
        plan = forum_actions.Plan(
            form="talk",
            topic="楼道堆物怎么办",
            starts_at=now + timedelta(days=10),
            venue="二楼会议室",
            method="每人三分钟。",
            chosen="lot",
            places=6,
            responsible="committee",
            parts=(("moderator", "林主持"), ("notes", "周记录")),
            dimensions=("sex",),
        )
        forum = forum_actions.call(worker, founded.place(), plan, now)
    with begin_write() as now:
        lot = draw_actions.prepare(worker, forum, "体彩排列五第26001期", soon, now)
        db.session.execute(update(Account).values(password_hash=""))
    clock.move_to(soon)
    for login in ("worker1", "moderator"):
        with begin_write() as now:
            random_draws.enter_number(founded.actor(login, now), lot, "52017", now)
    tick(inside)
    with begin_write() as now:
        participation_actions.reply(
            worker, forum, "decline", now, participant_id=forum_queries.numbered(forum.id)[0].row.id
        )
    drawn, next_ = relay_notifications()
    assert ('"1, 2, 3, 4, 5, 6"' in drawn.facts, '"7"' in next_.facts) == (True, True)
    assert drawn.url == f"/forums/{forum.code}/run"

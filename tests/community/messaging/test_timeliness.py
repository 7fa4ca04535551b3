"""People who never sign in get complete, timely messages about their tasks, and no outdated ones."""

from __future__ import annotations

import re
from datetime import timedelta
from types import SimpleNamespace

import pytest

from builders.council import Council
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.inbox.rules import ORDINARY
from micro_projects.community.messaging import adapters, rules, sending
from micro_projects.community.messaging.models import DeliveryChoice, Dispatch
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.roll import resident_actions
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.convening import rescheduling
from micro_projects.deliberation.council.notifications import MOVED
from micro_projects.deliberation.council.seats import actions as seat_actions
from micro_projects.deliberation.discussion import notifications as discussion_notifications
from micro_projects.disclosure.log.models import Notice
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.neighbourhood.exchange import notifications as exchange_notifications
from micro_projects.neighbourhood.mediation import notifications as mediation_notifications
from micro_projects.proposals.proposal import notifications as proposal_notifications
from micro_projects.server.scheduler import tick
from micro_projects.voting.codes import notifications as code_notifications
from micro_projects.voting.paper import notifications as paper_notifications
from micro_projects.voting.trustees import notifications as trustee_notifications
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]
PHONE, NUMBER = "13900000001", "11010519491231002X"
ANSWER = "请在%(until)s以前答复。"


@pytest.fixture
def story(inside, clock, founded):
    return VotingScenario(inside, clock, founded)


@pytest.fixture
def person(story):
    """On the roll with a telephone, and without an account."""
    with begin_write() as at:
        resident = people_actions.add_person(CLOCK_ACTOR, "周一", at, phone=PHONE, national_id=NUMBER)
        people_actions.enrol(story.founded.community, None, resident.id, "9-901", at)
    return resident.id


def deliver_and_list_sms(story, provider, after=timedelta(), phone=PHONE):
    """All that a telephone was sent so far."""
    story.clock.forward(after)
    tick(story.app)
    while sending.send_due(story.app, adapters.configured(story.app.extensions["settings"])):
        pass
    db.session.rollback()
    return [text for to, text in provider.sms if to == phone]


def test_change_on_behalf_of_resident_notifies_immediately(story, person, provider, client):
    worker, place = story.actor("worker1"), story.founded.place()
    with begin_write() as at:
        activation_actions.set_credentials(person, "", "hash", at)
    with begin_write() as at:
        activation_actions.issue(worker, place, drawn := activation_actions.generate_codes([person]), at)
    client.post("/activate", data={"code": drawn[person]})
    client.post("/activate/password", data={"password": "三只猫坐在旧沙发上看雨停"})
    assert "通过激活码重设" in deliver_and_list_sms(story, provider)[-1]
    with story.app.test_request_context(), begin_write() as at:
        details = resident_actions.Details(household="9-902")
        resident_actions.correct_resident(worker, place, queries.entry_of(person), details, at)
    assert "已更正您的名册信息" in deliver_and_list_sms(story, provider)[-1]


def test_future_date_counts_as_deadline(story, person, provider):
    with begin_write() as at:
        inbox.send_notification([person], build_message(ANSWER, until={"day": "2020-01-01"}), "/past", at)
        seat_actions.remind(CLOCK_ACTOR, person, at.date() + timedelta(days=30), "FT-LH", at)
    (text,) = deliver_and_list_sms(story, provider)
    assert "您的议事会成员任期" in text


def test_author_is_notified_of_required_answer_without_deadline(story, person, provider):
    story.open_cycle()
    story.ask_for_ideas()
    proposal = story.propose("长者饭堂", 40_000)
    before = len(deliver_and_list_sms(story, provider))
    for send, msgid, expected_count in (
        (proposal_notifications.send, proposal_notifications.RATIFIED, 0),
        (proposal_notifications.send, proposal_notifications.SCREENED_OUT, 1),
        (proposal_notifications.send, proposal_notifications.AMEND, 1),
        (proposal_notifications.send, proposal_notifications.TAKEN_BACK, 1),
        (proposal_notifications.send, proposal_notifications.URGENT, 1),
        (proposal_notifications.send, proposal_notifications.CARRIED, 1),
        (discussion_notifications.send, discussion_notifications.COMMENTED, 0),
        (discussion_notifications.send, discussion_notifications.MERGE_OFFERED, 1),
    ):
        with begin_write() as at:
            send([person], msgid, proposal, at)
        before += expected_count
        assert len(deliver_and_list_sms(story, provider)) == before, msgid


@pytest.mark.parametrize(
    "due",
    [
        pytest.param("尚未登记张贴，请于今日张贴", marks=pytest.mark.not_posted),
        "已期满，请于今日中午12点前核对",
    ],
)
def test_worker_is_reminded_when_notice_posting_or_objection_box_is_due(story, provider, due):
    with begin_write():
        people_actions.keep_secret(story.actor("worker1").id, "phone", PHONE)
    story.open_cycle()
    notice = db.session.query(Notice).filter_by(kind="C1").one()
    for _ in range(14):
        deliver_and_list_sms(story, provider, timedelta(days=1))
    assert f"公示{notice.code}{due}" in "".join(deliver_and_list_sms(story, provider))


def test_confidential_case_notifies_immediately_at_most_daily(story, person, provider):
    for after, so_far in ((timedelta(), 1), (timedelta(hours=1), 1), (timedelta(hours=23), 2)):
        story.clock.forward(after)
        with begin_write() as at:
            mediation_notifications.tell([person, None], at)
        assert len(deliver_and_list_sms(story, provider)) == so_far


def test_queued_message_is_dropped_once_its_deadline_passes(story, person, provider):
    provider.answers += [503]
    with begin_write() as at:
        inbox.send_notification([person], build_message(ANSWER, until=at + timedelta(hours=1)), "/soon", at)
    deliver_and_list_sms(story, provider)
    provider.told.clear()
    with begin_write() as at:
        late = build_message("应在%(until)s前办完，已经逾期。", until=at - timedelta(days=1))
        inbox.send_notification([person], late, "/late", at, at_once=True)
    (text,) = deliver_and_list_sms(story, provider, timedelta(hours=2))
    assert "已经逾期" in text
    assert sorted(dispatch.state for dispatch in db.session.query(Dispatch)) == ["late", "sent"]


@pytest.mark.each_database
def test_person_without_inbox_gets_one_sms_per_subject(story, person, provider):
    other = story.actor("resident02").id
    with begin_write() as at:
        for n in range(rules.APART + 3):
            inbox.send_notification(
                [person, other], build_message(ANSWER, until=at + timedelta(days=2)), f"/matter/{n}", at
            )
    texts = deliver_and_list_sms(story, provider)
    assert sorted(int(re.search(r"/matter/(\d)", text)[1]) for text in texts) == [*range(rules.APART + 1)]
    assert sum("还有 2 条" in text for text in texts) == 1
    assert len(provider.sms) == len(texts) + 1, "one for who has an account"


def test_only_latest_notification_per_subject_is_sent(story, person, provider):
    with begin_write() as at:
        for venue in ("活动室", "图书室"):
            starts = {"moment": (at + timedelta(days=3)).astimezone(ZONE).isoformat()}
            inbox.send_notification(
                [person], build_message(MOVED, session="S1", at=starts, venue=venue, reason="维修"), "/s", at
            )
    (text,) = deliver_and_list_sms(story, provider)
    assert "图书室" in text


def test_newer_notification_replaces_one_queued_for_digest(story, person, provider):
    with begin_write() as at:
        db.session.add(DeliveryChoice(person_id=person, channel="sms", least=ORDINARY))
        for venue, at_once in (("活动室", False), ("图书室", True)):
            inbox.send_notification(
                [person], build_message("改在%(venue)s。", venue=venue), "/s", at, at_once=at_once
            )
    (text,) = deliver_and_list_sms(story, provider)
    assert "图书室" in text


def test_voter_is_notified_immediately_of_actions_on_their_vote(story, person, provider):
    round_ = SimpleNamespace(code="R1", unit="person", place_id=story.founded.community)
    with begin_write() as at:
        code_notifications.printed([person], round_, at)
        code_notifications.checked_in([person], round_, SimpleNamespace(venue="活动室"), at)
        paper_notifications.handed_in([person], round_, at)
    assert len(deliver_and_list_sms(story, provider)) == 3


@pytest.mark.parametrize("step", ["take", "give_back"])
@pytest.mark.parametrize("hours", [1, -1])
def test_awaited_trustee_is_notified_even_after_deadline(story, person, provider, step, hours):
    provider.answers += [503]
    with begin_write() as at:
        until = at + timedelta(hours=hours)
        trustee_notifications.ask([person], SimpleNamespace(code="R1", opens_at=until), "", step, until, at)
    deliver_and_list_sms(story, provider)
    provider.told.clear()
    (text,) = deliver_and_list_sms(story, provider, timedelta(hours=2))
    assert "/rounds/R1/key" in text


def test_overdue_notifications_are_sent_by_default(story, person, provider):
    proposal = SimpleNamespace(code="P1", title="长者饭堂")
    question = SimpleNamespace(token="q", answer_by=None)
    with begin_write() as at:
        discussion_notifications.send_about_question(
            [person], discussion_notifications.ANSWER_LATE, proposal, question, at
        )
        proposal_notifications.send(
            [person], proposal_notifications.APPEAL_LATE, proposal, at, until=at - timedelta(hours=1)
        )
        proposal_notifications.send([person], proposal_notifications.OVERDUE, proposal, at, step="初审")
    assert len(deliver_and_list_sms(story, provider)) == 3
    with begin_write() as at:
        discussion_notifications.send([person], discussion_notifications.OPINION_LATE, proposal, at)
        discussion_notifications.send([person], discussion_notifications.LEGALITY_LATE, proposal, at)
        mediation_notifications.remind([person], "FT-LH", at)
        exchange_notifications.about_need(
            [person], exchange_notifications.UNSEEN, SimpleNamespace(code="N1"), at
        )
    assert len(deliver_and_list_sms(story, provider)) == 7


@pytest.mark.parametrize("cancelled", [False, True])
def test_pending_invitation_is_dropped_when_meeting_moves_or_is_cancelled(story, provider, cancelled):
    council = Council(story.app, story.clock, story.founded)
    with begin_write():
        people_actions.keep_secret(council.member(1).id, "phone", PHONE)
    story.clock.move_to(story.clock.now().astimezone(ZONE).replace(hour=22))
    council.convene("楼道", days=5)
    assert deliver_and_list_sms(story, provider) == []
    with begin_write() as at:
        if cancelled:
            convening_actions.cancel(council.moderator, council.session, "台风", at)
        else:
            rescheduling.move(
                council.moderator, council.session, at + timedelta(days=6), "图书室", "", "台风", at
            )
    (text,) = deliver_and_list_sms(story, provider, timedelta(hours=11))
    assert "台风" in text

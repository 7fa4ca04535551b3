"""Tasks, pages and notifications show the enforced deadlines for approval, review and carry-over."""

from dataclasses import replace
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.cycles import opened
from micro_projects.community.inbox.models import Notification
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.convening import rescheduling
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import actions, notifications
from micro_projects.proposals.screening import decision_actions
from micro_projects.proposals.screening.decision_actions import Ruling
from micro_projects.server.scheduler import tick
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.task_lists import find_task_lines

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]
YES = Ruling(True, "福田坊街办纪〔2026〕12号", None, "")
NO = replace(YES, approved=False, ground="safety", reason="不符合消防强制性标准。")
AHEAD = timedelta(days=Ruleset().convene_days)


def sign_in(client, login):
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def notified_person_ids(msgid):
    return list(db.session.scalars(select(Notification.person_id).where(Notification.msgid == msgid)))


def test_approval_deadline_runs_from_end_of_result_notice(story, client):
    proposal = story.selected(over=False)
    page = f"/proposals/{proposal.code}"

    def approval_task(login):
        return next(iter(find_task_lines(story.as_(login), story.now, "proposal.decide")), None)

    assert (approval_task("officer")["waits"], approval_task("officer")["deadline"]) == (True, None)
    sign_in(client, "officer")
    assert "暂无法审定" in client.get(f"{page}/decision").text
    while approval_task("officer")["waits"]:
        story.pass_days(1)
    until = approval_task("officer")["deadline"]
    story.clock.move_to(until - timedelta(seconds=1))
    assert not approval_task("officer")["late"]
    assert approval_task("district") is None
    with pytest.raises(Refused) as early, begin_write() as now:
        decision_actions.decide(story.as_("district"), proposal, YES, now)
    assert early.value.refusal.code == "not_yet_overdue"
    sign_in(client, "officer")
    assert f"应在{last_minute(until)}前审定" in client.get(f"{page}/decision").text
    assert f"街道将在{last_minute(until)}前完成审定" in client.get(page).text

    story.clock.move_to(until)
    assert approval_task("officer")["late"]
    assert approval_task("district")["deadline"] == until
    assert "现已逾期" in client.get(page).text
    with begin_write() as now:
        decision_actions.decide(story.as_("district"), proposal, YES, now)


def test_council_is_shown_deadline_for_requesting_district_review(story, client):
    proposal = story.selected()
    with begin_write() as now:
        decision_actions.decide(story.as_("officer"), proposal, NO, now)
    (line,) = find_task_lines(story.as_("moderator"), story.now, "请通知开会")
    until = last_minute(line["deadline"] + AHEAD)
    assert story.as_("moderator").id in notified_person_ids(notifications.ASK_COMES)
    assert f"议事会可在{until}前提请区里复议一次" in client.get(f"/proposals/{proposal.code}").text
    sign_in(client, "moderator")
    form = client.get(line["url"]).text
    assert f"<strong>须在{until}前表决" in form
    assert f"须在{until}前表决，请在此之前" in form
    for at, state in (
        (line["deadline"] + AHEAD - timedelta(seconds=1), "refused"),
        (line["deadline"] + AHEAD, "refused_finally"),
    ):
        story.clock.move_to(at)
        tick(story.app)
        db.session.rollback()
        assert proposal.state == state


def test_no_session_task_after_council_declines_district_review(story):
    proposal = story.selected()
    with begin_write() as now:
        decision_actions.decide(story.as_("officer"), proposal, NO, now)
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.ask_district", proposal.id, "lose", story.as_("moderator"), now
        )
    assert find_task_lines(story.as_("moderator"), story.now, "请通知开会") == []


def test_agenda_supplement_form_shows_district_review_deadline(story, client):
    proposal, chair = story.selected(), story.as_("moderator")
    with begin_write() as now:
        session = convening_actions.convene(
            chair, story.founded.place(), now + timedelta(days=9), "二楼", now, topics=["楼道"]
        )
        decision_actions.decide(story.as_("officer"), proposal, NO, now)
    until = last_minute(decision_actions.get_referral_deadline(proposal))
    sign_in(client, "moderator")
    assert f"（须在{until}前表决）" in client.get(f"/sessions/{session.code}/supplement").text


def test_session_after_review_deadline_creates_rescheduling_task(story):
    proposal, chair = story.selected(), story.as_("moderator")
    with begin_write() as now:
        decision_actions.decide(story.as_("officer"), proposal, NO, now)
    until = decision_actions.get_referral_deadline(proposal)
    with begin_write() as now:
        session = convening_actions.convene(
            chair, story.founded.place(), until + timedelta(hours=19), "二楼", now
        )
    assert [task["deadline"] for task in find_task_lines(chair, story.now, "请改期")] == [until - AHEAD]
    assert find_task_lines(chair, until - AHEAD, "请改期") == [], "too late to move it in time"
    with begin_write() as now:
        rescheduling.move(chair, session, until - timedelta(hours=5), "二楼", "", "赶在期限以前", now)
    assert find_task_lines(chair, story.now, "请改期") == []


@pytest.mark.parametrize("lapsed", [False, True])
def test_author_is_notified_when_deferred_proposal_can_be_carried_over(story, client, lapsed):
    proposal, author = story.deliberating(), story.as_("resident01")
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "defer", story.as_("moderator"), now
        )
        if lapsed:
            actions.lapse(CLOCK_ACTOR, proposal, now)
    assert notified_person_ids(notifications.LAPSED_DEFERRED) == [author.id] * lapsed
    assert ("再次提出，原有附议保留" in client.get(f"/proposals/{proposal.code}").text) is lapsed
    following = opened(story.founded, story.now, year=2027).id
    story.pass_days(1)
    assert notified_person_ids(notifications.TO_CARRY) == []  # its rule pack is still on notice
    story.pass_days(13)
    assert notified_person_ids(notifications.TO_CARRY) == [author.id]
    sign_in(client, "resident01")
    assert "可连同附议转入2027年第1批" in client.get("/letters").text
    with begin_write() as now:
        actions.carry(author, proposal, cycle_queries.by_id(following), now)
    story.pass_days(30)
    assert notified_person_ids(notifications.TO_CARRY) == [author.id]
    assert "再次提出，原有附议保留" not in client.get(f"/proposals/{proposal.code}").text


def test_carry_over_reminder_is_sent_twice_and_offer_ends_with_window(story, client):
    proposal = story.deliberating()
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "defer", story.as_("moderator"), now
        )
    until = cycle_queries.phases(opened(story.founded, story.now, year=2027).id)["proposing"].ends_at
    story.pass_days((until - story.now).days + 1)
    assert notified_person_ids(notifications.TO_CARRY) == [proposal.author_id] * 2
    with begin_write() as now:
        actions.lapse(CLOCK_ACTOR, proposal, now)
    assert (
        notified_person_ids(notifications.LAPSED_DEFERRED),
        notified_person_ids(notifications.LAPSED),
    ) == ([], [proposal.author_id])
    assert "再次提出，原有附议保留" not in client.get(f"/proposals/{proposal.code}").text

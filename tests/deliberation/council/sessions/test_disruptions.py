"""Cancelling, withdrawing, postponing, adjourning, referring and voiding, through the pages."""

from __future__ import annotations

from datetime import date, timedelta

import pytest

from builders import conditions, cycles
from builders.council import Council, FakeAgendaSource
from builders.page_navigation import Person, is_expanded, published_facts
from builders.proposals import Story
from micro_projects.community.inbox.models import Notification
from micro_projects.community.inbox.rules import DEADLINE
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.petitions import actions as petition_actions
from micro_projects.deliberation.council.seats import election_actions, member_actions
from micro_projects.deliberation.council.seats import queries as seat_queries
from micro_projects.deliberation.council.sessions import petition_queries, queries
from micro_projects.disclosure.log.models import ContentPart
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write
from support.lookups import list_latest_entries

pytestmark = [pytest.mark.founded, pytest.mark.integration]
NEW, CALL, CANCEL = "/c/FT-LH/sessions/new", "下一步：预览将公开的通知", "取消会议，并通知全体成员"


def disclosed(council: Council) -> list[str]:
    """What the community disclosed, newest first."""
    return [e.kind for e in list_latest_entries(council.founded.place().path, 20)]


def test_attendees_are_notified_of_move_or_cancellation(council: Council) -> None:
    story = Story(council.app, council.clock, council.founded).begin()
    proposal = story.deliberating()
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
    council.convene()
    chair, author, listener = (Person(council.app, n) for n in ("moderator", "resident01", "resident09"))
    here = f"/sessions/{council.code}"
    listener.press(here, "报名旁听")
    today = f"{council.now:%Y-%m-%d}T23:00"
    early = chair.press(here, "改期，并通知全体成员", 422, starts_at=today, reason="会议室漏水")
    assert (early.text.count("至少"), early.html.count("会议室漏水")) == (1, 1)
    chair.press(here, "改期，并通知全体成员", venue="三楼", reason="会议室漏水")
    empty = chair.press(here, CANCEL, 422)
    assert is_expanded(empty, "取消会议")
    after = chair.press(empty, CANCEL, reason="台风")
    assert "会议已取消" in after.text
    assert "原因：台风" in after.text
    assert "将表决的动议" not in after.text
    assert disclosed(council)[0] == "session.cancelled"
    for person in (author, listener):
        inbox = person.open("/letters").text
        assert ("会议室漏水" in inbox, "取消：台风" in inbox) == (True, True)
    assert {
        notification.weight
        for notification in db.session.query(Notification).filter(Notification.msgid.contains("取消"))
    } == {DEADLINE}
    assert db.session.query(ContentPart).filter_by(name="said-1", body="台风".encode()).count() == 1


def test_cancelled_session_does_not_satisfy_petition(council: Council) -> None:
    with begin_write() as now:
        required = petition_actions.start(council.member(1), council.founded.place(), "电梯", now)
        for n in range(2, 6):
            petition_actions.sign(council.member(n), required, now)
    chair = Person(council.app, "moderator")
    first = chair.press(NEW, CALL, starts_at="2026-03-09T19:00", venue="二楼", topics="楼道")
    assert "电梯" not in chair.open(NEW).text
    assert "电梯" not in chair.open("/desk").text
    chair.press(first, CANCEL, reason="台风")
    assert "成员要求就“电梯”开会" in chair.open("/desk").text
    second = chair.press(NEW, CALL, starts_at="2026-03-10T19:00", venue="二楼")
    assert (second.text.count("电梯"), second.text.count("楼道")) == (1, 1)
    assert not petition_queries.unmet(council.founded.place().id)


def test_pages_withdraw_motion_cancel_secret_vote_defer_item_and_adjourn(council: Council) -> None:
    council.convene("楼道", "停车")
    council.open(14)
    council.open_item()
    chair, member = Person(council.app, "moderator"), Person(council.app, "council01")
    chair_url, seat = f"/sessions/{council.code}/chair", f"/sessions/{council.code}/seat"
    council.move("main", "每天清理。")
    stale = chair.open(chair_url)
    assert "动议人撤回" in member.press(seat, "撤回我的动议").text
    noted = f"登记{council.member(1).name}撤回动议"
    chair.press(stale, noted, 409)
    council.move("main", "每月清理。")
    chair.press(chair_url, noted)
    council.move("main", "每周清理。")
    council.second(3)
    chair.press(chair_url, "发起表决", form="secret")
    member.press(seat, "赞成")
    again = chair.press(chair_url, "停止无记名表决，重新表决")
    assert "下一项表决：每周清理。" in again.text
    assert "您已投票，此处不再显示" not in member.open(seat).text
    member.press(seat, "我要发言")
    assert "下一项：停车" in chair.press(again, "本项留待下次会议").text
    assert [m.state for m in council.hall.motions] == ["withdrawn", "withdrawn", "lapsed"]
    assert "撤回发言申请" not in member.open(seat).text
    assert "宣布休会" not in chair.open(chair_url).text
    council.go(14)
    ended = chair.press(chair_url, "人数不足，宣布休会")
    assert "会议中途人数不足，已经休会" in ended.text
    chair.client.set_cookie("lang", "en", domain="127.0.0.1")
    assert "was adjourned because too few members remained" in chair.open(ended.path).text
    assert "session.adjourned" in disclosed(council)
    assert str(chair.open(NEW).form("/new").values["topics"]).split() == ["楼道", "停车"]


def test_subdistrict_decides_each_referred_item(council: Council) -> None:
    council.convene("楼道", "停车")
    council.open(21)
    chair, officer = Person(council.app, "moderator"), Person(council.app, "officer")
    here = f"/sessions/{council.code}"
    for item in (1, 2):
        for n in range(5, 22):
            council.recuse(n, item)
        council.open_item(item)
        council.move("main", f"办第{item}件。", item=item)
        council.second(item)
        chair.press(f"{here}/chair", "发起表决")
    council.close()
    assert "同意该动议" not in chair.open(here).text
    assert officer.open("/desk").html.count('data-step="session.decide_in_office"') == 2
    long = officer.press(here, "不同意", 422, nth=1, reason="长" * 401)
    assert [str(f.values["reason"]).strip() for f in long.forms if f.action.endswith("/office")] == [
        "",
        "长" * 401,
    ]
    stale = officer.open(here)
    officer.press(long, "不同意", nth=1, reason="没有车位。")
    assert "另一个理由" in officer.press(stale, "同意该动议", 409, nth=1, reason="另一个理由").text
    after = officer.press(here, "同意该动议", reason="可以办。")
    assert [m.state for m in council.hall.motions] == ["granted", "denied"]
    assert "街道的理由：没有车位。" in after.text
    assert "2项转交" in after.text
    assert disclosed(council)[:2] == ["motion.decided_in_office"] * 2
    assert "对移交街道的第" not in officer.open("/desk").text


@pytest.mark.parametrize(("button", "aside"), [("同意该动议", True), ("不同意", False)])
def test_a_recusal_that_the_sub_district_decided_holds_at_the_next_session(
    council: Council, waiting: FakeAgendaSource, button: str, aside: bool
) -> None:
    council.convene()
    council.challenge(3)
    council.open(21)
    for n in range(6, 22):
        council.recuse(n)
    council.open_item()
    assert council.call() == "to_office"
    council.close()
    Person(council.app, "officer").press(f"/sessions/{council.code}", button, reason="看过工商登记。")
    council.convene()
    assert council.hall.recused(council.item()) == ({council.member(3).id} if aside else set())


def test_pages_show_challenge_results_and_rejected_cycle(council: Council) -> None:
    with begin_write() as now:
        dates = cycles.dates(now + timedelta(days=20))
        cycle_actions.plan(council.moderator, council.founded.place(), 2026, Ruleset(), dates, now)
    with council.app.test_request_context():
        council.convene()
    council.challenge(3)
    council.challenge(4)
    council.open()
    chair, chair_url = Person(council.app, "moderator"), f"/sessions/{council.code}/chair"
    chair.press(chair_url, "开始第1项")
    chair.press(chair.press(chair.press(chair_url, "发起表决"), "全体赞成"), "宣布结果")
    for motion in (2, 3):
        chair.press(chair_url, "发起表决")
        council.vote(motion, no=range(5, 17))
        chair.press(chair_url, "宣布结果")
    recusals = chair.open(f"/sessions/{council.code}/recusals").text
    assert f"会议决定回避 有人提出{council.member(3).name}" in recusals
    assert f"会议决定不必回避 有人提出{council.member(4).name}" in recusals
    year = chair.open("/c/FT-LH/2026")
    assert "本批次未启动" in year.text
    assert year.link("/c/FT-LH/cycles/new")


def test_by_election_can_be_voided_before_or_after_count(council: Council) -> None:
    place, here = council.founded.place(), "/c/FT-LH/council/seats/5"
    with begin_write() as now:
        member_actions.resign(council.member(5), place, date(2026, 3, 3), now)

    def announce() -> None:
        details = ("elected", date(2026, 3, 4), "二楼", date(2030, 1, 1), ["resident05"])
        with begin_write() as now:
            election_actions.announce(
                council.as_("worker1"), place, seat_queries.seat(place.id, 5), *details, now
            )

    announce()
    worker = Person(council.app, "worker1")
    empty = worker.press(here, "登记为无效，重新补选", 422)
    assert is_expanded(empty, "补选未能举行")
    assert "台风" in worker.press(empty, "登记为无效，重新补选", reason="台风").text
    assert "公告补选 · 议事会第5席" in worker.open("/desk").text
    announce()
    council.clock.forward(timedelta(days=2))
    worker, affairs = Person(council.app, "worker1"), Person(council.app, "affairs")
    counted = worker.press(here, "录入结果", entitled="100", took_part="60", **{"votes-1": "55"})
    assert "不予确认" not in counted.text
    empty = affairs.press(here, "不予确认，重新补选", 422)
    assert is_expanded(empty, "补选未按公告举行")
    assert "没有当众计票" in affairs.press(empty, "不予确认，重新补选", reason="没有当众计票").text
    assert disclosed(council).count("seat.by_election_void") == 2
    assert seat_queries.open_vacancy(seat_queries.seat(place.id, 5).id) is not None


def test_an_interest_that_ended_stays_in_the_register(council: Council) -> None:
    member, here = Person(council.app, "council01"), "/c/FT-LH/council/interests"
    member.press(here, "申报并公开", kind="property", text="三号楼的一间商铺")
    assert "三号楼的一间商铺" not in member.press(here, "终止此项申报", nth=-1).text
    assert disclosed(council)[:2] == ["member.interests"] * 2
    assert "三号楼的一间商铺" in member.open("/c/FT-LH/council/register").text


@pytest.mark.parametrize("opened", [True, False])
def test_abandoned_quorate_session_is_not_reported_as_inquorate(council: Council, opened: bool) -> None:
    council.convene("楼道")
    if opened:
        council.open(16)
    else:
        council.begin()
        council.come(*range(1, 17))
    council.pass_days(1 if opened else 10)
    assert queries.without_quorum(council.founded.community) == [False]
    (facts,) = published_facts("session.adjourned" if opened else "session.unrecorded")
    assert "needed" not in facts
    resident = Person(council.app, "resident01")
    for path in (f"/sessions/{council.code}", "/c/FT-LH/sessions"):
        page = resident.open(path).text
        assert not any(phrase in page for phrase in ("会议未能召开", "人数不足，"))
    for login, part in (("resident01", "live"), ("moderator", "projector"), ("moderator", "chair")):
        page = Person(council.app, login).open(f"/sessions/{council.code}/{part}").text
        assert "会议已经结束" in page
        assert "人数不足" not in page

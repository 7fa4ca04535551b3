"""Mutual help over HTTP: agreements, offers, needs, confirmation and failure paths."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders import counter
from builders.visitors import Visits
from micro_projects.community.audit_trail import queries as audit_trail_queries
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import integrity
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.actions import enrol
from micro_projects.community.people.roll import actions as roll_actions
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.demo.founding import again
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.neighbourhood.exchange import queries
from micro_projects.web.formatting import ZONE, last_minute
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.statements import record_statements

pytestmark = pytest.mark.integration

NEED_TEXT = "妈妈下不了楼，头发长了，请打 13800138000"


def create_partner(
    visits: Visits, login: str = "contractor1", name: str = "福田理发店", start: int = 0, end: int = 100
) -> str:
    """An agreement that is signed; the address of its page."""
    today = visits.clock.now().date()
    url = visits.sends(
        "committee",
        "/c/FT-LH/partners/new",
        name=name,
        login=login,
        contact="莲花路 8 号",
        terms="每月上门理发两次，社区提供场地",
        from_on=(today + timedelta(days=start)).isoformat(),
        until_on=(today + timedelta(days=end)).isoformat(),
    )
    visits.sees("", url, 404)  # nobody signed it yet
    visits.sends(login, f"{url}/sign")
    return url


def register_need(visits: Visits, who: str = "resident05") -> str:
    """What a resident needs; the address of its page."""
    return visits.sends(who, "/c/FT-LH/needs/new", category="care", text=NEED_TEXT)


def create_listed_need(visits: Visits) -> str:
    """The same, on the list of services."""
    url = register_need(visits)
    visits.sends("worker1", f"{url}/list", title="上门理发", category="care", offer="0")
    return url


@pytest.mark.each_database
@pytest.mark.fast
def test_need_is_listed_taken_by_partner_finished_and_confirmed(visits: Visits) -> None:
    partner_url = create_partner(visits)
    visits.sends("contractor1", f"{partner_url}/offers", category="care", text="上门理发，每月两次")
    assert "上门理发，每月两次" in visits.sees("", "/c/FT-LH/exchange")
    url = register_need(visits)
    visits.sees("", url, 404)  # not before somebody looked at it
    assert "审核居民需求" in visits.sees("worker1", "/desk")
    page = visits.sees("worker1", url)
    assert "妈妈下不了楼" in page
    assert "福田理发店：上门理发" in page
    offer_id = str(db.session.scalar(db.text("SELECT id FROM partner_offer")))
    visits.sends("worker1", f"{url}/list", 422, title="上门理发", category="care", offer="999")
    visits.sends("worker1", f"{url}/list", title="上门理发", category="care", offer=offer_id)
    for who in ("", "resident06", "contractor1"):
        page = visits.sees(who, url)
        assert "上门理发" in page
        assert "妈妈" not in page
    visits.sends("contractor1", f"{url}/take")
    assert "妈妈下不了楼" in visits.sees("contractor1", url)
    assert "莲花路 8 号" in visits.sees("resident05", url)
    assert "完成您单位认领的服务" in visits.sees("contractor1", "/desk")
    visits.sends("contractor1", f"{url}/finish", text="周六上午理好了")
    visits.sends("resident06", f"{url}/reply", 403, done="3")
    visits.sends("resident05", f"{url}/reply", done="3")
    assert "居民已确认完成" in visits.sees("", url)
    assert "妈妈" not in visits.sees("contractor1", url)  # it is done: nothing more to know
    assert "满意" in visits.sees("", "/c/FT-LH/exchange?show=over")
    with record_statements() as statements:
        visits.browser("").get("/c/FT-LH/exchange")
        visits.browser("").get(url)
        visits.browser("").get(partner_url)
    assert len(statements) <= 3 * 8 - 4
    for row in db.session.execute(db.text("SELECT * FROM need")):  # sealed under the resident's key
        assert "妈妈" not in str(row)
        assert "妈妈".encode() not in b"".join(cell for cell in row if isinstance(cell, bytes))


def test_unclaimed_need_becomes_draft_proposal_with_text_and_history(visits: Visits) -> None:
    url = create_listed_need(visits)
    visits.sends("resident05", f"{url}/propose", 409)  # there is still time
    visits.days(14)
    assert "到期无单位认领" in visits.sees("", url)
    assert "暂无单位认领，可转为提案" in visits.sees("resident05", "/desk")
    visits.sends("resident06", f"{url}/propose", 403)
    for who in ("resident05", "worker1"):  # the words were written under the promise that they are not public
        assert "提交后，这些内容和提案人均会公开" in visits.sees(who, url)
    draft = visits.sends("resident05", f"{url}/propose")
    page = visits.browser("resident05").get(draft).get_data(as_text=True)
    for expected in ("上门理发", "妈妈下不了楼", "列入服务项目", "到期无单位认领"):
        assert expected in page
    assert "已转为提案" not in visits.sees("", url)
    assert draft.split("/")[-2] not in visits.browser("").get(url).get_data(as_text=True)  # its author's
    code = draft.split("/")[-2]

    def users_seeing_draft_link() -> list[str]:
        return [
            who
            for who in ("", "resident05", "worker1", "committee")
            if code in visits.browser(who).get(url).text
        ]

    assert users_seeing_draft_link() == ["resident05", "worker1"]
    visits.sends("resident05", f"/proposals/{code}/withdraw")
    assert users_seeing_draft_link() == ["resident05", "worker1"]


def test_need_is_relisted_when_given_up_overdue_or_rejected(visits: Visits) -> None:
    create_partner(visits)
    url = create_listed_need(visits)
    visits.sends("resident06", f"{url}/take", 403)  # no partner
    visits.sends("contractor1", f"{url}/take")
    visits.sends("contractor1", f"{url}/give-up", **{"no-text": "师傅病了"})
    assert "师傅病了" in visits.sees("", url)
    visits.sends("contractor1", f"{url}/take")
    visits.days(30)
    page = visits.sees("", url)
    assert "到期未登记完成，退回列表" in page
    assert "待单位认领" in page
    visits.sends("contractor1", f"{url}/take")
    visits.sends("contractor1", f"{url}/finish", text="理好了")
    visits.sends("resident05", f"{url}/reply", done="0")
    assert "居民反馈未办好，退回列表" in visits.sees("", url)
    visits.sends("contractor1", f"{url}/take")
    taken_on = visits.clock.now().date()
    visits.days(2)
    visits.sends("contractor1", f"{url}/finish", text="这次理好了", happened_on=taken_on)
    assert "录入）" in visits.sees("", url)
    visits.days(14)
    assert "居民未回复" in visits.sees("", url)


@pytest.mark.fast
def test_partner_cannot_confirm_own_service_or_take_own_need(visits: Visits) -> None:
    create_partner(visits, "worker1")
    url = create_listed_need(visits)
    visits.sends("worker1", f"{url}/take")
    visits.sends("worker1", f"{url}/finish", text="理好了")
    visits.sends("worker1", f"{url}/reply", 403, done="3")
    visits.sends("worker2", f"{url}/reply", done="3")  # at the counter, for the resident
    create_partner(visits, "resident05", "老年协会")
    url = create_listed_need(visits)
    visits.sends("resident05", f"{url}/take", 403)  # one's own


def test_expired_agreement_ends_automatically_and_releases_needs(visits: Visits) -> None:
    partner_url = create_partner(visits)
    visits.days(85)
    url = create_listed_need(visits)
    visits.sends("contractor1", f"{url}/take")
    visits.days(15)
    assert "协议结束" in visits.sees("", partner_url)
    assert "单位协议结束，退回列表" in visits.sees("", url)
    visits.sends("contractor1", f"{url}/take", 403)
    messages = db.session.scalars(db.select(Notification.msgid)).all()
    assert any("共建协议已结束" in msgid for msgid in messages)


@pytest.mark.parametrize("seconds", [7, 95, 3 * 3600])
def test_relisted_need_deadline_does_not_depend_on_scheduler_delay(visits: Visits, seconds: int) -> None:
    ends = midnight(visits.clock.now().date(), ZONE, later=10)
    create_partner(visits, end=10)
    url = create_listed_need(visits)
    visits.sends("contractor1", f"{url}/take")
    visits.clock.move_to(ends + timedelta(seconds=seconds))
    visits.days(0)
    assert last_minute(ends + timedelta(days=15), lang="zh") in visits.sees("", url)


def test_agreement_is_validated_and_can_be_declined_expire_or_be_ended(visits: Visits) -> None:
    today = visits.clock.now().date()
    typed = {
        "name": "书店",
        "login": "contractor2",
        "contact": "书店",
        "terms": "借书",
        "from_on": today.isoformat(),
    }
    until = {"until_on": (today + timedelta(days=90)).isoformat()}
    new = "/c/FT-LH/partners/new"
    assert (
        read_refusal(visits.sends("committee", new, 422, **typed, until_on=today.isoformat()))
        == "partner_term"
    )
    assert (
        read_refusal(visits.sends("committee", new, 422, **typed | {"login": "nobody"}, **until))
        == "no_account"
    )
    visits.sends("resident05", new, 403, **typed, **until)
    first = visits.sends("committee", new, **typed, **until)
    visits.sends("contractor1", f"{first}/sign", 404)
    visits.sends("contractor2", f"{first}/decline")
    second = visits.sends("committee", new, **typed | {"name": "书店二"}, **until)
    visits.days(31)
    visits.sends("contractor2", f"{second}/sign", 409)
    partner_url = create_partner(visits)
    visits.sends("committee", f"{partner_url}/end", 422, reason="")
    visits.sends("committee", f"{partner_url}/end", reason="店面搬走了")
    assert "店面搬走了" in visits.sees("", partner_url)


def test_unreviewed_need_escalates_to_committee_which_can_decline_it(visits: Visits) -> None:
    url = register_need(visits)
    visits.days(7)
    assert "到期尚无社区工作者的审核记录" in " ".join(db.session.scalars(db.select(Notification.msgid)))
    assert "仅该居民和社区工作人员可见" in visits.sees("committee", url)
    visits.sends("committee", f"{url}/decline", **{"no-text": "理发店已经可以上门，电话在服务清单里"})
    assert "电话在服务清单里" in visits.sees("worker1", url)
    assert "电话在服务清单里" in visits.sees("resident05", url)
    visits.sees("", url, 404)
    for _ in range(5):
        register_need(visits)
    assert "您已有5项需求尚未办结" in visits.sends(
        "resident05", "/c/FT-LH/needs/new", 409, category="care", text="x"
    )
    visits.sends("neighbour01", "/c/FT-LH/needs/new", 403, category="care", text=NEED_TEXT)


def test_partner_assembly_link_prefills_session_form(visits: Visits) -> None:
    create_partner(visits)
    page = visits.browser("moderator").get("/c/FT-LH/exchange").get_data(as_text=True)
    link = next(part.split('"')[0] for part in page.split('href="') if "/sessions/new?topics=" in part)
    form = visits.browser("moderator").get(link.replace("&amp;", "&")).get_data(as_text=True)
    assert "上半年会议" in form
    assert "轮值副主席：福田理发店" in form
    assert "/sessions/new?topics=" not in visits.browser("resident05").get("/c/FT-LH/exchange").get_data(
        as_text=True
    )
    when = (visits.clock.now() + timedelta(days=14)).strftime("%Y-%m-%dT%H:%M")
    topics = f"大邻里联盟{visits.clock.now().year}年上半年会议"
    visits.sends("moderator", "/c/FT-LH/sessions/new", starts_at=when, venue="二楼", topics=topics)
    assert "尚未召开" not in visits.sees("", "/c/FT-LH/exchange")


@pytest.mark.each_database
@pytest.mark.parametrize(("first", "second", "number"), [("", "的落实情况", -2), ("的筹备", "暨联席会", -1)])
def test_assembly_session_is_matched_by_exact_topic_then_latest_prefix(
    visits: Visits, first: str, second: str, number: int
) -> None:
    create_partner(visits)
    topic = f"大邻里联盟{visits.clock.now().year}年上半年会议"
    for days, more in ((14, first), (28, second)):
        when = (visits.clock.now() + timedelta(days=days)).strftime("%Y-%m-%dT%H:%M")
        visits.sends("moderator", "/c/FT-LH/sessions/new", starts_at=when, venue="二楼", topics=topic + more)
    code = db.session.scalars(select(CouncilSession).order_by(CouncilSession.id)).all()[number].code
    assert re.findall(r"/sessions/([\w-]+)", visits.opens("", "/c/FT-LH/exchange").html) == [code]


@pytest.mark.parametrize("who", ["", "resident05", "auditor"])
def test_mutual_help_page_without_partners_shows_empty_state(visits: Visits, who: str) -> None:
    assert "暂无单位签订共建协议" in visits.sees(who, "/c/FT-LH/exchange")


def test_offer_and_need_can_be_withdrawn(visits: Visits) -> None:
    partner_url, url = create_partner(visits), create_listed_need(visits)
    page = visits.presses("contractor1", partner_url, "/offers", category="care", text="每月理发两次")
    stale, taking = visits.opens("contractor1", partner_url), visits.opens("contractor1", url)
    assert "尚未登记资源" in visits.presses("contractor1", page, "/withdraw").text
    assert read_refusal(visits.presses("contractor1", stale, "/withdraw", 422)) == "no_offer"
    assert "/withdraw" not in taking.html
    visits.sends("contractor1", f"{url}/withdraw", 403)
    assert "居民撤回" in visits.presses("resident05", url, "/withdraw").text
    visits.presses("contractor1", taking, "/take", 404)
    lists = visits.sees("", "/c/FT-LH/exchange")
    assert "每月理发两次" not in lists
    assert "上门理发" not in lists


def test_worker_can_withdraw_need_on_behalf_of_resident(visits: Visits) -> None:
    url = create_listed_need(visits)
    assert "居民撤回" in visits.presses("worker1", url, "/withdraw").text
    need = queries.need(url.rpartition("/")[2])
    assert audit_trail_queries.history(need.ref)[-1].on_behalf_of == need.person_id


def test_need_of_resident_removed_from_roll_cannot_become_proposal(visits: Visits) -> None:
    url = create_listed_need(visits)
    visits.days(14)
    with begin_write() as now:
        place, worker = place_queries.place("FT-LH"), again().actor("worker1", now)
        entry = people_queries.entry_of(again().actor("resident05", now).id)
        assert entry is not None
        roll_actions.remove_from_roll(worker, place, entry, "迁出本社区", now)
        if people_queries.entry_of(worker.id) is None:
            enrol(place.id, None, worker.id, "9-101", now)  # who could propose in their own name
    assert read_refusal(visits.sends("worker1", f"{url}/propose", 409)) == "need_left_the_roll"
    assert not any(form.action.endswith("/propose") for form in visits.opens("worker1", url).forms)


@pytest.mark.each_database
@pytest.mark.parametrize(
    ("name", "start", "kept"),
    [("福田理发店", 10, True), ("福田理发店", 11, True), ("福田理发店", 40, False), ("莲花物业", 10, False)],
)
def test_renewed_agreement_keeps_claimed_needs(visits: Visits, name: str, start: int, kept: bool) -> None:
    create_partner(visits, end=10)
    renewed = create_partner(visits, name=name, start=start, end=375)
    visits.days(8)
    url = create_listed_need(visits)
    visits.presses("contractor1", url, "/take")
    visits.days(3)
    assert ("未能办成" not in visits.sees("resident05", "/letters")) == kept
    assert ("上门理发" in visits.sees("", renewed).partition("认领过的服务")[2]) == kept
    visits.sends("contractor1", f"{url}/finish", 303 if kept else 403, text="理好了")


def test_partner_cannot_offer_or_claim_before_agreement_starts(visits: Visits) -> None:
    partner_url = create_partner(visits, start=5)
    visits.sends("contractor1", f"{partner_url}/offers", category="care", text="免费磨刀")
    url = create_listed_need(visits)
    assert "免费磨刀" not in visits.sees("", "/c/FT-LH/exchange")
    assert "代表我单位认领" not in visits.sees("contractor1", url)
    assert read_refusal(visits.sends("contractor1", f"{url}/take", 403)) == "partner_not_in_force"
    assert NEED_TEXT not in visits.sees("contractor1", url)
    visits.days(5)
    assert "免费磨刀" in visits.sees("", "/c/FT-LH/exchange")
    assert "妈妈下不了楼" in visits.presses("contractor1", url, "/take").text


@pytest.mark.each_database
@pytest.mark.parametrize("matched", [True, False])
def test_representative_of_two_partners_claims_for_matching_one(visits: Visits, matched: bool) -> None:
    other, barber = create_partner(visits, name="莲花物业"), create_partner(visits)
    visits.sends("contractor1", f"{barber}/offers", category="care", text="上门理发")
    offer_id = str(db.session.scalar(db.text("SELECT id FROM partner_offer")))
    visits.sends("contractor1", f"{other}/offers", category="care" if matched else "daily", text="代取快递")
    url = register_need(visits)
    visits.sends(
        "worker1", f"{url}/list", title="上门理发", category="care", offer=offer_id if matched else "0"
    )
    assert "代表福田理发店认领" in visits.sees("contractor1", url)
    visits.presses("contractor1", url, "/take")
    assert "福田理发店" in visits.sees("", url)


def proposal_prompts_shown(visits: Visits, url: str) -> set[bool]:
    """On the desk and on the page, of the resident and of a worker."""
    pages = ["/propose" in visits.browser(who).get(url).text for who in ("resident05", "worker1")]
    return {"可转为提案" in visits.sees("resident05", "/desk"), *pages}


@pytest.mark.each_database
def test_need_can_become_proposal_after_proposal_window_closes(visits: Visits) -> None:
    url = create_listed_need(visits)
    visits.days(14)
    assert proposal_prompts_shown(visits, url) == {True}
    assert visits.sees("resident05", "/letters").count("一键转为提案") == 1
    visits.days(60)
    assert proposal_prompts_shown(visits, url) == {True}
    create_listed_need(visits)
    visits.days(14)
    messages = visits.sees("resident05", "/letters")
    assert (messages.count("一键转为提案"), messages.count("该需求将保留在列表中")) == (2, 0)


def test_resident_removed_from_roll_is_not_prompted_to_propose(visits: Visits) -> None:
    url = create_listed_need(visits)
    visits.days(14)
    counter.remove_resident(visits, counter.person_of("resident05"))
    assert proposal_prompts_shown(visits, url) == {False}
    assert "已不在本社区名册上" in visits.sees("resident05", url)


@pytest.mark.parametrize("whose_turn", [0, 1])
def test_renewed_partner_is_listed_once_and_keeps_rota_position(visits: Visits, whose_turn: int) -> None:
    for name in ("福田理发店", "莲花物业")[:: 1 if whose_turn else -1]:
        create_partner(visits, name=name, end=10 if name == "福田理发店" else 375)
    url = create_listed_need(visits)
    visits.presses("contractor1", url, "/take")
    visits.sends("contractor1", f"{url}/finish", text="理好了")
    visits.sends("resident05", f"{url}/reply", done="3")
    before = visits.sees("", "/c/FT-LH/exchange").partition("半年会议")[2]
    renewed = create_partner(visits, start=10, end=375)
    for days in (0, 11):
        visits.days(days)
        table, _, assembly = (
            visits.sees("", "/c/FT-LH/exchange")
            .partition("签约单位（居民确认数含工作人员代为确认的数量）")[2]
            .partition("半年会议")
        )
        assert (table.count("福田理发店"), table.count(" 1 1 "), assembly) == (1, 1, before)
    assert renewed in visits.opens("", "/c/FT-LH/exchange").html


@pytest.mark.parametrize("early", [False, True])
def test_renewal_inherits_needs_and_offers_on_expiry_or_early_end(visits: Visits, early: bool) -> None:
    partner_url, url = create_partner(visits, end=10), create_listed_need(visits)
    for text in ("免费磨刀", "代取快递"):
        visits.sends("contractor1", f"{partner_url}/offers", category="care", text=text)
    renewed = create_partner(visits, start=0 if early else 10, end=375)
    visits.sends("contractor1", f"{renewed}/offers", category="care", text="代取快递")
    visits.presses("contractor1", url, "/take")
    if early:
        visits.sends("committee", f"{partner_url}/end", reason="换了新协议")
    else:
        visits.days(10)
    lists = visits.sees("", "/c/FT-LH/exchange")
    assert (lists.count("免费磨刀"), lists.count("代取快递")) == (1, 1)
    visits.sends("contractor1", f"{url}/finish", text="理好了")


def test_worker_not_on_roll_is_linked_to_assisted_service_for_needs(visits: Visits) -> None:
    visits.sends("worker1", "/c/FT-LH/needs/new", 403, category="care", text=NEED_TEXT)
    pages = [visits.opens(who, "/c/FT-LH/exchange").html for who in ("worker1", "resident05", "")]
    assert ['href="/c/FT-LH/needs/new"' in page for page in pages] == [False, True, True]
    assert ['href="/c/FT-LH/counter"' in page for page in pages] == [True, False, False]


def test_agreement_end_date_is_shown_as_inclusive_last_day(visits: Visits) -> None:
    last = visits.clock.now().date() + timedelta(days=99)
    assert f"至{last.year}年{last.month}月{last.day}日" in visits.sees("", create_partner(visits, end=100))
    assert f"到{last.isoformat()}为止" in visits.sees("", "/log/QH/entries")


def test_doctor_accepts_actions_of_partner_not_on_roll(visits: Visits) -> None:
    create_partner(visits)
    url = create_listed_need(visits)
    visits.sends("contractor1", f"{url}/take")
    assert list(integrity.check_transition_roles()) == []

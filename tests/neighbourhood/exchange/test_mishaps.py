"""Mutual help when staff answer for a resident, a partner stays silent or somebody mistypes."""

import re
from datetime import timedelta

import pytest
from neighbourhood.exchange.test_lifecycle import create_listed_need, create_partner, register_need

from builders import counter
from builders.sole_community import PASSWORD, open_browser
from micro_projects.community.next_steps.collector import build_area_scope, collect_steps
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Account, RollEntry
from micro_projects.extensions import db

pytestmark = pytest.mark.integration


def list_steps(visits):
    return collect_steps(build_area_scope("", visits.clock.now()), ["neighbourhood"])


def finish_need(visits, url):
    create_partner(visits)
    visits.sends("contractor1", f"{url}/take")
    visits.sends("contractor1", f"{url}/finish", text="理好了")
    return url


@pytest.mark.parametrize(
    ("by_staff", "own", "result"), [("3", "0", "待单位认领"), ("0", "2", "居民已确认完成")]
)
def test_resident_is_told_of_a_staff_answer_and_replaces_it(visits, by_staff, own, result):
    url = finish_need(visits, create_listed_need(visits))
    assert [step.people for step in list_steps(visits)] == [frozenset()]  # the board names no resident
    page = visits.presses("worker1", url, "/reply", done=by_staff).text
    assert ("工作人员代居民回答" in page, "居民已确认完成" in page) == (True, False)
    assert "工作人员已代您反馈" in visits.sees("resident05", "/letters")
    assert result in visits.presses("resident05", url, "/reply", done=own).text
    visits.sends("worker1", f"{url}/reply", 409, done="3")


def test_resident_restores_a_need_that_staff_withdrew(visits):
    url = register_need(visits)
    visits.presses("worker1", url, "/withdraw")
    assert "待社区审核" in visits.presses("resident05", url, "/restore").text


def test_worker_must_ask_a_resident_without_an_account(visits):
    offline = db.select(RollEntry).where(RollEntry.person_id.not_in(db.select(Account.person_id)))
    code = db.session.scalar(offline.order_by(RollEntry.id)).code
    url = visits.sends("worker1", "/c/FT-LH/needs/new", category="care", text="理发", resident=code)
    visits.sends("worker1", f"{url}/list", title="上门理发", category="care", offer="0")
    finish_need(visits, url)
    visits.days(15)
    assert "居民未回复" not in visits.sees("", url)
    assert "向居民确认是否办好" in visits.sees("worker1", "/desk")
    assert "未能联系上居民" in visits.presses("worker1", url, "/reply", done="unreached").text


def test_author_finds_the_need_and_its_missed_review_keeps_its_deadline(visits):
    url = register_need(visits)
    assert url in visits.opens("resident05", "/c/FT-LH/exchange").html
    (step,) = list_steps(visits)
    visits.days(7)
    assert [later.due for later in list_steps(visits)] == [step.due]


@pytest.mark.parametrize("button", ["/reply", "/withdraw"])
def test_silent_partner_loses_the_need_and_its_contact_details_but_not_the_record(visits, button):
    partner_url, url = create_partner(visits), create_listed_need(visits)
    name = people_queries.secret(counter.person_of("resident05"), "name")
    assert [name in visits.sees(who, url) for who in ("worker1", "contractor1", "")] == [True, False, False]
    assert name in visits.presses("contractor1", url, "/take").text
    visits.presses("resident05", url, button)
    assert name not in visits.browser("contractor1").get(url).text
    record = visits.sees("", partner_url)
    assert ("认领后未完成的需求" in record) is (button == "/reply")
    assert ("认领后一周内由居民撤回的需求" in record) is (button == "/withdraw")


def test_dismissed_partner_cannot_take_the_need_again(visits):
    create_partner(visits)
    url = create_listed_need(visits)
    visits.presses("contractor1", url, "/take")
    visits.presses("resident05", url, "/reply")
    assert "无需继续办理" in visits.sees("contractor1", "/letters")
    assert "代表我单位认领" not in visits.sees("contractor1", url)
    visits.sends("contractor1", f"{url}/take", 403)


def test_need_stays_listed_until_its_proposal_is_submitted(visits):
    create_partner(visits)
    url = create_listed_need(visits)
    visits.days(14)
    draft = visits.sends("resident05", f"{url}/propose")
    assert visits.sends("resident05", f"{url}/propose") == draft
    assert "代表我单位认领" in visits.sees("contractor1", url)
    text = {"problem": "老人下不了楼。", "wish": "每月上门。", "location": "全社区", "beneficiaries": "老人"}
    visits.presses("resident05", draft, "/edit", kind="service", estimate="3000", send="1", **text)
    assert "已转为提案" in visits.sees("", url)


def test_outside_partner_gets_an_account_and_cannot_sign_a_retracted_draft(visits):
    today = visits.clock.now().date()
    terms = {
        "contact": "书店",
        "terms": "借输",
        "from_on": str(today),
        "until_on": str(today + timedelta(90)),
    }
    draft = visits.presses(
        "worker1", "/c/FT-LH/partners/new", "/new", name="书店", representative="罗文", **terms
    )
    outsider, code = open_browser(visits.app), re.search(r"激活码：([\w-]+)", draft.text, re.ASCII)[1]
    outsider.submit(outsider.submit("/activate", code=code), password=PASSWORD)
    assert draft.path in outsider.get("/desk").text
    visits.presses("worker1", draft, "/retract")
    assert outsider.get(draft.path).form("/sign") is None
    corrected = visits.presses("worker1", "/c/FT-LH/partners/new?copy=FT-LH-P1", "", terms="借书")
    assert "协议有效" in outsider.submit(corrected.path, "/sign").text


def test_partner_asks_through_the_worker_unless_the_resident_read_what_is_shared(visits):
    create_partner(visits)
    person_id = counter.person_of("resident05")
    name, entry = people_queries.secret(person_id, "name"), people_queries.entry_of(person_id)
    url = visits.sends("worker1", "/c/FT-LH/needs/new", category="care", text="理发", resident=entry.code)
    visits.sends("worker1", f"{url}/list", title="上门理发", category="care", offer="0")
    page = visits.presses("contractor1", url, "/take").text
    assert (name in page, "请通过社区工作者" in page, name in visits.sees("worker1", url)) == (
        False,
        True,
        True,
    )


def test_partners_note_can_be_hidden(visits):
    url = finish_need(visits, create_listed_need(visits))
    listing = re.search(r"/words/on/[^\"]+", visits.opens("", url).html)[0]
    hide = re.search(r"/words/need_note\.\d+/hide", visits.opens("moderator", listing).html)[0]
    visits.sends("moderator", hide, ground="personal", reason="写了居民的房号。")
    assert "理好了" not in visits.sees("", url) + visits.sees("", listing)
    assert "先行隐藏" in visits.sees("contractor1", "/letters")


def test_partners_note_is_held_for_review(visits):
    visits.sends("admin", "/words/policy", mode="words", word_list="理好")
    assert "理好了" not in visits.sees("", finish_need(visits, create_listed_need(visits)))
    assert "审核待公开的内容" in visits.sees("moderator", "/desk")

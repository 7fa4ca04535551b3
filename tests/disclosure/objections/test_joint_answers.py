"""Multiple objections: joint and separate answers, assignment, limits, lists and slips."""

from __future__ import annotations

from datetime import timedelta

import pytest
from sqlalchemy import select

from micro_projects.community.inbox.models import Notification
from micro_projects.demo.visitor import Page
from micro_projects.disclosure.log import notifications as log_notifications
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import decision_actions
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.objections.actions import ObjectionInput
from micro_projects.disclosure.objections.models import Objection
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.statements import record_statements

pytestmark = [pytest.mark.founded, pytest.mark.integration]
ANSWER = {"outcome": "substance", "answer": "三号楼确实没有征求过意见，退回修改。"}


@pytest.fixture
def d1(story):
    story.things = story.subjects(8)
    story.code = story.post("D1", story.things)
    return story


def file(story, login="resident01", about=0, **details):
    target = None if about is None else story.things[about]
    filed = story.do(
        objection_actions.file_objection,
        login,
        story.notice(story.code),
        ObjectionInput(target, "没有征求意见", **details),
    )
    story.clock.forward(timedelta(seconds=1))
    return filed


def sign_in(client, login):
    client.post("/sign-out")
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})


def handler(story, filed):
    return next(n for n in ("officer", "officer2", "district") if story.actor(n).id == filed.handler_id)


def test_related_objections_go_to_same_handler(d1):
    first = file(d1)
    assert file(d1, about=1).handler_id == first.handler_id  # the same person
    assert file(d1, "resident02").handler_id == first.handler_id  # the same thing
    assert file(d1, "resident03", about=5).handler_id != first.handler_id  # neither


def test_joint_answer_decides_discloses_and_notifies_each_objection(d1, heard, client):
    same = [
        file(d1, login, shielded=login == "resident02")
        for login in ("resident01", "resident02", "resident03")
    ]
    apart = file(d1, about=4)
    who = handler(d1, same[0])
    sign_in(client, who)
    page = client.get(f"/objections/{same[0].code}").get_data(as_text=True)
    assert "合并答复本公示的" in page
    address = f"/objections/{same[0].code}/together"
    codes = [objection.code for objection in same]
    assert client.post(f"{address}/acknowledge", data={"chosen": [*codes, apart.code]}).status_code == 303
    page = client.get(address).get_data(as_text=True)
    assert "为同一提出人" in page
    assert "resident02" not in page
    client.confirms = False
    answer = client.post(address, data={"chosen": codes, **ANSWER})
    shown = Page(address, answer.status_code, answer.get_data(as_text=True))
    assert shown.text.count(ANSWER["answer"]) == 3  # each is disclosed by itself
    client.confirms = True
    assert client.post(address, data={"chosen": codes, **ANSWER}).status_code == 303
    states = {o.code: o.state for o in db.session.scalars(select(Objection))}
    assert states == {**dict.fromkeys(codes, "upheld"), apart.code: "acknowledged"}
    assert set(heard.upheld) == {(d1.things[0].id, d1.code, "substance")}
    assert len(heard.upheld) == 3  # shown twice, done once
    notified = db.session.scalars(
        select(Notification.person_id).where(Notification.msgid == log_notifications.UPHELD)
    ).all()
    assert sorted(notified) == sorted(objection.person_id for objection in same)
    decided = db.session.scalars(select(LogEntry).where(LogEntry.kind == "objection.decided")).all()
    assert len(decided) == 3


@pytest.mark.each_database
@pytest.mark.parametrize("shielded", [(True, False), (False, True)])
def test_grouped_page_does_not_link_shielded_objection_to_named_one(d1, client, shielded):
    filed = [
        file(d1, shielded=shielded[0]),
        file(d1, "resident02"),
        file(d1, "resident02", about=1),  # brings the second subject to the same handler
        file(d1, about=1, shielded=shielded[1]),
    ]
    sign_in(client, handler(d1, filed[0]))
    page = client.get(f"/objections/{filed[0].code}/together").text
    assert "为同一提出人" not in page
    places = [page.index(f'value="{objection.code}"') for objection in filed]
    assert places == sorted(places)


def test_only_handler_sees_grouped_objections(d1, client):
    filed = file(d1)
    others = {"officer", "officer2"} - {handler(d1, filed)}
    for login in (*others, "worker1", "resident01", "admin", "auditor"):
        sign_in(client, login)
        assert client.get(f"/objections/{filed.code}/together").status_code == 403
        answer = client.post(f"/objections/{filed.code}/together", data={"chosen": filed.code, **ANSWER})
        assert answer.status_code == 403
        if login in others:  # as when it was handed to a colleague while they wrote
            assert f"readonly>{ANSWER['answer']}</textarea>" in answer.text
    sign_in(client, handler(d1, filed))
    answer = client.post(f"/objections/{filed.code}/together", data=ANSWER)
    assert answer.status_code == 422
    assert "尚未勾选" in answer.get_data(as_text=True)


def test_daily_limit_refuses_sixth_objection_but_never_first(d1):
    for n in range(5):
        file(d1, about=n)
    with pytest.raises(Refused) as caught:
        file(d1, about=5)
    assert caught.value.refusal.code == "too_many_today"
    assert file(d1, "resident02").state == "received"  # anybody else
    other = d1.post("E6", d1.subjects(1, first=60))
    filed = d1.do(
        objection_actions.file_objection, "resident01", d1.notice(other), ObjectionInput(None, "另一份")
    )
    assert filed.state == "received"  # the first to another notice
    d1.clock.forward(timedelta(days=1))
    assert file(d1, about=5).state == "received"


def test_the_list_is_public_with_codes_states_dates_and_outcomes_and_no_names(d1, client):
    empty = client.get("/c/FT-LH/objections").get_data(as_text=True)
    assert "尚未收到异议" in empty
    first, second = file(d1), file(d1, "resident02", about=1, shielded=True)
    d1.do(objection_actions.withdraw, "resident02", second)
    page = client.get("/c/FT-LH/objections").get_data(as_text=True)
    for expected in (first.code, second.code, "FT-LH-2026-001", "现有 1 件异议正在办理", "提出人已撤回"):
        assert expected in page
    for login in ("resident01", "resident02"):
        assert d1.actor(login).name not in page
    assert objection_queries.counts("QH/FT/") == {"received": 1, "withdrawn": 1}


def test_objection_receipt_is_available_only_to_objector_or_assisting_worker(d1, client):
    details = ObjectionInput(d1.things[0], "口头说的", affected="住对面")
    filed = d1.do(
        objection_actions.enter_objection,
        "worker1",
        d1.notice(d1.code),
        details,
        "王小明",
        "13800000001",
        None,
    )
    sign_in(client, "worker1")
    page = client.get(f"/objections/{filed.code}/slip").get_data(as_text=True)
    assert filed.code in page
    assert "24:00" in page
    assert "王小明" not in page
    for login in ("resident02", "officer", "admin"):
        sign_in(client, login)
        assert client.get(f"/objections/{filed.code}/slip").status_code == 403
    own = file(d1)
    sign_in(client, "resident01")
    assert client.get(f"/objections/{own.code}/slip").status_code == 200


@pytest.mark.each_database
def test_grouped_objections_query_count_is_constant(d1):
    def count_selects(filed):
        by = d1.actor(handler(d1, filed[0]))
        with record_statements() as statements:
            with begin_write() as now:
                decision_actions.acknowledge_together(by, filed, now)
            with begin_write() as now:
                decision_actions.decide_together(by, filed, "rejected", "没有根据。", now)
        assert {(objection.state, objection.outcome) for objection in filed} == {("rejected", "rejected")}
        own = (
            "FROM objection WHERE objection.id =",
            "FROM log_node",
        )  # read again after each act; the tree's edge
        return sum(
            statement.startswith("SELECT") and not any(part in " ".join(statement.split()) for part in own)
            for statement in statements
        )

    two = count_selects([file(d1, f"resident{n:02d}") for n in (1, 2)])
    assert count_selects([file(d1, f"resident{n:02d}", about=1) for n in range(3, 23)]) <= two
    for kind in ("objection.acknowledged", "objection.decided"):
        assert len(db.session.scalars(select(LogEntry.index).where(LogEntry.kind == kind)).all()) == 22


def test_joint_answer_page_shows_appeal_reasons(d1, client):
    filed = file(d1, affected="就住在楼上")
    first = d1.actor(handler(d1, filed))
    with begin_write() as now:
        decision_actions.acknowledge_together(first, [filed], now)
        decision_actions.decide_together(first, [filed], "rejected", "没有根据。", now)
    d1.do(objection_actions.appeal, "resident01", filed, "签名表上没有三号楼")
    sign_in(client, handler(d1, filed))
    page = client.get(f"/objections/{filed.code}/together").text
    assert "签名表上没有三号楼" in page
    assert "就住在楼上" in page

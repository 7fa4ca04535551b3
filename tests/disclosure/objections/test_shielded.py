"""Only its handler can identify a shielded objector: pages, notifications, log and audit trail do not."""

from __future__ import annotations

import json
import re

import pytest
from sqlalchemy import select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries as people_queries
from micro_projects.disclosure.log import notifications
from micro_projects.disclosure.log.models import ContentPart, LogEntry, NoticeSubject
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import decision_actions
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.objections.actions import ObjectionInput
from micro_projects.disclosure.objections.hold_messages import TELL_APPEALED
from micro_projects.disclosure.objections.models import Objection
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.routes import addresses

pytestmark = [pytest.mark.founded, pytest.mark.slow]
OBJECTION_TEXT = "他们没有问过我家这一栋"
READERS = ("", "resident02", "council01", "moderator", "worker1", "auditor", "admin", "committee", "district")


@pytest.fixture
def case(story, heard):
    things = story.subjects(2)
    heard.interested[things[0].id] = {story.actor("resident05").id}
    story.code = story.post("D1", things)
    details = ObjectionInput(things[0], OBJECTION_TEXT, shielded=True)
    story.made = story.do(objection_actions.file_objection, "resident01", story.notice(story.code), details)
    return story


def handler(story):
    objection = db.session.get_one(Objection, story.made.id, populate_existing=True)
    return next(n for n in ("officer", "officer2", "district") if story.actor(n).id == objection.handler_id)


def secrets(story):
    """The objector's full name, how they are usually named, their phone; and the words of the objection."""
    person = story.made.person_id
    name, phone = people_queries.secret(person, "name") or "", people_queries.secret(person, "phone") or ""
    assert name
    assert phone
    return (name, phone, OBJECTION_TEXT)


def switch_user(client, login):
    client.post("/sign-out")
    if login:
        assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def pages(story):
    code = story.made.code
    return (
        f"/notices/{story.code}",
        f"/notices/{story.code}.json",
        "/c/FT-LH/notices",
        "/c/FT-LH/objections",
        "/me/objections",
        f"/objections/{code}",
        "/log/QH/entries",
        *(f"/disclosures/QH/{n}.json" for n in range(story_size())),
        "/desk",
        "/letters",
        f"/search?q={code}",
    )


def story_size():
    return len(db.session.scalars(select(LogEntry.index)).all())


def leaks(client, story, login):
    switch_user(client, login)
    client.inspect = False
    hidden = secrets(story)
    return [
        f"{login} {path}: {secret}"
        for path in pages(story)
        for secret in hidden
        if secret in client.get(path, follow_redirects=True).get_data(as_text=True)
    ]


def test_no_page_reveals_shielded_objector(case, client):
    assert [leak for login in READERS for leak in leaks(client, case, login)] == []


def test_handler_sees_text_but_identity_only_on_request(case, client):
    name, phone, _words = secrets(case)
    switch_user(client, handler(case))
    page = client.get(f"/objections/{case.made.code}").get_data(as_text=True)
    assert OBJECTION_TEXT in page
    assert name not in page
    shown = client.post(f"/objections/{case.made.code}/identity").get_data(as_text=True)
    assert name in shown
    assert phone in shown


def test_former_handler_loses_access_after_appeal(case, client):
    first = handler(case)
    case.do(decision_actions.acknowledge, first, case.made)
    case.do(decision_actions.decide, first, case.made, "rejected", "查过了，不成立。")
    case.do(objection_actions.appeal, "resident01", case.made, "不服，" + OBJECTION_TEXT)
    assert handler(case) != first
    with pytest.raises(Refused) as caught:
        case.do(decision_actions.reveal, first, case.made)
    assert caught.value.refusal.code == "not_handler"
    assert leaks(client, case, first) == []
    assert [leak for login in ("", "worker1", "auditor") for leak in leaks(client, case, login)] == []


def test_assisted_objection_text_is_visible_only_to_handler(story, client):
    code = story.post("D1", story.subjects(1))
    details = ObjectionInput(None, OBJECTION_TEXT, shielded=True, affected="我住三号楼对面")
    story.made = story.do(
        objection_actions.enter_objection, "worker1", story.notice(code), details, "王小明", "", None
    )
    for login in ("worker1", "worker2", handler(story)):
        switch_user(client, login)
        page = client.get(f"/objections/{story.made.code}").text
        helps = login.startswith("worker")
        assert (OBJECTION_TEXT in page, details.affected in page, "撤回该异议" in page) == (
            not helps,
            not helps,
            helps,
        )


@pytest.mark.each_database
@pytest.mark.parametrize(("channel", "shielded"), [("counter", ""), ("letter", "y")])
def test_entering_objections_goes_alike_for_the_objector_and_a_neighbour(story, client, channel, shielded):
    code = story.post("D1", story.subjects(1))
    details = ObjectionInput(None, OBJECTION_TEXT, shielded=True)
    filed = story.do(objection_actions.file_objection, "resident01", story.notice(code), details)
    typed = {"about": "procedure", "channel": channel, "box_on": "2026-03-02", "shielded": shielded}
    switch_user(client, "worker1")

    def enter_twice(login):
        data = typed | {"resident": people_queries.entry_of(story.actor(login).id).code}
        answers = [
            client.post(f"/notices/{code}/enter", data=data | {"text": text})
            for text in ("信里这样写", "又写")
        ]
        assert not any(f"{filed.code}，" in answer.text for answer in answers)
        return [answer.status_code for answer in answers]

    assert enter_twice("resident01") == enter_twice("resident02") == [303, 303 if shielded else 409]
    switch_user(client, "resident01")
    assert client.post(f"/notices/{code}/object", data=typed | {"text": "再提"}).refusal == "already_open"


def test_handler_of_a_named_objection_says_nothing_of_a_confidential_one(case):
    other = select(NoticeSubject.subject_id).filter_by(notice_id=case.made.notice_id)
    subject_id = db.session.scalar(other.where(NoticeSubject.subject_id != case.made.subject_id))
    named = Objection(
        id=0,
        notice_id=case.made.notice_id,
        subject_id=subject_id,
        person_id=case.made.person_id,
        shielded=False,
    )
    assert objection_queries.handler_of_related(named) is None


def test_counter_pages_are_unchanged_by_shielded_objection(story, client):
    code = story.post("D1", story.subjects(1))
    entry = people_queries.entry_of(story.actor("resident01").id).code
    switch_user(client, "worker1")

    def read():
        theirs = (f"/c/FT-LH/counter/{entry}", f"/c/FT-LH/roll/{entry}", "/c/FT-LH/roll")
        answers = [client.get(path) for path in (*theirs, f"/notices/{code}/enter?resident={entry}")]
        assert {answer.status_code for answer in answers} == {200}
        return [re.sub("<[^>]*>", "", answer.text) for answer in answers]

    before = read()
    story.do(
        objection_actions.file_objection,
        "resident01",
        story.notice(code),
        ObjectionInput(None, OBJECTION_TEXT, shielded=True),
    )
    assert read() == before


def test_log_notifications_and_audit_trail_hide_objector(case):
    first = handler(case)
    case.do(decision_actions.acknowledge, first, case.made)
    case.do(decision_actions.reveal, first, case.made)
    case.do(decision_actions.decide, first, case.made, "rejected", "查过了，不成立。")
    db.session.rollback()
    hidden = secrets(case)
    stored_texts = [
        p.body.decode(errors="replace") for p in db.session.scalars(select(ContentPart)) if p.body
    ]
    stored_texts += [e.entry.decode() + e.sentence_facts for e in db.session.scalars(select(LogEntry))]
    stored_texts += [notification.facts for notification in db.session.scalars(select(Notification))]
    stored_texts += [row.facts for row in db.session.scalars(select(AuditEntry))]
    assert [s for s in hidden for text in stored_texts if s in text] == []


@pytest.mark.each_database
def test_auditor_can_neither_see_nor_unmask_shielded_objector(case, client):
    first = handler(case)
    case.do(decision_actions.acknowledge, first, case.made)
    case.do(objection_actions.withdraw, "resident01", case.made)
    case.do(
        objection_actions.file_objection,
        "resident02",
        case.notice(case.code),
        ObjectionInput(None, OBJECTION_TEXT),
    )
    switch_user(client, "auditor")
    page = client.get("/audit/journal?act=objection.").text
    named = [case.actor(login).name in page for login in ("resident01", "resident02", first)]
    assert (named, "时钟" in page) == ([False, True, True], False)
    theirs = select(AuditEntry.id).filter_by(subject_kind="objection", person_id=case.made.person_id)
    received, withdrawn = db.session.scalars(theirs).all()
    for number in (received, withdrawn):
        page = client.get(f"/audit/journal/{number}").text
        assert (case.actor("resident01").name in page, "查看办理人实名" in page) == (False, False)
        assert client.post(f"/audit/journal/{number}", data={"reason": "核对"}).status_code == 404


def test_panel_draw_does_not_reveal_objector(story, heard, client):
    [thing] = story.subjects(1)
    heard.interested[thing.id] = {story.actor(login).id for login in ("officer", "officer2", "district")}
    notice, details = (
        story.notice(story.post("D1", [thing])),
        ObjectionInput(thing, OBJECTION_TEXT, shielded=True),
    )
    assert story.do(objection_actions.file_objection, "resident01", notice, details).office == "panel"
    number = db.session.scalars(select(AuditEntry.id).filter_by(act="lot.prepare")).one()
    assert db.session.get_one(AuditEntry, number).person_id is None  # or recovering the account asks about it
    switch_user(client, "auditor")
    for address in ("/audit/journal?act=lot.", f"/audit/journal/{number}"):
        page = client.get(address).text
        assert ("完成抽签准备" in page, story.actor("resident01").name in page) == (True, False)
    assert client.post(f"/audit/journal/{number}", data={"reason": "核对"}).status_code == 404


def test_notifications_to_shielded_objector_are_private(case):
    first = handler(case)
    case.do(decision_actions.acknowledge, first, case.made)
    case.do(decision_actions.decide, first, case.made, "rejected", "查过了，不成立。")
    theirs = select(Notification.facts).filter_by(
        person_id=case.made.person_id, url=f"/objections/{case.made.code}"
    )
    assert [json.loads(facts).get("private") for facts in db.session.scalars(theirs)] == [True] * 3


@pytest.mark.parametrize("by", ["resident01", "worker1"])
@pytest.mark.parametrize("shielded", [True, False])
def test_appeal_receipt_is_private_only_for_shielded_objection(story, client, by, shielded):
    notice, objector = story.notice(story.post("D1", story.subjects(1))), story.actor("resident01").id
    details = ObjectionInput(None, OBJECTION_TEXT, shielded=shielded)
    with begin_write() as now:
        filed = story.made = objection_actions.enter_objection(
            story.actor("worker1"), notice, details, "", "", None, now, person_id=objector
        )
    story.do(decision_actions.acknowledge, handler(story), filed)
    story.do(decision_actions.decide, handler(story), filed, "rejected", "查过了，不成立。")
    story.do(objection_actions.appeal, by, filed, "不服")
    switch_user(client, "resident01")
    assert "复核申请已登记" in client.get("/letters").text
    theirs = select(Notification.facts).filter_by(person_id=objector, msgid=TELL_APPEALED.with_hold)
    assert json.loads(db.session.scalars(theirs).one())["private"] is shielded


def test_notice_deadline_notifications_to_shielded_objector_are_private(case):
    case.at("2026-03-08T09:00+08:00")
    case.tick()
    with begin_write() as now:
        notifications.extended(case.notice(case.code), "outage", now)

    def notifications_of(login):
        theirs = select(Notification.facts).filter_by(
            person_id=case.actor(login).id, url=f"/notices/{case.code}"
        )
        return [json.loads(facts) for facts in db.session.scalars(theirs) if '"ends"' in facts]

    assert [
        (payload.get("private"), payload.get("due") == payload["ends"])
        for payload in notifications_of("resident01")
    ] == [(True, True)] * 2
    assert [payload.get("private") for payload in notifications_of("resident05")] == [None] * 2


def test_privacy_check_covers_every_route(app):
    """The list above holds every kind of page on which an objection can stand."""
    rules = {endpoint for endpoint, _ in addresses(app) if "objection" in endpoint}
    rules -= {"api_v1.get_objection", "api_v1.list_my_objections"}  # tests/api/test_own_records.py
    assert rules <= {"notices.objection", "notices.objections_of_place", "notices.open_own_objections"}

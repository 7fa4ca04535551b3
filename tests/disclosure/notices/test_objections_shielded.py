"""Who made a shielded objection is on no page, in no letter, entry or journal row, for nobody but its handler."""

from __future__ import annotations

import json
import re

import pytest
from sqlalchemy import select

from micro_projects.community.journal.models import JournalEntry
from micro_projects.community.letters.models import Letter
from micro_projects.community.people import queries as people
from micro_projects.disclosure.log import notifications
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.objections import actions as objections
from micro_projects.disclosure.objections import deciding
from micro_projects.disclosure.objections.actions import Said
from micro_projects.disclosure.objections.models import Objection
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.routes import addresses

pytestmark = [pytest.mark.founded, pytest.mark.slow]
WORDS = "他们没有问过我家这一栋"
READERS = ("", "resident02", "council01", "moderator", "worker1", "auditor", "admin", "committee", "district")


@pytest.fixture
def case(story, heard):
    things = story.subjects(2)
    heard.interested[things[0].id] = {story.actor("resident05").id}
    story.code = story.post("D1", things)
    details = Said(things[0], WORDS, shielded=True)
    story.made = story.do(objections.file_objection, "resident01", story.notice(story.code), details)
    return story


def handler(story):
    objection = db.session.get_one(Objection, story.made.id, populate_existing=True)
    return next(n for n in ("officer", "officer2", "district") if story.actor(n).id == objection.handler_id)


def secrets(story):
    """The objector's full name, how they are usually named, their phone; and the words of the objection."""
    person = story.made.person_id
    name, phone = people.secret(person, "name") or "", people.secret(person, "phone") or ""
    assert name
    assert phone
    return (name, phone, WORDS)


def visit(client, login):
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
    visit(client, login)
    client.inspect = False
    hidden = secrets(story)
    return [
        f"{login} {path}: {secret}"
        for path in pages(story)
        for secret in hidden
        if secret in client.get(path, follow_redirects=True).get_data(as_text=True)
    ]


def test_no_page_of_anybody_tells(case, client):
    assert [leak for login in READERS for leak in leaks(client, case, login)] == []


def test_the_handler_reads_the_words_and_the_name_only_when_asked_for(case, client):
    name, phone, _words = secrets(case)
    visit(client, handler(case))
    page = client.get(f"/objections/{case.made.code}").get_data(as_text=True)
    assert WORDS in page
    assert name not in page
    shown = client.post(f"/objections/{case.made.code}/identity").get_data(as_text=True)
    assert name in shown
    assert phone in shown


def test_after_an_appeal_the_former_handler_knows_no_more(case, client):
    first = handler(case)
    case.do(deciding.acknowledge, first, case.made)
    case.do(deciding.decide, first, case.made, "rejected", "查过了，不成立。")
    case.do(objections.appeal, "resident01", case.made, "不服，" + WORDS)
    assert handler(case) != first
    with pytest.raises(Refused) as caught:
        case.do(deciding.reveal, first, case.made)
    assert caught.value.refusal.code == "not_handler"
    assert leaks(client, case, first) == []
    assert [leak for login in ("", "worker1", "auditor") for leak in leaks(client, case, login)] == []


def test_what_was_said_at_the_counter_is_read_by_its_handler_and_by_no_worker(story, client):
    code = story.post("D1", story.subjects(1))
    details = Said(None, WORDS, shielded=True, affected="我住三号楼对面")
    story.made = story.do(
        objections.enter_objection, "worker1", story.notice(code), details, "王小明", "", None
    )
    for login in ("worker1", "worker2", handler(story)):
        visit(client, login)
        page = client.get(f"/objections/{story.made.code}").text
        helps = login.startswith("worker")
        assert (WORDS in page, details.affected in page, "撤回这件异议" in page) == (
            not helps,
            not helps,
            helps,
        )


@pytest.mark.parametrize("channel", ["counter", "letter"])
def test_a_worker_who_enters_the_same_for_them_is_not_told_of_it(story, client, channel):
    code = story.post("D1", story.subjects(1))
    details = Said(None, WORDS, shielded=True)
    filed = story.do(objections.file_objection, "resident01", story.notice(code), details)
    typed = {"about": "procedure", "text": "信里这样写", "channel": channel, "box_on": "2026-03-02"}
    visit(client, "worker1")
    resident = people.entry_of(filed.person_id).code
    answer = client.post(f"/notices/{code}/enter", data={**typed, "resident": resident})
    assert answer.status_code == 409
    assert (filed.code in answer.text, "提过" in answer.text, typed["text"] in answer.text) == (
        False,
        False,
        True,
    )
    visit(client, "resident01")
    assert f"已经提过异议{filed.code}" in client.post(f"/notices/{code}/object", data=typed).text


def test_their_form_says_what_a_worker_can_tell_by_that_refusal(story, client):
    code = story.post("D1", story.subjects(1))
    visit(client, "resident01")
    assert "会被拒绝，由此能知道" in client.get(f"/notices/{code}/object").text


def test_what_a_worker_opens_for_them_at_the_counter_is_the_same_before_and_after(story, client):
    code = story.post("D1", story.subjects(1))
    entry = people.entry_of(story.actor("resident01").id).code
    visit(client, "worker1")

    def read():
        theirs = (f"/c/FT-LH/counter/{entry}", f"/c/FT-LH/roll/{entry}", "/c/FT-LH/roll")
        answers = [client.get(path) for path in (*theirs, f"/notices/{code}/enter?resident={entry}")]
        assert {answer.status_code for answer in answers} == {200}
        return [re.sub("<[^>]*>", "", answer.text) for answer in answers]

    before = read()
    story.do(objections.file_objection, "resident01", story.notice(code), Said(None, WORDS, shielded=True))
    assert read() == before


def test_log_letters_and_journal_do_not_tell(case):
    first = handler(case)
    case.do(deciding.acknowledge, first, case.made)
    case.do(deciding.reveal, first, case.made)
    case.do(deciding.decide, first, case.made, "rejected", "查过了，不成立。")
    db.session.rollback()
    hidden = secrets(case)
    stored_texts = [
        p.body.decode(errors="replace") for p in db.session.scalars(select(ContentPart)) if p.body
    ]
    stored_texts += [e.entry.decode() + e.sentence_facts for e in db.session.scalars(select(LogEntry))]
    stored_texts += [notification.facts for notification in db.session.scalars(select(Letter))]
    stored_texts += [row.facts for row in db.session.scalars(select(JournalEntry))]
    assert [s for s in hidden for text in stored_texts if s in text] == []


@pytest.mark.each_database
def test_the_auditors_journal_names_no_shielded_objector_and_unmasks_none(case, client):
    first = handler(case)
    case.do(deciding.acknowledge, first, case.made)
    case.do(objections.withdraw, "resident01", case.made)
    case.do(objections.file_objection, "resident02", case.notice(case.code), Said(None, WORDS))
    visit(client, "auditor")
    page = client.get("/audit/journal?act=objection.").text
    named = [case.actor(login).name in page for login in ("resident01", "resident02", first)]
    assert (named, "时钟" in page) == ([False, True, True], False)
    theirs = select(JournalEntry.id).filter_by(subject_kind="objection", person_id=case.made.person_id)
    received, withdrawn = db.session.scalars(theirs).all()
    for number in (received, withdrawn):
        page = client.get(f"/audit/journal/{number}").text
        assert (case.actor("resident01").name in page, "查看办理人实名" in page) == (False, False)
        assert client.post(f"/audit/journal/{number}", data={"reason": "核对"}).status_code == 404


def test_nor_does_the_lot_for_the_panel_that_their_objection_needs(story, heard, client):
    [thing] = story.subjects(1)
    heard.interested[thing.id] = {story.actor(login).id for login in ("officer", "officer2", "district")}
    notice, details = story.notice(story.post("D1", [thing])), Said(thing, WORDS, shielded=True)
    assert story.do(objections.file_objection, "resident01", notice, details).office == "panel"
    number = db.session.scalars(select(JournalEntry.id).filter_by(act="lot.prepare")).one()
    visit(client, "auditor")
    for address in ("/audit/journal?act=lot.", f"/audit/journal/{number}"):
        page = client.get(address).text
        assert ("准备抽签" in page, story.actor("resident01").name in page) == (True, False)
    assert client.post(f"/audit/journal/{number}", data={"reason": "核对"}).status_code == 404


def test_no_message_to_the_objector_says_that_they_objected(case):
    first = handler(case)
    case.do(deciding.acknowledge, first, case.made)
    case.do(deciding.decide, first, case.made, "rejected", "查过了，不成立。")
    theirs = select(Letter.facts).filter_by(
        person_id=case.made.person_id, url=f"/objections/{case.made.code}"
    )
    assert [json.loads(facts).get("private") for facts in db.session.scalars(theirs)] == [True] * 3


@pytest.mark.parametrize("by", ["resident01", "worker1"])
@pytest.mark.parametrize("shielded", [True, False])
def test_an_appeal_has_its_receipt_as_private_as_the_objection(story, client, by, shielded):
    notice, objector = story.notice(story.post("D1", story.subjects(1))), story.actor("resident01").id
    details = Said(None, WORDS, shielded=shielded)
    with begin_write() as now:
        filed = story.made = objections.enter_objection(
            story.actor("worker1"), notice, details, "", "", None, now, person_id=objector
        )
    story.do(deciding.acknowledge, handler(story), filed)
    story.do(deciding.decide, handler(story), filed, "rejected", "查过了，不成立。")
    story.do(objections.appeal, by, filed, "不服")
    visit(client, "resident01")
    assert "申请复核已登记" in client.get("/letters").text
    theirs = select(Letter.facts).filter_by(person_id=objector, msgid=notifications.APPEALED)
    assert json.loads(db.session.scalars(theirs).one())["private"] is shielded


def test_no_message_to_the_objector_names_the_notice_that_ends_or_lasts_longer(case):
    case.at("2026-03-08T09:00+08:00")
    case.tick()
    with begin_write() as now:
        notifications.extended(case.notice(case.code), "outage", now)

    def notifications_of(login):
        theirs = select(Letter.facts).filter_by(person_id=case.actor(login).id, url=f"/notices/{case.code}")
        return [json.loads(facts) for facts in db.session.scalars(theirs) if '"ends"' in facts]

    assert [
        (payload.get("private"), payload.get("due") == payload["ends"])
        for payload in notifications_of("resident01")
    ] == [(True, True)] * 2
    assert [payload.get("private") for payload in notifications_of("resident05")] == [None] * 2


def test_every_address_of_the_house_is_looked_at(app):
    """The list above holds every kind of page on which an objection can stand."""
    rules = {endpoint for endpoint, _ in addresses(app) if "objection" in endpoint}
    assert rules <= {"notices.objection", "notices.objections_of_place", "notices.object_form"}

"""Objections: eligibility, timing, decisions, consequences and holds (invariants 2 and 11)."""

from __future__ import annotations

import re
from datetime import date, datetime, timedelta

import pytest
from sqlalchemy import select, text, update
from sqlalchemy.exc import DBAPIError

from builders import holidays, outages
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.household_queries import with_households
from micro_projects.disclosure.log import queries, random_draws
from micro_projects.disclosure.log.models import LogEntry, NoticeSubject
from micro_projects.disclosure.notices import actions
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import decision_actions as objection_decision_actions
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.objections.actions import ObjectionInput
from micro_projects.disclosure.objections.models import Objection, ObjectionVote
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.open_data.tables import tables
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.web.errors import translate_refusal
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.scheduler_races import run_job_after_change
from support.task_lists import find_task_lines

pytestmark = [pytest.mark.founded, pytest.mark.integration]

SECOND = timedelta(seconds=1)
LAST = "2026-03-09T23:59:59.999999+08:00"
"""The last instant of a five-day notice posted on Monday 2 March 2026."""
OVER = "2026-03-10T00:00+08:00"
NOON = "2026-03-10T12:00+08:00"
THIRD_NOON = "2026-03-12T12:00+08:00"


def refused(code, function, *args, **kwargs):
    with pytest.raises(Refused) as caught:
        function(*args, **kwargs)
    assert caught.value.refusal.code == code


@pytest.fixture
def d1(story):
    story.things = story.subjects(3)
    story.code = story.post("D1", story.things)
    return story


def file(story, login="resident01", about=0, **details):
    """File an objection on the web; `about` None: against the procedure."""
    target = None if about is None else story.things[about]
    notice = story.notice(story.code)
    return story.do(
        objection_actions.file_objection, login, notice, ObjectionInput(target, "这里写错了", **details)
    )


def handler(story, objection):
    logins = ("officer", "officer2", "district")
    return next(n for n in logins if story.actor(n).id == objection.handler_id)


def reload_objection(objection):
    return db.session.get_one(Objection, objection.id, populate_existing=True)


def acknowledged(story, objection):
    story.do(objection_decision_actions.acknowledge, handler(story, objection), objection)
    return reload_objection(objection)


def decided(story, objection, outcome, answer="查过了，理由如下。"):
    current = acknowledged(story, objection)
    story.do(objection_decision_actions.decide, handler(story, current), current, outcome, answer)
    return reload_objection(current)


def confirm(story):
    story.at(OVER)
    story.do(actions.confirm_letter_box, "worker1", story.notice(story.code))


def kinds(prefix="objection."):
    return list(
        db.session.scalars(
            select(LogEntry.kind).where(LogEntry.kind.startswith(prefix)).order_by(LogEntry.index)
        )
    )


# -- filing ----------------------------------------------------------------------------------------------


@pytest.mark.fast
def test_filed_objection_is_disclosed_and_assigned_to_uninvolved_handler(d1):
    filed = file(d1)
    assert filed.code == f"{d1.code}-O1"
    assert (filed.office, filed.state, filed.level, filed.standing) == ("officer", "received", 0, "roll")
    assert filed.due_at == datetime.fromisoformat("2026-03-06T00:00+08:00")
    assert handler(d1, filed) in ("officer", "officer2")
    assert kinds() == ["objection.received"]
    entry = db.session.scalars(select(LogEntry).where(LogEntry.kind == "objection.received")).one()
    name = d1.actor("resident01").name.encode()
    parts = queries.parts(entry)
    assert all(name not in (p.body or b"") and "写错了".encode() not in (p.body or b"") for p in parts)
    notified = db.session.scalars(
        select(Notification.person_id).where(Notification.url == f"/objections/{filed.code}")
    )
    assert {d1.actor("resident01").id, filed.handler_id} <= set(notified)


@pytest.mark.fast
def test_objection_is_accepted_until_just_before_midnight(d1):
    d1.at(LAST)
    assert file(d1).state == "received"
    d1.at(OVER)
    refused("period_over", file, d1, "resident02")


@pytest.mark.each_database
@pytest.mark.fast
def test_database_rejects_late_objection(d1):
    filed = file(d1)
    late = datetime.fromisoformat(OVER)
    twin = twin_of(filed, code="X", number=9, received_at=late, entered_at=late, person_id=2)
    with pytest.raises(DBAPIError, match="objection_in_time"), begin_write():
        db.session.add(twin)


def twin_of(filed, **changed):
    """The same objection once more, written straight into the table."""
    return Objection(
        **({c.key: getattr(filed, c.key) for c in Objection.__table__.columns if c.key != "id"} | changed)
    )


@pytest.mark.each_database
@pytest.mark.parametrize("about", [0, None])
def test_database_allows_one_open_objection_per_person_and_subject(d1, about):
    twin = twin_of(file(d1, about=about), code="X", number=9)
    with pytest.raises(DBAPIError, match=r"(?i)unique"), begin_write():
        db.session.add(twin)


def test_notice_without_period_accepts_no_objections(story):
    story.things = story.subjects(1)
    story.code = story.post("E2", story.things)
    refused("no_period", file, story)


@pytest.mark.fast
def test_objection_must_target_subject_of_notice(d1):
    other = d1.things[0]._replace(id=d1.cycle.id)
    notice = d1.notice(d1.code)
    refused(
        "not_in_notice",
        d1.do,
        objection_actions.file_objection,
        "resident01",
        notice,
        ObjectionInput(other, "错"),
    )


@pytest.mark.fast
def test_person_can_have_one_open_objection_per_subject(d1):
    first = file(d1)
    refused("already_open", file, d1)
    assert file(d1, about=1).number == 2  # another thing
    assert file(d1, about=None).number == 3  # the procedure
    assert file(d1, "resident02").number == 4  # another person
    d1.do(objection_actions.withdraw, "resident01", first)
    assert file(d1).number == 5  # the first is closed


def test_nonresident_objector_must_state_interest(d1):
    refused("say_how_affected", file, d1, "neighbour01")
    assert file(d1, "neighbour01", affected="每天从这里过").standing == "affected"
    refused("say_how_affected", file, d1, "contractor1")


def test_any_supplier_may_object_to_an_award(story):
    story.things = story.subjects(1)
    story.code = story.post("E1", story.things)
    assert file(story, "contractor2").standing == "supplier"


def test_shielded_name_is_shown_only_to_handler_and_audited(d1):
    filed = file(d1, shielded=True)
    assert filed.objector == "不公开"
    for login in ("worker1", "resident01", "admin", "auditor", "moderator"):
        refused("not_handler", d1.do, objection_decision_actions.reveal, login, filed)
    name, phone = d1.do(objection_decision_actions.reveal, handler(d1, filed), filed)
    assert name
    assert phone.startswith("000")
    looks = db.session.scalars(select(AuditEntry).where(AuditEntry.act == "objection.reveal")).all()
    assert [look.subject_id for look in looks] == [filed.id]
    assert name not in looks[0].facts


# -- the counter and the letter box --------------------------------------------------------------------------


def enter(
    story, box_on=None, name="王小明", phone="13800000001", login="worker1", about=0, affected="住对面"
):
    notice = story.notice(story.code)
    target = None if about is None else story.things[about]
    details = ObjectionInput(target, "信里这样写", affected=affected)
    return story.do(objection_actions.enter_objection, login, notice, details, name, phone, box_on)


def test_worker_files_objection_for_resident(d1):
    filed = enter(d1)
    assert (filed.channel, filed.objector) == ("counter", "王**")
    row = db.session.scalars(select(AuditEntry).where(AuditEntry.act == "objection.receive")).one()
    assert row.person_id == d1.actor("worker1").id
    assert row.on_behalf_of == filed.person_id
    assert enter(d1, about=1).person_id == filed.person_id  # the same person is not made twice
    refused("already_open", enter, d1)
    for login in ("resident01", "worker9", "officer"):
        refused("not_allowed", enter, d1, login=login)
    d1.at(OVER)
    refused("period_over", enter, d1, about=2)


def test_a_letter_counts_by_the_day_it_was_put_in_the_box(d1):
    d1.at("2026-03-11T09:00+08:00")
    assert enter(d1, date(2026, 3, 9)).received_at == datetime.fromisoformat("2026-03-09T23:59:59+08:00")
    for day in (date(2026, 3, 1), date(2026, 3, 10), date(2026, 3, 12), date(2026, 3, 30)):
        refused("box_date", enter, d1, day, about=1)


def test_a_letter_of_the_posting_day_is_in_time(d1):
    assert enter(d1, date(2026, 3, 2)).channel == "letter"


@pytest.mark.each_database
def test_timely_letter_found_after_release_puts_subject_on_hold(d1, heard):
    d1.at(THIRD_NOON)
    d1.tick()
    assert len(heard.opened) == 3
    with begin_write() as now:
        actions.require_gate(d1.things[0], "D1", now)
    filed = enter(d1, date(2026, 3, 9))
    with begin_write() as now:
        refused("held", actions.require_gate, d1.things[0], "D1", now)
        actions.require_gate(d1.things[1], "D1", now)
    current = decided(d1, filed, "rejected")
    with begin_write() as now:
        refused("held", actions.require_gate, d1.things[0], "D1", now)  # the appeal's time runs
    d1.do(objection_actions.accept, "worker1", current)
    with begin_write() as now:
        actions.require_gate(d1.things[0], "D1", now)


def test_letter_is_refused_after_all_subjects_proceeded(d1):
    d1.at(THIRD_NOON)
    d1.tick()
    d1.clock.forward(SECOND)
    with begin_write() as now:
        audit_trail.write_audit_entry(
            CLOCK_ACTOR, "notice_test.go", d1.things[0], now, **{"from": "here", "to": "there"}
        )
    refused("moved_on", enter, d1, date(2026, 3, 9))
    assert enter(d1, date(2026, 3, 9), about=1).state == "received"
    assert enter(d1, date(2026, 3, 9), about=None).state == "received"


# -- gates -------------------------------------------------------------------------------------------------


def test_a_step_refused_after_the_period_names_the_release_time(d1):
    def explain() -> str:
        with pytest.raises(Refused, match="notice_running") as caught, begin_write() as now:
            actions.require_gate(d1.things[0], "D1", now)
        return "".join(translate_refusal(caught.value.refusal, caught.value.facts))

    assert "公示尚未结束" in explain()
    d1.at("2026-03-10T08:00:00+08:00")
    assert re.search(
        "公示期已满.*核对意见箱，公示最早.*3月10日 周二 12:00生效.*3月12日 周四 12:00生效", explain()
    )
    confirm(d1)
    assert re.search("公示期已满(?:(?!</p>).)*3月10日 周二 12:00自动生效", explain())
    d1.at(NOON)
    assert "已到生效时间" in explain()


def test_notice_takes_effect_at_noon_after_letter_box_check(d1, heard):
    confirm(d1)
    d1.at("2026-03-10T11:59:59+08:00")
    d1.tick()
    assert heard.opened == []
    with begin_write() as now:
        refused("notice_running", actions.require_gate, d1.things[0], "D1", now)
    d1.at(NOON)
    d1.tick()
    assert sorted(heard.opened) == sorted((scenario.id, "D1") for scenario in d1.things)
    assert kinds("notice.unconfirmed") == []


def test_unconfirmed_letter_box_delays_release_to_third_day(d1, heard):
    d1.at(NOON)
    d1.tick()
    d1.at("2026-03-12T11:59:59+08:00")
    d1.tick()
    assert heard.opened == []
    d1.at(THIRD_NOON)
    d1.tick()
    assert len(heard.opened) == 3
    assert kinds("notice.unconfirmed") == ["notice.unconfirmed"] * 2  # D1's and C1's, each once


def test_objection_puts_only_its_own_subject_on_hold(d1, heard):
    file(d1, about=1)
    confirm(d1)
    d1.at(NOON)
    d1.tick()
    assert {i for i, _ in heard.opened} == {d1.things[0].id, d1.things[2].id}
    with begin_write() as now:
        refused("held", actions.require_gate, d1.things[1], "D1", now)


def test_procedural_objection_holds_all_subjects(d1, heard):
    file(d1, about=None)
    confirm(d1)
    d1.at(NOON)
    d1.tick()
    assert heard.opened == []
    for thing in d1.things:
        with begin_write() as now:
            refused("held", actions.require_gate, thing, "D1", now)


@pytest.mark.each_database
def test_last_second_objection_and_release_are_mutually_exclusive(d1, heard):
    d1.at(LAST)
    filed = file(d1)
    confirm(d1)
    d1.at(NOON)
    d1.tick()
    assert d1.things[0].id not in {i for i, _ in heard.opened}
    let_go = update(NoticeSubject).where(NoticeSubject.subject_id == filed.subject_id)
    with pytest.raises(DBAPIError, match="notice_subject_held"), begin_write() as now:
        db.session.execute(let_go.values(released_at=now))


def test_database_rejects_early_release(d1):
    let_go = update(NoticeSubject).where(NoticeSubject.subject_id == d1.things[0].id)
    with pytest.raises(DBAPIError, match="notice_subject_early"), begin_write() as now:
        db.session.execute(let_go.values(released_at=now))


def test_only_scheduler_releases_subjects(d1):
    d1.at(THIRD_NOON)
    notice = d1.notice(d1.code)
    refused("not_allowed", d1.do, actions.release, "admin", notice, d1.things[0])


def test_release_requires_notice(d1):
    with begin_write() as now:
        refused("no_notice", actions.require_gate, d1.things[0], "D2", now)


def test_local_worker_confirms_letter_box_once_after_period_ends(d1):
    notice = d1.notice(d1.code)
    refused("not_over_yet", d1.do, actions.confirm_letter_box, "worker1", notice)
    d1.at(OVER)
    for login in ("worker9", "officer", "resident01"):
        refused("not_allowed", d1.do, actions.confirm_letter_box, login, d1.notice(d1.code))
    confirm(d1)
    refused("already_confirmed", d1.do, actions.confirm_letter_box, "worker1", d1.notice(d1.code))


# -- who decides -------------------------------------------------------------------------------------------


def take_part(story, login, thing):
    with begin_write() as now:
        audit_trail.write_audit_entry(story.actor(login), "notice_test.touch", thing, now)


def test_involved_officer_cannot_decide_objection(d1):
    take_part(d1, "officer", d1.things[0])
    assert handler(d1, file(d1)) == "officer2"
    assert handler(d1, file(d1, about=None)) == "officer2"


def test_officer_with_conflict_of_interest_is_not_assigned_objection(d1, heard):
    heard.interested[d1.things[0].id] = {d1.actor("officer2").id}
    assert handler(d1, file(d1)) == "officer"


def test_objections_are_balanced_across_handlers(d1):
    assert {handler(d1, file(d1, f"resident0{n}", about=n)) for n in (1, 2)} == {"officer", "officer2"}


def test_only_uninvolved_assigned_handler_can_act(d1):
    filed = file(d1)
    others = {"officer", "officer2"} - {handler(d1, filed)}
    for login in (*others, "worker1", "resident01", "district", "admin"):
        refused("not_handler", d1.do, objection_decision_actions.acknowledge, login, filed)
        refused("not_handler", d1.do, objection_decision_actions.decide, login, filed, "rejected", "不成立")
    current = acknowledged(d1, filed)
    take_part(d1, handler(d1, current), d1.things[0])
    refused(
        "took_part",
        d1.do,
        objection_decision_actions.decide,
        handler(d1, current),
        current,
        "rejected",
        "不成立",
    )


def test_objection_is_decided_once_after_acknowledgement_with_valid_answer(d1):
    filed = file(d1)
    who = handler(d1, filed)
    refused("wrong_state", d1.do, objection_decision_actions.decide, who, filed, "rejected", "不成立")
    current = acknowledged(d1, filed)
    assert current.due_at == datetime.fromisoformat("2026-03-17T00:00+08:00")
    refused("wrong_state", d1.do, objection_decision_actions.acknowledge, who, current)
    refused("no_answer", d1.do, objection_decision_actions.decide, who, current, "rejected", "  ")
    refused("wrong_outcome", d1.do, objection_decision_actions.decide, who, current, "perhaps", "也许")
    d1.do(objection_decision_actions.decide, who, current, "rejected", "查过了，不成立。")
    refused(
        "wrong_state",
        d1.do,
        objection_decision_actions.decide,
        who,
        reload_objection(current),
        "fact",
        "又成立了",
    )


def test_an_answer_is_disclosed_in_full_as_its_own_part(d1):
    decided(d1, file(d1), "rejected", "查过三家报价，估价合理。")
    entry = db.session.scalars(select(LogEntry).where(LogEntry.kind == "objection.decided")).one()
    assert {p.name: p.body for p in queries.parts(entry)}["answer"] == "查过三家报价，估价合理。".encode()


# -- what follows ------------------------------------------------------------------------------------------

OUTCOMES = ("fact", "substance", "procedure")
ALLOWED = {
    "D1": OUTCOMES,
    "D2": OUTCOMES,
    "D3": OUTCOMES,
    "E1": OUTCOMES,
    "E3": OUTCOMES,
    "E6": OUTCOMES,
    "E7": OUTCOMES,
    "C1": ("fact",),
}


@pytest.mark.parametrize("kind", ALLOWED)
@pytest.mark.parametrize("outcome", OUTCOMES)
def test_allowed_outcomes_depend_on_notice_kind(story, heard, kind, outcome):
    story.things = story.subjects(2)
    story.code = story.post(kind, story.things)
    filed = acknowledged(story, file(story))
    who = handler(story, filed)
    if outcome not in ALLOWED[kind]:
        refused("wrong_outcome", story.do, objection_decision_actions.decide, who, filed, outcome, "成立")
        return
    story.do(objection_decision_actions.decide, who, filed, outcome, "成立")
    assert heard.upheld == [(story.things[0].id, story.code, outcome)]
    assert reload_objection(filed).state == "upheld"


def test_upheld_procedural_objection_affects_every_subject(d1, heard):
    decided(d1, file(d1, about=None), "procedure")
    assert heard.upheld == [(scenario.id, d1.code, "procedure") for scenario in d1.things]


@pytest.mark.each_database
def test_supplement_takes_effect_instead_of_upheld_notice(d1, heard):
    decided(d1, file(d1), "fact")
    confirm(d1)
    d1.at(THIRD_NOON)
    d1.tick()
    assert d1.things[0].id not in {i for i, _ in heard.opened}
    with begin_write() as now:
        refused("upheld", actions.require_gate, d1.things[0], "D1", now)
        actions.require_gate(d1.things[1], "D1", now)
    supplement = d1.post("D1", [d1.things[0]])
    assert supplement == f"{d1.code}.2"
    d1.clock.forward(timedelta(days=20))
    d1.tick()
    assert d1.things[0].id in {i for i, _ in heard.opened}
    with begin_write() as now:
        assert actions.require_gate(d1.things[0], "D1", now).code == supplement


def test_replaced_notice_does_not_release_reposted_subject(d1, heard):
    d1.clock.forward(timedelta(hours=1))
    d1.post("D1", [d1.things[0]])
    confirm(d1)
    d1.at(NOON)
    d1.tick()
    assert d1.things[0].id not in {i for i, _ in heard.opened}


def test_concurrently_replaced_notice_does_not_release_reposted_subject(d1, heard):
    confirm(d1)
    d1.at(NOON)
    run_job_after_change(d1.app, "notice.gate", lambda: d1.post("D1", [d1.things[0]]))
    assert {i for i, _ in heard.opened} == {subject.id for subject in d1.things[1:]}


def test_rejected_objection_is_settled_when_appeal_deadline_passes(d1, heard):
    current = decided(d1, file(d1), "rejected")
    assert current.due_at == datetime.fromisoformat("2026-03-06T00:00+08:00")
    d1.at("2026-03-05T23:59:59+08:00")
    d1.tick()
    assert reload_objection(current).state == "rejected"
    with begin_write() as now:
        refused("not_due", objection_decision_actions.lapse, CLOCK_ACTOR, reload_objection(current), now)
    d1.at("2026-03-06T00:00+08:00")
    d1.tick()
    assert reload_objection(current).state == "settled"
    refused("appeal_late", d1.do, objection_actions.appeal, "resident01", reload_objection(current), "不服")
    assert kinds()[-1] == "objection.settled"
    [row] = tables.rows(export.dataset(d1.founded.place(), 2026), "objections")
    assert (row["state"], row["due_at"]) == ("settled", None)


def test_late_tick_settles_rejected_objection_and_releases_subjects(d1, heard):
    current = decided(d1, file(d1), "rejected")
    d1.clock.forward(timedelta(days=40))
    d1.tick()
    assert reload_objection(current).state == "settled"
    assert len(heard.opened) == 3


@pytest.mark.each_database
@pytest.mark.parametrize("appeals", [True, False])
def test_outage_extends_appeal_deadline(d1, appeals):
    current = decided(d1, file(d1), "rejected")
    d1.at("2026-03-04T09:00+08:00")
    outages.simulate_outage(d1.clock, datetime.fromisoformat("2026-03-09T09:00+08:00"), served=False)
    d1.tick()
    assert reload_objection(current).state == "rejected"
    with pytest.raises(Refused, match="days_owed"):
        d1.do(objection_actions.appeal, "resident01", reload_objection(current), "不服")
    outages.record_heartbeat(served=True)
    d1.tick()
    assert reload_objection(current).due_at == datetime.fromisoformat("2026-03-11T00:00+08:00")
    [row] = tables.rows(export.dataset(d1.founded.place(), 2026), "objections")
    assert (row["state"], datetime.fromisoformat(row["due_at"])) == (
        "rejected",
        reload_objection(current).due_at,
    )
    d1.at("2026-03-10T23:59+08:00")
    if appeals:
        d1.do(objection_actions.appeal, "resident01", reload_objection(current), "不服")
    d1.at("2026-03-11T00:00+08:00")
    d1.tick()
    assert reload_objection(current).state == ("received" if appeals else "settled")
    assert kinds().count("objection.extended") == 1


def test_added_holidays_extend_appeal_deadline(d1):
    current = decided(d1, file(d1), "rejected")
    first = reload_objection(current).due_at
    holidays.last_day_off(first)
    d1.clock.move_to(first)
    d1.tick()
    assert (reload_objection(current).state, reload_objection(current).due_at) == (
        "rejected",
        first + timedelta(days=1),
    )
    sentence = db.session.scalars(
        select(LogEntry.sentence).where(LogEntry.kind == "objection.extended")
    ).one()
    assert sentence.startswith("放假安排有变")
    d1.clock.forward(timedelta(days=1))
    d1.tick()
    assert reload_objection(current).state == "settled"


def test_appeals_go_to_another_officer_then_to_the_district_and_end_there(d1):
    current = decided(d1, file(d1), "rejected")
    first = handler(d1, current)
    refused("not_objector", d1.do, objection_actions.appeal, "resident02", current, "不服")
    refused("not_objector", d1.do, objection_actions.appeal, "worker1", current, "不服")
    d1.do(objection_actions.appeal, "resident01", current, "不服")
    current = reload_objection(current)
    second = handler(d1, current)
    assert (current.level, current.state, current.outcome) == (1, "received", None)
    assert {first, second} == {"officer", "officer2"}
    current = decided(d1, current, "rejected", "复核后仍不成立。")
    d1.do(objection_actions.appeal, "resident01", current, "还是不服")
    current = reload_objection(current)
    assert (current.level, current.office, handler(d1, current)) == (2, "district", "district")
    current = decided(d1, current, "rejected", "最后答复。")
    assert (current.state, current.due_at) == ("settled", None)
    refused("appeal_late", d1.do, objection_actions.appeal, "resident01", current, "再不服")
    assert [d.office for d in objection_queries.decisions(current.id)] == ["officer", "officer", "district"]
    assert len(objection_queries.appeals(current.id)) == 2


def test_an_appeal_with_nobody_left_at_the_sub_district_goes_to_the_district(d1):
    take_part(d1, "officer", d1.things[0])
    current = decided(d1, file(d1), "rejected")
    d1.do(objection_actions.appeal, "resident01", current, "不服")
    current = reload_objection(current)
    assert (current.level, current.office) == (1, "district")


def test_only_objector_can_withdraw_and_withdrawal_lifts_hold(d1):
    filed = file(d1)
    refused("not_objector", d1.do, objection_actions.withdraw, "resident02", filed)
    refused("not_objector", d1.do, objection_actions.withdraw, "worker1", filed)
    d1.do(objection_actions.withdraw, "resident01", filed)
    assert queries.open_objections(d1.things[0].id, "D1") == 0
    refused("wrong_state", d1.do, objection_actions.withdraw, "resident01", reload_objection(filed))
    assert kinds()[-1] == "objection.withdrawn"


def test_worker_withdraws_counter_objection_on_objectors_behalf(d1):
    filed = enter(d1)
    d1.do(objection_actions.withdraw, "worker2", filed)
    row = db.session.scalars(select(AuditEntry).where(AuditEntry.act == "objection.withdraw")).one()
    assert row.on_behalf_of == filed.person_id


# -- overdue, and panels ---------------------------------------------------------------------------------


def overdue(story, objection):
    story.clock.move_to(reload_objection(objection).due_at)
    story.tick()
    return reload_objection(objection)


def test_overdue_objection_escalates_to_district_then_panel(d1):
    filed = file(d1)
    d1.clock.move_to(filed.due_at - SECOND)
    d1.tick()
    assert reload_objection(filed).office == "officer"
    current = overdue(d1, filed)
    assert (current.office, handler(d1, current), current.state) == ("district", "district", "received")
    current = overdue(d1, current)
    assert (current.office, current.handler_id) == ("panel", None)
    assert current.panel_lot_id
    assert kinds() == ["objection.received", "objection.overdue", "objection.overdue"]


def test_panel_escalation_is_announced_only_if_panel_is_drawn(d1, heard):
    def escalate() -> tuple[str, str]:
        query = select(LogEntry.sentence).filter_by(kind="objection.overdue").order_by(LogEntry.index.desc())
        return overdue(d1, filed).office, db.session.scalars(query).first()

    filed = overdue(d1, file(d1))
    council = {d1.actor(f"council{n:02d}").id for n in range(1, 22)} | {d1.actor("moderator").id}
    staff = {d1.actor(login).id for login in ("officer", "officer2", "district")}
    heard.interested[d1.things[0].id] = council | staff
    for _ in range(2):
        office, sentence = escalate()
        assert (office, "小组" in sentence, "没有可以办理的人" in sentence) == ("district", False, True)
    inbox = select(Notification.msgid).filter_by(person_id=filed.person_id).order_by(Notification.id.desc())
    assert db.session.scalars(inbox).first() == sentence
    heard.interested[d1.things[0].id] = council
    office, sentence = escalate()
    assert (office, "小组" in sentence, "已经找到" in sentence) == ("officer", False, True)


def test_overdue_disclosure_says_panel_was_never_formed(d1):
    filed = overdue(d1, overdue(d1, overdue(d1, file(d1))))
    query = select(LogEntry.sentence).filter_by(kind="objection.overdue").order_by(LogEntry.index.desc())
    assert "小组没有组成" in db.session.scalars(query).first()
    assert len(panelists(d1, filed)) == 3


def test_withdrawal_removes_panel_draw_task(d1):
    filed = overdue(d1, overdue(d1, file(d1)))
    assert find_task_lines(d1.actor("worker1"), d1.clock.now(), "公开抽签")
    d1.do(objection_actions.withdraw, "resident01", filed)
    assert not find_task_lines(d1.actor("worker1"), d1.clock.now(), "公开抽签")


def panelists(story, objection):
    """Draw the panel; its members' logins."""
    draw = db.session.get_one(random_draws.RandomDraw, reload_objection(objection).panel_lot_id)
    story.clock.move_to(draw.number_due_at)
    story.do(random_draws.enter_number, "worker1", draw, "305")
    story.do(random_draws.enter_number, "moderator", draw, "305")
    by_id = {story.actor(f"council{n:02d}").id: f"council{n:02d}" for n in range(1, 22)}
    return [by_id[v.person_id] for v in objection_queries.panel(reload_objection(objection))]


@pytest.fixture
def with_panel(d1):
    """An objection nobody without part can decide, and its drawn panel."""
    for login in ("officer", "officer2"):
        take_part(d1, login, d1.things[0])
    d1.made = file(d1)
    assert d1.made.office == "panel"
    d1.panel = panelists(d1, d1.made)
    return d1


@pytest.mark.each_database
def test_panel_decides_by_two_of_three_votes(with_panel, heard):
    scenario = with_panel
    assert len(scenario.panel) == 3
    refused("not_handler", scenario.do, objection_decision_actions.acknowledge, "officer", scenario.made)
    scenario.do(objection_decision_actions.acknowledge, scenario.panel[0], reload_objection(scenario.made))
    current = reload_objection(scenario.made)
    refused(
        "panel_votes",
        scenario.do,
        objection_decision_actions.decide,
        scenario.panel[0],
        current,
        "fact",
        "成立",
    )
    scenario.do(objection_decision_actions.vote, scenario.panel[0], current, "substance", "理由甲")
    refused("voted", scenario.do, objection_decision_actions.vote, scenario.panel[0], current, "fact", "改")
    scenario.do(objection_decision_actions.vote, scenario.panel[1], current, "rejected", "理由乙")
    assert reload_objection(current).state == "acknowledged"
    scenario.do(objection_decision_actions.vote, scenario.panel[2], current, "substance", "理由丙")
    current = reload_objection(current)
    assert (current.state, current.outcome) == ("upheld", "substance")
    assert current.answer == "理由甲\n\n理由丙"
    assert heard.upheld == [(scenario.things[0].id, scenario.code, "substance")]


def test_two_matching_panel_votes_decide_without_third(with_panel):
    scenario = with_panel
    scenario.do(objection_decision_actions.acknowledge, scenario.panel[1], reload_objection(scenario.made))
    for login in scenario.panel[:2]:
        scenario.do(
            objection_decision_actions.vote, login, reload_objection(scenario.made), "rejected", "不成立"
        )
    assert reload_objection(scenario.made).state == "rejected"
    refused(
        "wrong_state",
        scenario.do,
        objection_decision_actions.vote,
        scenario.panel[2],
        reload_objection(scenario.made),
        "fact",
        "成立",
    )


def test_departed_council_member_leaves_panel(with_panel):
    scenario, (gone, *others) = with_panel, with_panel.panel
    scenario.do(objection_decision_actions.acknowledge, gone, reload_objection(scenario.made))
    scenario.leaves(gone)
    refused(
        "not_handler",
        scenario.do,
        objection_decision_actions.vote,
        gone,
        reload_objection(scenario.made),
        "fact",
        "成立",
    )
    refused(
        "not_handler", scenario.do, objection_decision_actions.reveal, gone, reload_objection(scenario.made)
    )
    assert not find_task_lines(scenario.actor(gone), scenario.clock.now(), "异议")
    client = scenario.app.test_client()
    client.post("/sign-in", data={"login": gone, "password": PASSWORD, "next": ""})
    assert "这里写错了" not in client.get(f"/objections/{scenario.made.code}").get_data(as_text=True)
    for login in others:
        assert find_task_lines(scenario.actor(login), scenario.clock.now(), "异议")
        scenario.do(objection_decision_actions.vote, login, reload_objection(scenario.made), "fact", "成立")
    assert reload_objection(scenario.made).state == "upheld"


def test_panel_member_with_new_conflict_of_interest_cannot_vote(with_panel, heard):
    scenario = with_panel
    seated = {scenario.actor(login).id for login in scenario.panel}
    # an interest is a household's, and two of the three may be drawn from one: then the third gains it
    kin, *others = sorted(
        scenario.panel, key=lambda login: len(seated & with_households([scenario.actor(login).id]))
    )
    scenario.do(objection_decision_actions.acknowledge, kin, reload_objection(scenario.made))
    heard.interested[scenario.things[0].id] = {scenario.actor(kin).id}
    refused(
        "took_part",
        scenario.do,
        objection_decision_actions.vote,
        kin,
        reload_objection(scenario.made),
        "rejected",
        "不成立",
    )
    refused("took_part", scenario.do, objection_decision_actions.reveal, kin, reload_objection(scenario.made))
    for login in others:
        scenario.do(objection_decision_actions.vote, login, reload_objection(scenario.made), "fact", "成立")
    assert reload_objection(scenario.made).state == "upheld"


@pytest.mark.parametrize("free", [(21,), (1, 2)])  # they live with none of the others
def test_smaller_panel_is_not_described_as_three_members(d1, heard, free):
    heard.interested[d1.things[0].id] = {
        d1.actor(f"council{n:02d}").id for n in range(1, 22) if n not in free
    }
    for login in ("officer", "officer2"):
        take_part(d1, login, d1.things[0])
    filed = file(d1)
    panel = panelists(d1, filed)
    assert len(panel) == len(free)
    d1.do(objection_decision_actions.acknowledge, panel[0], reload_objection(filed))
    client = d1.app.test_client()
    client.post("/sign-in", data={"login": panel[0], "password": PASSWORD, "next": ""})
    shown = client.get(f"/objections/{filed.code}").text + client.get("/letters").text
    assert "过半数" in shown
    assert "经抽签，您已入选" in shown
    assert "三人" not in shown


def test_departed_officer_loses_objection_task(d1):
    login = handler(d1, file(d1))
    assert find_task_lines(d1.actor(login), d1.clock.now(), "异议")
    d1.leaves(login)
    assert not find_task_lines(d1.actor(login), d1.clock.now(), "异议")


def test_three_way_panel_split_draws_new_panel(with_panel):
    scenario = with_panel
    scenario.do(objection_decision_actions.acknowledge, scenario.panel[0], reload_objection(scenario.made))
    for login, outcome in zip(scenario.panel, ("fact", "substance", "rejected"), strict=True):
        scenario.do(
            objection_decision_actions.vote, login, reload_objection(scenario.made), outcome, "我的理由"
        )
    before = set(scenario.panel)
    assert reload_objection(scenario.made).state == "acknowledged"
    refused(
        "not_handler",
        scenario.do,
        objection_decision_actions.vote,
        scenario.panel[0],
        reload_objection(scenario.made),
        "fact",
        "再投",
    )
    fresh = panelists(scenario, scenario.made)
    assert not before & set(fresh)
    assert kinds().count("objection.undecided") == 1
    for login in fresh[:2]:
        scenario.do(objection_decision_actions.vote, login, reload_objection(scenario.made), "fact", "成立")
    assert reload_objection(scenario.made).state == "upheld"


def test_second_split_ends_the_draws(with_panel):
    scenario = with_panel
    scenario.do(objection_decision_actions.acknowledge, scenario.panel[0], reload_objection(scenario.made))
    for attempt in range(2):
        panel = panelists(scenario, scenario.made) if attempt else scenario.panel
        for login, outcome in zip(panel, ("fact", "substance", "rejected"), strict=True):
            scenario.do(
                objection_decision_actions.vote, login, reload_objection(scenario.made), outcome, "我的理由"
            )
    objection = reload_objection(scenario.made)
    assert (objection.office, objection.panel_lot_id) == ("district", None)
    scenario.do(objection_decision_actions.decide, "district", objection, "fact", "成立")
    assert reload_objection(scenario.made).state == "upheld"


def test_overdue_panel_is_replaced_by_new_members_and_disclosed(with_panel):
    scenario = with_panel
    drawn = set(scenario.panel)
    for _ in range(2):
        current = overdue(scenario, scenario.made)
        assert current.office == "panel"
        fresh = set(panelists(scenario, scenario.made))
        assert not drawn & fresh
        drawn |= fresh
    assert kinds().count("objection.overdue") == 2


def test_panel_draw_excludes_objector_and_interested_members(d1, heard):
    heard.interested[d1.things[0].id] = {d1.actor(f"council{n:02d}").id for n in range(1, 16)}
    for login in ("officer", "officer2"):
        take_part(d1, login, d1.things[0])
    filed = file(d1, "council16")
    members = {p.member_id for p in queries.draw_entrants(filed.panel_lot_id)}
    assert members == {d1.actor(f"council{n:02d}").id for n in range(17, 22)}


@pytest.mark.each_database
def test_database_rejects_changes_to_objections_and_panel_votes(with_panel):
    scenario = with_panel
    scenario.do(objection_decision_actions.acknowledge, scenario.panel[0], reload_objection(scenario.made))
    scenario.do(
        objection_decision_actions.vote, scenario.panel[0], reload_objection(scenario.made), "fact", "成立"
    )
    for statement in (
        "UPDATE objection_vote SET outcome = 'rejected' WHERE voted_at IS NOT NULL",
        "DELETE FROM objection_vote",
        "DELETE FROM objection",
        "UPDATE objection SET text = '别的'",
        "UPDATE objection SET state = 'settled'",
        "UPDATE objection SET state = 'upheld'",
    ):
        with pytest.raises(DBAPIError), begin_write():
            db.session.execute(text(statement))
    assert db.session.query(ObjectionVote).count() == 3


def test_scheduler_cannot_decide_objection(d1):
    filed = file(d1)
    for step in (objection_decision_actions.acknowledge, objection_decision_actions.reveal):
        with begin_write() as now:
            refused("not_allowed", step, CLOCK_ACTOR, filed, now)
    with begin_write() as now:
        refused("not_allowed", objection_decision_actions.decide, CLOCK_ACTOR, filed, "rejected", "不", now)
        refused("not_allowed", objection_decision_actions.vote, CLOCK_ACTOR, filed, "rejected", "不", now)
    for step in (objection_decision_actions.escalate, objection_decision_actions.lapse):
        refused("not_allowed", d1.do, step, "admin", filed)


def test_interested_parties_are_notified_of_notice(story, heard):
    things = story.subjects(1)
    heard.interested[things[0].id] = {story.actor("resident05").id}
    code = story.post("D1", things)
    notified = db.session.scalars(
        select(Notification.person_id).where(Notification.url == f"/notices/{code}")
    ).all()
    assert list(notified) == [story.actor("resident05").id]


def test_ruleset_is_reposted_after_upheld_objection(story):
    story.code = "FT-LH-2026-C1"
    story.things = [story.cycle.ref]
    take_part(story, "officer2", story.cycle.ref)  # `officer` opened it
    filed = file(story, about=None)
    assert filed.office == "panel"
    panel = panelists(story, filed)
    story.do(objection_decision_actions.acknowledge, panel[0], reload_objection(filed))
    for login in panel[:2]:
        story.do(objection_decision_actions.vote, login, reload_objection(filed), "fact", "金额单位写错")
    again_posted = story.notice("FT-LH-2026-C1.2")
    assert queries.entry_of(again_posted).supersedes == story.notice("FT-LH-2026-C1").log_index


def test_notice_without_period_has_no_letter_box(story):
    notice = story.notice(story.post("E2", story.subjects(1)))
    refused("no_period", story.do, actions.confirm_letter_box, "worker1", notice)

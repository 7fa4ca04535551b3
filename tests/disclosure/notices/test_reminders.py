"""Each reminder is sent once, to the right person, and never for finished work."""

from __future__ import annotations

from datetime import datetime, timedelta

import pytest
from sqlalchemy import select

from micro_projects.community.inbox.models import Notification
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.actions import add_place
from micro_projects.disclosure.log.models import PostingReport
from micro_projects.disclosure.notices import actions, reminder_notifications
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import decision_actions as objection_decision_actions
from micro_projects.disclosure.objections.actions import ObjectionInput
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write
from support.statements import record_statements
from support.task_lists import find_task_lines
from support.terms import end_staff_role, takes_office

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def d1(story):
    story.things = story.subjects(2)
    story.code = story.post("D1", story.things)
    return story


def notified_logins(story, msgid) -> list[str]:
    """Logins that were told, one for each letter about our notice."""
    db.session.rollback()
    by_id = {
        story.actor(login).id: login
        for login in (
            "worker1", "worker2", "worker3", "resident01", "resident02", "resident05",
            "officer", "officer2", "district", "council01", "council21",
        )
    }  # fmt: skip
    rows = db.session.scalars(
        select(Notification).where(Notification.msgid == msgid, Notification.facts.contains(story.code))
    )
    return sorted(by_id[row.person_id] for row in rows if row.person_id in by_id)


def test_parties_objectors_and_council_are_reminded_day_before_end(d1, heard):
    heard.interested[d1.things[0].id] = {d1.actor("resident05").id}
    filed = d1.do(
        objection_actions.file_objection, "resident01", d1.notice(d1.code), ObjectionInput(d1.things[1], "错")
    )
    d1.do(objection_actions.withdraw, "resident01", filed)
    d1.at("2026-03-08T08:59+08:00")
    d1.tick()
    assert notified_logins(d1, reminder_notifications.ENDING) == []
    d1.at("2026-03-08T09:00+08:00")
    for _ in range(3):
        d1.tick()
        d1.clock.forward(timedelta(hours=4))
    assert notified_logins(d1, reminder_notifications.ENDING) == [
        "council01",
        "council21",
        "resident01",
        "resident05",
    ]


def test_no_ending_reminder_is_sent_after_period_ends(d1):
    d1.clock.forward(timedelta(days=40))
    d1.tick()
    assert notified_logins(d1, reminder_notifications.ENDING) == []


@pytest.mark.not_posted
def test_workers_are_reminded_only_of_unposted_notices(story):
    story.things = story.subjects(1)
    story.code = story.post("D1", story.things)
    story.at("2026-03-03T08:59+08:00")
    story.tick()
    assert notified_logins(story, reminder_notifications.SHEET) == []
    story.at("2026-03-03T09:00+08:00")
    story.tick()
    story.tick()
    assert notified_logins(story, reminder_notifications.SHEET) == ["worker1", "worker2", "worker3"]
    story.code = story.post("E6", story.subjects(1, first=70))
    with begin_write() as now:
        row = PostingReport(
            notice_id=story.notice(story.code).id,
            by_id=story.actor("worker1").id,
            at=now,
            board="门口",
            file_id=None,
        )
        db.session.add(row)
    story.clock.forward(timedelta(days=1))
    story.tick()
    assert notified_logins(story, reminder_notifications.SHEET) == []


def test_workers_are_reminded_of_letter_box_morning_after_period(d1):
    d1.at("2026-03-10T08:59+08:00")
    d1.tick()
    assert notified_logins(d1, reminder_notifications.BOX) == []
    d1.at("2026-03-10T09:00+08:00")
    d1.tick()
    d1.clock.forward(timedelta(hours=1))
    d1.tick()
    assert notified_logins(d1, reminder_notifications.BOX) == ["worker1", "worker2", "worker3"]


def test_checked_letter_box_triggers_no_reminder(d1):
    d1.at("2026-03-10T08:00+08:00")
    d1.do(actions.confirm_letter_box, "worker1", d1.notice(d1.code))
    d1.at("2026-03-10T10:00+08:00")
    d1.tick()
    assert notified_logins(d1, reminder_notifications.BOX) == []


def test_handler_and_objector_are_reminded_before_their_deadlines(d1):
    filed = d1.do(
        objection_actions.file_objection, "resident01", d1.notice(d1.code), ObjectionInput(d1.things[0], "错")
    )
    handler = next(n for n in ("officer", "officer2") if d1.actor(n).id == filed.handler_id)
    d1.clock.move_to(filed.due_at - timedelta(hours=39))
    d1.tick()
    d1.tick()
    assert notified_logins(d1, reminder_notifications.HANDLE) == [handler]
    d1.do(objection_decision_actions.acknowledge, handler, filed)
    d1.clock.move_to(filed.due_at - timedelta(hours=39))
    d1.tick()
    assert notified_logins(d1, reminder_notifications.HANDLE) == [handler, handler]
    d1.do(objection_decision_actions.decide, handler, filed, "rejected", "不成立。")
    d1.clock.move_to(filed.due_at - timedelta(hours=39))
    d1.tick()
    d1.tick()
    assert notified_logins(d1, reminder_notifications.APPEAL) == ["resident01"]


def test_reminder_query_count_is_constant(d1):
    from micro_projects.disclosure.notices import reminder_jobs

    def asked() -> int:
        with record_statements() as statements:
            for job in reminder_jobs.JOBS:
                list(job.due(d1.clock.now()))
        return len(statements)

    d1.at("2026-03-09T09:00+08:00")
    baseline = asked()
    for n in range(5):
        d1.post("E1", d1.subjects(1, first=80 + n))
    d1.clock.move_to(datetime.fromisoformat("2026-03-09T10:00+08:00"))
    assert asked() <= baseline + 1
    assert baseline <= 3 * len(reminder_jobs.JOBS)


@pytest.mark.each_database
@pytest.mark.parametrize("replaced", [False, True])
def test_transferred_handler_gets_no_objection_tasks_or_reminders(d1, replaced):
    filed = d1.do(
        objection_actions.file_objection, "resident01", d1.notice(d1.code), ObjectionInput(d1.things[0], "错")
    )
    handler, other = sorted(("officer", "officer2"), key=lambda n: d1.actor(n).id != filed.handler_id)
    assert find_task_lines(d1.actor(handler), d1.clock.now(), "受理异议")
    with begin_write() as now:
        district = place_queries.by_id(d1.founded.district)
        elsewhere = add_place(d1.actor("admin"), district, "subdistrict", "HW", "河湾街道", "", now).code
    end_staff_role(d1.founded, handler, "officer")
    takes_office(d1.founded, handler, "officer", elsewhere)
    assert not find_task_lines(d1.actor(handler), d1.clock.now(), "受理异议")
    if replaced:
        d1.tick()
    d1.clock.move_to(filed.due_at - timedelta(hours=23))
    d1.tick()
    reminded = ([other], []) if replaced else ([], ["district", other])
    assert (
        notified_logins(d1, reminder_notifications.HANDLE),
        notified_logins(d1, reminder_notifications.NOBODY),
    ) == reminded

"""Reporting and replacing a removed paper notice; a full working day without one extends the period."""

from __future__ import annotations

import json
from datetime import datetime, timedelta
from io import BytesIO

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from builders import outages
from builders.pictures import picture
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.community.inbox.rules import DEADLINE, ORDINARY
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.boards import actions as board_actions
from micro_projects.disclosure.boards import queries as board_queries
from micro_projects.disclosure.boards import rules as board_rules
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.notices import page_queries
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.boards import BOARD
from support.client import read_refusal
from support.disclosure_check import faults
from support.founded import PASSWORD
from support.lookups import list_own_steps

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def local(at: datetime) -> str:
    return at.astimezone(datetime.fromisoformat("2026-03-10T00:00+08:00").tzinfo).strftime("%m-%d %H:%M")


@pytest.fixture
def d1(story):
    """Posted on Monday 2 March, hung at once, until 24:00 of Monday 9 March."""
    story.things = story.subjects(1)
    story.code = story.post("D1", story.things)
    sign_due(story.app)
    make_due(story.app)
    db.session.rollback()
    return story


def report_missing(story, login: str, what: str = "gone", nth: int = 1) -> None:
    with begin_write() as now:
        notice = story.notice(story.code)
        posted = board_queries.list_posted_copies(notice.id)[nth - 1]
        board_actions.report_damage(story.actor(login), notice, posted, what, now)


def inspect_board(story, down: bool, nth: int = 1) -> None:
    with begin_write() as now:
        notice = story.notice(story.code)
        board_actions.record_inspection(
            story.actor("worker1"), notice, board_queries.list_posted_copies(notice.id)[nth - 1], down, now
        )


def post_again(story, client, board: str = BOARD) -> None:
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD, "next": ""})
    sent = {"board": board, "photo": (BytesIO(picture()), "b.jpg"), "photo_alt": "公告栏上的公示"}
    assert client.post(f"/notices/{story.code}/report", data=sent).status_code == 303
    db.session.rollback()


def disclosed(kind: str) -> list[dict]:
    db.session.rollback()
    rows = db.session.scalars(select(LogEntry).where(LogEntry.kind == kind).order_by(LogEntry.index))
    found = [json.loads(page_queries.parts(row)["facts"].body or b"{}") for row in rows]
    assert not [fault for facts in found for fault in faults(kind, facts)]
    return found


def ends(story) -> str:
    db.session.rollback()
    return local(story.notice(story.code).ends_at)


def test_worker_finding_is_disclosed_but_resident_tip_is_not(d1, client):
    """Through the pages: a resident tells, the worker has looked and hangs another, both are in the log."""
    client.post("/sign-in", data={"login": "resident05", "password": PASSWORD, "next": ""})
    address = f"/notices/{d1.code}/down"
    assert address in client.get(f"/notices/{d1.code}").text
    assert BOARD in client.get(address).text
    assert client.post(address, data={"sheet": "1"}).status_code == 422
    d1.at("2026-03-03T09:00+08:00")
    assert client.post(address, data={"sheet": "1", "what": "gone"}).status_code == 303
    again = client.post(address, data={"sheet": "1", "what": "gone"})
    assert (again.status_code, "尚未到现场查看" in again.text) == (409, True)
    assert disclosed("notice.down") == []
    notified = set(
        db.session.scalars(select(Notification.person_id).where(Notification.msgid == board_actions.HINT))
    )
    assert d1.actor("worker1").id in notified
    assert d1.actor("resident05").id not in notified
    d1.at("2026-03-03T15:00+08:00")
    assert client.post(f"{address}/1/down").status_code == 403
    items = [item.what for item in list_own_steps(d1.actor("worker1"), d1.clock.now())]
    assert any("是否仍在张贴" in what for what in items)
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD, "next": ""})
    assert "有1人反映" in client.get(f"/notices/{d1.code}").text
    assert client.post(f"{address}/1/down").status_code == 303
    (facts,) = disclosed("notice.down")
    assert (facts["board"], facts["damage"], facts["notice"]) == (BOARD, "gone", d1.code)
    assert datetime.fromisoformat(facts["since"]) == datetime.fromisoformat("2026-03-03T09:00+08:00")
    assert "当前未张贴" in client.get(f"/notices/{d1.code}").text
    assert f'<option value="{BOARD}">' in client.get(f"/notices/{d1.code}/report").text
    post_again(d1, client, "北门公告栏")
    assert len(disclosed("notice.posted")) == 1  # the first was hung without the pages
    assert ends(d1) == "03-10 00:00", "less than a working day"
    assert "当前未张贴" not in client.get(f"/notices/{d1.code}").text


@pytest.mark.each_database
@pytest.mark.parametrize(
    ("fell", "hung", "until"),
    [
        ("2026-03-03T09:00+08:00", "2026-03-04T23:00+08:00", "03-10 00:00"),  # Wednesday is not whole
        ("2026-03-03T09:00+08:00", "2026-03-05T00:00+08:00", "03-13 00:00"),  # Wednesday is: five days anew
        ("2026-03-06T09:00+08:00", "2026-03-09T09:00+08:00", "03-10 00:00"),  # a weekend is no working day
    ],
)
def test_notice_missing_for_working_day_restarts_period(d1, client, fell, hung, until):
    d1.at(fell)
    report_missing(d1, "worker1", "damaged")
    d1.at(hung)
    post_again(d1, client)
    assert ends(d1) == until
    longer = [f["extended_for"] for f in disclosed("notice.extended")]
    assert longer == (["taken_down"] if until != "03-10 00:00" else [])


def test_period_restarts_once_and_only_if_no_copy_is_posted(d1, client):
    post_again(d1, client, "北门公告栏")
    d1.at("2026-03-03T09:00+08:00")
    report_missing(d1, "worker1")
    d1.at("2026-03-05T09:00+08:00")
    post_again(d1, client)
    assert ends(d1) == "03-10 00:00", "the one at the north gate hung all the time"
    for nth in (2, 3):
        report_missing(d1, "worker1", nth=nth)
    d1.at("2026-03-07T09:00+08:00")
    post_again(d1, client)
    assert (first := ends(d1)) == "03-14 00:00"
    report_missing(d1, "worker1", nth=4)
    d1.at("2026-03-11T09:00+08:00")
    post_again(d1, client)
    assert ends(d1) == first


def test_notice_still_missing_at_end_repeats_period(d1, heard):
    d1.at("2026-03-05T09:00+08:00")
    report_missing(d1, "worker1")
    d1.at("2026-03-10T00:00+08:00")
    d1.tick()
    assert ends(d1) == "03-17 00:00"
    assert [f["extended_for"] for f in disclosed("notice.extended")] == ["unposted"]
    d1.clock.forward(timedelta(days=20))
    d1.tick()
    assert len(heard.opened) == 1


def test_notice_removed_on_last_evening_is_not_extended(d1):
    d1.at("2026-03-09T20:00+08:00")
    report_missing(d1, "worker1")
    d1.at("2026-03-10T00:00+08:00")
    d1.tick()
    assert ends(d1) == "03-10 00:00"


def test_only_first_tip_notifies_worker_immediately(d1):
    report_missing(d1, "resident05")
    report_missing(d1, "resident06")
    theirs = (Notification.person_id == d1.actor("worker1").id, Notification.msgid == board_actions.HINT)
    weights = db.session.scalars(select(Notification.weight).where(*theirs).order_by(Notification.id))
    assert list(weights) == [DEADLINE, ORDINARY]


def test_worker_confirms_notice_is_still_posted(d1):
    report_missing(d1, "resident05")
    report_missing(d1, "resident06", "damaged")
    inspect_board(d1, False)
    assert disclosed("notice.down") == []
    notice = d1.notice(d1.code)
    (posted,) = board_queries.list_posted_copies(notice.id)
    assert (posted.found, posted.hints, board_queries.down_since(notice)) == (None, 0, None)
    for login, work, code in (
        ("worker1", lambda: inspect_board(d1, True), "sheet_nothing_told"),
        ("resident05", lambda: report_missing(d1, "resident05", "eaten"), "sheet_not_hanging"),
    ):
        with pytest.raises(Refused) as caught:
            work()
        assert caught.value.refusal.code == code, login
    report_missing(d1, "worker1")
    with pytest.raises(Refused) as caught:
        report_missing(d1, "resident05")
    assert caught.value.refusal.code == "sheet_not_hanging"


@pytest.mark.each_database
def test_database_protects_missing_notice_reports(d1):
    report_missing(d1, "resident05")
    report_missing(d1, "worker1")
    for statement in (
        "UPDATE sheet_down SET found = NULL, seen_at = NULL, seen_by = NULL",
        "UPDATE sheet_down SET told_at = '2026-01-01 00:00:00'",
        "DELETE FROM sheet_down",
        "INSERT INTO sheet_down (report_id, what, told_by, told_at, seen_by, seen_at, found) "
        "SELECT report_id, what, told_by, told_at, seen_by, seen_at, found FROM sheet_down",
    ):
        with pytest.raises(DBAPIError), begin_write():
            db.session.execute(text(statement))


def test_full_working_day_is_counted_by_local_calendar(app, inside):
    calendar = place_queries.calendar()

    def spans_working_day(since: str, until: str) -> bool:
        return board_rules.whole_day(datetime.fromisoformat(since), datetime.fromisoformat(until), calendar)

    assert spans_working_day("2026-03-04T00:00+08:00", "2026-03-05T00:00+08:00")
    assert not spans_working_day("2026-03-04T00:01+08:00", "2026-03-05T23:59+08:00")
    assert not spans_working_day("2026-10-01T00:00+08:00", "2026-10-03T00:00+08:00")  # a holiday


@pytest.mark.each_database
def test_missing_notice_is_dated_from_first_resident_tip(d1):
    d1.at("2026-03-03T09:00+08:00")
    report_missing(d1, "resident05", "gone")
    d1.at("2026-03-03T15:00+08:00")
    report_missing(d1, "worker1", "damaged")
    (facts,) = disclosed("notice.down")
    since = datetime.fromisoformat("2026-03-03T09:00+08:00")
    assert (facts["damage"], datetime.fromisoformat(facts["since"])) == ("damaged", since)
    (posted,) = board_queries.list_posted_copies(d1.notice(d1.code).id)
    assert (posted.found.what, posted.found.told_at, posted.hints) == ("damaged", since, 0)


def test_confirmation_does_not_dismiss_later_tip(d1):
    visits = Visits(d1.app, d1.clock)
    report_missing(d1, "resident01")
    old = visits.opens("worker1", f"/notices/{d1.code}")
    inspect_board(d1, down=False)
    report_missing(d1, "resident02")
    assert read_refusal(visits.presses("worker1", old, "/hangs", 409)) == "changed_since_shown"
    assert "尚未到现场查看" not in visits.presses("worker1", f"/notices/{d1.code}", "/hangs").text


def test_reporter_is_not_told_period_ended_while_extension_is_due(d1):
    d1.at("2026-03-09T21:00+08:00")
    outages.simulate_outage(d1.clock, datetime.fromisoformat("2026-03-10T09:00+08:00"), served=False)
    with pytest.raises(Refused, match="days_owed"):
        report_missing(d1, "resident01")

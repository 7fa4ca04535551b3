"""A forum from announcement to feedback: rules, draw, replacements, scheduled jobs and pages."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import pytest
from sqlalchemy import text

from builders.corrections import CorrectionForms
from micro_projects.community.people.models import RollEntry
from micro_projects.deliberation.forums import (
    actions,
    draw_actions,
    draw_rules,
    feedback_actions,
    integrity,
    participation_actions,
    queries,
)
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log import random_draws
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.statements import record_statements
from support.task_lists import find_task_lines, list_package_tasks

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.deliberation.forums.models import Forum
    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.actor import Actor
    from micro_projects.kernel.clock import ManualClock

pytestmark = pytest.mark.founded
HOSTS = (("moderator", "林主持"), ("notes", "周记录"))


@contextmanager
def refused(code: str) -> Iterator[None]:
    """Refused by that code."""
    with pytest.raises(Refused) as caught:
        yield
    assert caught.value.refusal.code == code


def run_action(action: Any, *args: Any, **more: Any) -> Any:
    """One act."""
    with begin_write() as now:
        return action(*args, now, **more)


class ForumScenario:
    """The demo community and the forum it talks at."""

    def __init__(self, app: Flask, clock: ManualClock, founded: Founded) -> None:
        self.app, self.clock, self.founded = app, clock, founded
        self.code = ""

    def as_(self, login: str) -> Actor:
        """Somebody, with the roles of now."""
        actor: Actor = self.founded.actor(login, self.clock.now())
        return actor

    @property
    def forum(self) -> Forum:
        """As it is now."""
        db.session.rollback()
        return queries.forum(self.code)

    def plan(self, days: int = 5, **more: Any) -> actions.Plan:
        """What is announced."""
        usual = {
            "form": "talk",
            "topic": "楼道堆物怎么办",
            "starts_at": self.clock.now() + timedelta(days=days),
            "venue": "二楼会议室",
            "method": "每人三分钟，先居民后物业。",
            "chosen": "open",
            "places": 2,
            "responsible": "committee",
            "parts": HOSTS,
        }
        return actions.Plan(**(usual | more))

    def call(self, by: str = "worker1", **more: Any) -> Forum:
        """Called."""
        forum: Forum = run_action(actions.call, self.as_(by), self.founded.place(), self.plan(**more))
        self.code = forum.code
        return forum

    def begin(self) -> None:
        """It is time."""
        self.clock.move_to(self.forum.starts_at)
        run_action(actions.open_forum, self.as_("worker1"), self.forum)

    def kinds(self) -> list[str]:
        """What is in the log about it."""
        return [e.kind for e in log_queries.entries_of(self.forum.ref)]


@pytest.fixture
def hall(inside: Flask, clock: ManualClock, founded: Founded) -> ForumScenario:
    """The community's hall."""
    return ForumScenario(inside, clock, founded)


def test_forum_call_validates_required_fields(hall: ForumScenario) -> None:
    for login in ("resident01", "council01", "worker9", "admin"):
        with refused("not_allowed"):
            hall.call(login)
    for code, more in (
        ("forum_too_late", {"days": 2}),
        ("forum_unknown_choice", {"form": "party"}),
        ("forum_unknown_choice", {"responsible": "admin"}),
        ("forum_no_moderator", {"parts": HOSTS[1:]}),
        ("forum_no_moderator", {"parts": HOSTS[:1]}),
        ("forum_no_places", {"places": 0}),
        ("forum_nobody_invited", {"chosen": "invited", "invited": [("物业公司", "")]}),
        ("forum_not_by_invitation", {"invited": [("物业公司", "管电梯的")]}),
        ("forum_no_subject", {"about": "FT-LH-2026-999"}),
    ):
        with refused(code):
            hall.call(**more)
    hall.call(chosen="invited", invited=[("物业公司", "管电梯的")])
    assert hall.kinds() == ["forum.called"]
    assert [p.shown for p in queries.participants(hall.forum.id)] == ["物业公司"]


def test_forum_runs_from_sign_up_to_feedback(hall: ForumScenario) -> None:
    hall.call()
    for login in ("resident01", "resident02"):
        run_action(participation_actions.sign_up, hall.as_(login), hall.forum, "")
    with refused("forum_already"):
        run_action(participation_actions.sign_up, hall.as_("resident01"), hall.forum, "")
    with refused("forum_full"):
        run_action(participation_actions.sign_up, hall.as_("resident03"), hall.forum, "")
    with refused("not_on_roll"):
        run_action(participation_actions.sign_up, hall.as_("neighbour01"), hall.forum, "")
    run_action(participation_actions.reply, hall.as_("resident02"), hall.forum, "decline")
    entry = db.session.query(RollEntry).filter_by(person_id=hall.as_("resident03").id).one().code
    with refused("forum_not_mine"):
        run_action(participation_actions.sign_up, hall.as_("resident04"), hall.forum, "", entry_code=entry)
    run_action(participation_actions.sign_up, hall.as_("worker1"), hall.forum, "", entry_code=entry)
    with refused("forum_too_early"):
        run_action(actions.open_forum, hall.as_("worker1"), hall.forum)
    with refused("forum_not_open"):
        run_action(feedback_actions.record_point, hall.as_("worker1"), hall.forum, "太挤", "resident", "")
    hall.begin()
    with refused("forum_started"):
        run_action(actions.cancel, hall.as_("worker1"), hall.forum, "停电")
    row = queries.participants(hall.forum.id)[0].row
    run_action(participation_actions.check_in, hall.as_("worker1"), hall.forum, row)
    with refused("forum_came_already"):
        run_action(participation_actions.check_in, hall.as_("worker1"), hall.forum, row)
    with refused("forum_no_text"):
        run_action(feedback_actions.record_point, hall.as_("worker1"), hall.forum, "", "resident", "")
    run_action(feedback_actions.record_point, hall.as_("worker1"), hall.forum, "先清三号楼。", "resident", "")
    run_action(
        feedback_actions.record_point, hall.as_("worker1"), hall.forum, "装摄像头。", "merchant", "陈店主"
    )
    run_action(actions.hold, hall.as_("worker1"), hall.forum)
    assert any(
        i.endpoint == "forums.feedback"
        for i in list_package_tasks("forums", hall.as_("committee"), hall.clock.now())
    )
    assert not any(
        i.endpoint == "forums.feedback"
        for i in list_package_tasks("forums", hall.as_("worker1"), hall.clock.now())
    )
    answers = {1: ("taken_up", "本月清完。"), 2: ("not", "涉及隐私，业主大会再议。")}
    with refused("forum_not_responsible"):
        run_action(feedback_actions.feedback, hall.as_("worker1"), hall.forum, answers)
    with refused("forum_unanswered"):
        run_action(
            feedback_actions.feedback, hall.as_("committee"), hall.forum, {1: answers[1], 2: ("not", " ")}
        )
    with refused("why_too_long"):
        run_action(
            feedback_actions.feedback, hall.as_("committee"), hall.forum, {**answers, 2: ("not", "长" * 401)}
        )
    run_action(feedback_actions.feedback, hall.as_("committee"), hall.forum, answers)
    assert hall.forum.state == "answered"
    assert hall.kinds() == ["forum.called", "forum.held", "forum.feedback"]
    with pytest.raises(Exception, match="forum_point_fixed"), begin_write():
        db.session.execute(text("UPDATE forum_point SET why = 'x' WHERE number = 1"))
    assert not [f for check in integrity.CHECKS for f in check()]


@pytest.mark.each_database
def test_database_protects_forum_points_and_seats(hall: ForumScenario) -> None:
    hall.call(places=1)
    run_action(participation_actions.sign_up, hall.as_("resident01"), hall.forum, "")
    forum = hall.forum
    for statement, match in (
        ("UPDATE forum SET topic = 'x'", "forum_fixed"),
        ("UPDATE forum SET state = 'answered'", "forum_steps"),
        ("DELETE FROM forum_participant", "forum_participant_no_delete"),
        ("UPDATE forum_part SET name = 'x'", "forum_part_no_update"),
    ):
        with pytest.raises(Exception, match=match), begin_write():
            db.session.execute(text(statement))
    with begin_write() as now:
        actions.new_participant(forum, now, person_id=hall.as_("resident02").id)
    with pytest.raises(Exception, match="forum_places"), begin_write():
        db.session.execute(text("UPDATE forum_participant SET state = 'taking_part' WHERE state = 'asked'"))
    hall.begin()
    run_action(feedback_actions.record_point, hall.as_("worker1"), hall.forum, "太挤", "resident", "")
    run_action(actions.hold, hall.as_("worker1"), hall.forum)
    with pytest.raises(Exception, match="forum_answered"), begin_write():
        db.session.execute(text("UPDATE forum SET state = 'answered'"))
    with pytest.raises(Exception, match="forum_point_open"), begin_write():
        db.session.execute(
            text(
                "INSERT INTO forum_point (forum_id, number, text, voice, name, at, entered_by, why) "
                "SELECT forum_id, 9, text, voice, name, at, entered_by, '' FROM forum_point"
            )
        )


def test_worker_confirms_affected_residents_up_to_capacity(hall: ForumScenario) -> None:
    hall.call(chosen="affected", form="hearing", places=1)
    with refused("forum_empty_why"):
        run_action(participation_actions.sign_up, hall.as_("resident01"), hall.forum, "")
    first = run_action(participation_actions.sign_up, hall.as_("resident01"), hall.forum, "住三号楼")
    second = run_action(participation_actions.sign_up, hall.as_("resident02"), hall.forum, "路过")
    with refused("not_allowed"):
        run_action(participation_actions.confirm, hall.as_("resident03"), hall.forum, first, "take")
    run_action(participation_actions.confirm, hall.as_("worker1"), hall.forum, first, "take")
    with refused("forum_full"):
        run_action(participation_actions.confirm, hall.as_("worker1"), hall.forum, second, "take")
    run_action(participation_actions.confirm, hall.as_("worker1"), hall.forum, second, "decline")
    assert second.state == "out"


def test_late_feedback_is_disclosed_with_who_owes_it(hall: ForumScenario) -> None:
    hall.call()
    hall.begin()
    hall.clock.forward(timedelta(hours=25))
    tick(hall.app)
    forum = hall.forum
    assert forum.state == "held"
    due = forum.feedback_due_at
    assert due is not None
    hall.clock.move_to(due - timedelta(minutes=1))
    tick(hall.app)
    assert hall.forum.overdue_at is None
    hall.clock.move_to(due)
    tick(hall.app)
    tick(hall.app)
    assert hall.kinds() == ["forum.called", "forum.held", "forum.overdue"]
    run_action(feedback_actions.feedback, hall.as_("committee"), hall.forum, {})
    assert hall.forum.state == "answered"


def test_unopened_forum_expires(hall: ForumScenario) -> None:
    hall.call()
    run_action(participation_actions.sign_up, hall.as_("resident01"), hall.forum, "")
    hall.clock.forward(timedelta(days=7))
    tick(hall.app)
    assert hall.forum.state == "cancelled"
    other = hall.call()
    with refused("forum_empty_why"):
        run_action(actions.cancel, hall.as_("worker1"), other, "")
    run_action(actions.cancel, hall.as_("moderator"), hall.forum, "会议室停电")
    assert hall.kinds() == ["forum.called", "forum.cancelled"]


def test_calendar_feed_marks_forum_confirmed_then_cancelled(hall: ForumScenario, client) -> None:
    hall.call()
    addresses = (f"/forums/{hall.code}.ics", "/c/FT-LH/sessions.ics")
    assert addresses[0] in client.get(f"/forums/{hall.code}").text
    for address in addresses:
        assert f"/forums/{hall.code}\r\nSTATUS:CONFIRMED" in client.get(address).text
    run_action(actions.cancel, hall.as_("moderator"), hall.forum, "会议室停电")
    for address in addresses:
        assert "STATUS:CANCELLED" in client.get(address).text


def test_forum_page_promises_no_residents_vote(hall: ForumScenario, client) -> None:
    """The council may resolve the cycle."""
    hall.call()
    (sentence,) = (
        part for part in client.get(f"/forums/{hall.code}").text.split("</p>") if "不作决定" in part
    )
    assert "居民投票" not in sentence


def test_two_people_add_a_note_to_a_forum(hall: ForumScenario) -> None:
    hall.call()
    forms, path = CorrectionForms(hall), f"/forums/{hall.code}"
    assert forms.read(path, "worker1").link("/note/1")
    forms.correct("worker1", hall.code, "note", {"note": "地点应为三楼会议室。"}, reason="")
    assert "三楼会议室" not in forms.read(path).text
    forms.confirm("officer", hall.code)
    assert "三楼会议室" in forms.read(path).text


def test_cancelling_forum_removes_draw_task(hall: ForumScenario) -> None:
    hall.call(days=10, chosen="lot", places=6, dimensions=("age", "sex"))
    worker, soon = hall.as_("worker1"), hall.clock.now() + timedelta(hours=1)
    run_action(draw_actions.prepare, worker, hall.forum, "体彩排列五第26001期", soon)
    assert find_task_lines(worker, soon, "公开抽签")
    run_action(actions.cancel, hall.as_("moderator"), hall.forum, "会议室停电")
    assert not find_task_lines(worker, soon, "公开抽签")


def test_forum_is_not_overdue_at_start(hall: ForumScenario) -> None:
    hall.call()
    (line,) = find_task_lines(hall.as_("worker1"), hall.forum.starts_at, "签到、记录")
    assert (line["late"], line["today"]) == (False, True)


def test_participants_are_drawn_invited_and_replaced(hall: ForumScenario) -> None:
    hall.call(days=10, chosen="lot", places=6, dimensions=("age", "sex"))
    source = "体彩排列五第26001期"
    with refused("forum_number_past"):
        run_action(draw_actions.prepare, hall.as_("worker1"), hall.forum, source, hall.clock.now())
    soon = hall.clock.now() + timedelta(hours=1)
    draw = run_action(draw_actions.prepare, hall.as_("worker1"), hall.forum, source, soon)
    cells = queries.cells(hall.forum.id)
    assert min(list(cells.values()).count(c) for c in cells.values()) >= 5
    hall.clock.move_to(soon)
    for login in ("worker1", "moderator"):
        run_action(random_draws.enter_number, hall.as_(login), draw, "52017")
    tick(hall.app)
    rows = queries.participants(hall.forum.id)
    assert len(rows) == 6
    assert {p.row.state for p in rows} == {"asked"}
    assert not [f for check in integrity.CHECKS for f in check()]
    by_person = {p.row.person_id: p.row.code for p in rows}
    asked = next(iter(by_person))
    entry = db.session.query(RollEntry).filter_by(person_id=asked).one().code
    run_action(participation_actions.reply, hall.as_("worker1"), hall.forum, "decline", entry_code=entry)
    order = [code for code, _ in queries.list_draw_order(draw.id)]
    assert queries.list_drawn_codes(draw.id) == order
    limits = draw_rules.quotas(cells, ("age", "sex"), 6)
    kept = [c for c in by_person.values() if c != by_person[asked]]
    expected = draw_rules.replacement(order, cells, ("age", "sex"), limits, kept, by_person.values())
    assert queries.participants(hall.forum.id)[-1].row.code == expected
    hall.clock.forward(timedelta(days=3, minutes=1))
    tick(hall.app)
    after = queries.participants(hall.forum.id)
    assert sum(p.row.state == "out" for p in after) == 7
    assert hall.kinds().count("forum.replaced") == 7
    assert sum(p.row.state == "asked" for p in after) <= 6
    mine = next(p for p in after if p.row.state == "asked")
    run_action(participation_actions.reply, hall.as_("worker1"), hall.forum, "take", entry_code=mine.entry)
    assert queries.of_person(hall.forum.id, mine.row.person_id or 0).state == "taking_part"  # type: ignore[union-attr]


def test_forum_cannot_open_before_draw(hall: ForumScenario) -> None:
    hall.call(chosen="lot", places=6)
    hall.clock.move_to(hall.forum.starts_at)
    with refused("forum_not_drawn"):
        run_action(actions.open_forum, hall.as_("worker1"), hall.forum)


SIGNED_OUT, SIGNED_IN = 8, 12
ANNOUNCED = {
    "form": "talk",
    "topic": "楼道堆物怎么办",
    "starts_at": "2026-03-07T19:00",
    "venue": "二楼",
    "method": "每人三分钟。",
    "host": "林主持",
    "notes": "周记录",
    "chosen": "open",
    "places": "20",
    "responsible": "committee",
}


def test_forum_pages_work(hall: ForumScenario) -> None:
    browsers: dict[str, Any] = {}

    def browser_for(login: str) -> Any:
        if login not in browsers:
            browsers[login] = hall.app.test_client()
            if login:
                browsers[login].post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})
        return browsers[login]

    def get(login: str, path: str, status: int = 200) -> str:
        browser = browser_for(login)  # signing in is not counted
        with record_statements() as seen:
            answer = browser.get(path)
        assert answer.status_code == status, (path, answer.status_code)
        assert len(seen) <= (SIGNED_IN if login else SIGNED_OUT), (path, seen)
        return str(answer.get_data(as_text=True)) if answer.mimetype == "text/html" else ""

    def post(login: str, path: str, status: int = 303, /, **data: Any) -> str:
        answer = browser_for(login).post(path, data=data)
        assert answer.status_code == status, (path, answer.status_code, answer.get_data(as_text=True)[-3000:])
        return str(answer.get_data(as_text=True))

    assert "尚未举行过协商会" in get("", "/c/FT-LH/forums")
    get("worker1", "/c/FT-LH/forums/new")
    get("resident01", "/c/FT-LH/forums/new", 403)
    assert "二楼" in post(
        "worker1", "/c/FT-LH/forums/new", 422, **{**ANNOUNCED, "starts_at": "2026-03-03T19:00"}
    )
    post("worker1", "/c/FT-LH/forums/new", **ANNOUNCED)
    hall.code, at = "FT-LH-2026-T01", "/forums/FT-LH-2026-T01"
    assert "定于" in get("", at)
    assert "共20个名额" in get("resident01", at)
    post("resident01", at + "/sign-up")
    post("resident01", at + "/sign-up", 409)
    get("worker1", at + "/run")
    get("resident01", at + "/run", 403)
    get("worker1", at + "/sign-in-sheet.pdf")
    hall.clock.move_to(hall.forum.starts_at)
    post("worker1", at + "/open")
    number = queries.participants(hall.forum.id)[0].row.id
    post("worker1", f"{at}/participants/{number}/here")
    post("worker1", at + "/points", 422, text="", voice="resident")
    post("worker1", at + "/points", text="先清三号楼。", voice="resident")
    get("worker1", at + "/run")
    get("", at)
    post("worker1", at + "/hold")
    get("committee", at + "/feedback")
    assert "第1条" in post("committee", at + "/feedback", 422, **{"outcome-1": "taken_up", "why-1": ""})
    post("committee", at + "/feedback", **{"outcome-1": "taken_up", "why-1": "本月清完。"})
    assert "采纳1条" in get("", at)
    assert "楼道堆物怎么办" in get("", "/c/FT-LH/forums")

"""The standing committee: appointment by the council, limits, automatic reports and triggers."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import date, datetime, timedelta
from typing import Any

import pytest
from sqlalchemy import select, text

from builders.council import Council, FakeAgendaSource
from builders.page_navigation import Person
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council import integrity, next_steps, notifications
from micro_projects.deliberation.council.committee import actions as committee_actions
from micro_projects.deliberation.council.committee import queries as committee_queries
from micro_projects.deliberation.council.committee import rules as committee_rules
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.convening import rescheduling
from micro_projects.deliberation.council.motions import actions as motion_actions
from micro_projects.deliberation.council.motions import vote_effects
from micro_projects.deliberation.council.seats import integrity as seat_integrity
from micro_projects.deliberation.council.seats import renewal_actions
from micro_projects.deliberation.council.sessions import actions as session_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.lookups import list_latest_entries
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]
LIMIT = Money(50_000_00)


@contextmanager
def refused(code: str) -> Iterator[None]:
    """Refused by that code."""
    with pytest.raises(Refused) as caught:
        yield
    assert caught.value.refusal.code == code


def run_action(action: Callable[..., Any], *args: Any, **more: Any) -> Any:
    """One act."""
    with begin_write() as now:
        return action(*args, now, **more)


def draft(council: Council, members: Any = range(1, 8), may: Any = ("project.vary",)) -> Any:
    """The moderator's draft."""
    chosen = [council.member(n).id for n in members]
    args = (council.founded.place(), chosen, may, LIMIT, date(2027, 12, 31))
    return run_action(committee_actions.draft, council.moderator, *args)


def carry(council: Council) -> str:
    """The first item is opened, voted, declared, and the session closed."""
    council.open()
    council.open_item()
    council.call()
    council.vote(yes=range(1, 12))
    result = council.declare()
    council.close()
    return result


def set_up(council: Council, waiting: FakeAgendaSource, **more: Any) -> None:
    """A committee that the council has set."""
    waiting.due = False
    draft(council, **more)
    council.convene()
    assert council.item().purpose == committee_rules.SET
    assert carry(council) == "carried"


def test_committee_is_established_only_by_carried_motion(council: Council, waiting: FakeAgendaSource) -> None:
    place = council.founded.place()
    for members in (range(1, 5), range(1, 11)):
        with refused("committee_size"):
            draft(council, members)
    with refused("committee_no_purpose"):
        draft(council, may=("proposal.advance",))
    with refused("not_allowed"):
        run_action(committee_actions.draft, council.as_("admin"), place, [], [], LIMIT, date(2027, 1, 1))
    with refused("no_committee"):
        council.convene("讨论", committee=True)
    set_up(council, waiting)
    today = council.now.astimezone(ZONE).date()
    there = committee_queries.in_force(place.id, today)
    assert there is not None
    assert (len(there.members), there.purposes) == (7, ["project.vary"])
    assert committee_queries.in_force(place.id, date(2028, 1, 1)) is None
    assert "committee.set" in [e.kind for e in list_latest_entries(place.path, 9)]
    draft(council, range(3, 9))
    council.convene()
    carry(council)
    states = [c.row.state for c in committee_queries.all_of(place.id)]
    assert states == ["in_force", "replaced"]


def assert_doctor_finds_missing_report_and_motion() -> None:
    """With the guards gone, a report taken away and a committee without its motion are found."""
    with begin_write():
        for trigger in ("committee_report_no_delete", "agenda_item_frozen"):
            db.session.execute(text(f"DROP TRIGGER {trigger}"))
        db.session.execute(text("DELETE FROM committee_report"))
        db.session.execute(text("UPDATE agenda_item SET purpose = 'free' WHERE purpose = 'committee.report'"))
        db.session.execute(text("UPDATE agenda_item SET subject_id = NULL WHERE purpose = 'committee.set'"))
    messages = [
        finding.what
        for check in (seat_integrity.reported, seat_integrity.set_by_motion)
        for finding in check()
    ]
    assert len(messages) == 2, messages
    assert "were not reported" in messages[0]
    assert "without a motion" in messages[1]


def test_committee_decides_within_limits_and_reports(
    council: Council, waiting: FakeAgendaSource, monkeypatch: pytest.MonkeyPatch
) -> None:
    place = council.founded.place()
    set_up(council, waiting)
    waiting.amount = Money(60_000_00)
    waiting.answer("project.vary", monkeypatch)
    waiting.due = True
    with refused("empty_agenda"):
        council.convene(committee=True)
    with refused("beyond_limits"):
        council.convene("别的", committee=True)
    form = f"/c/{place.code}/sessions/new"
    client = council.app.test_client()
    client.post("/sign-in", data={"login": "moderator", "password": PASSWORD, "next": ""})
    assert "提案一" in client.get(form).text
    beyond = client.get(f"{form}?committee=1").text
    assert "提案一" not in beyond
    assert "每项不超过" in beyond
    again = client.post(form, data={"committee": "1", "venue": "会议室"})
    assert again.status_code == 422
    assert "提案一" not in again.text, "what was refused is shown for whom it was meant"
    waiting.amount = Money(-40_000_00)
    assert "提案一" in client.get(f"{form}?committee=1").text
    council.convene(committee=True)
    assert [m.person_id for m in council.hall.members] == [council.member(n).id for n in range(1, 8)]
    council.begin()
    with refused("no_such_member"):
        council.come(8)
    council.come(1, 2, 3, 4, 5)
    run_action(session_actions.open_session, council.moderator, council.session)
    with refused("beyond_limits"):
        run_action(motion_actions.move_new_item, council.member(1), council.session, "别的事")
    council.open_item()
    council.call()
    council.vote(yes=(1, 2, 3, 4))
    assert council.declare() == "carried"
    assert waiting.decided == ["carry"]
    waiting.due = False
    council.close()
    held = council.session
    assert [s.id for s in committee_queries.unreported(place.id)] == [held.id]
    council.clock.forward(timedelta(hours=1))
    council.convene()
    item = council.item()
    assert (item.purpose, item.subject_id) == (committee_rules.REPORT, held.id)
    assert "赞成4、反对0、弃权0" in item.text_zh
    carry(council)
    assert committee_queries.unreported(place.id) == []
    assert [finding for check in integrity.CHECKS for finding in check()] == []
    with begin_write() as now:
        assert convening_actions.due_motions(place.id, now) == []
    assert_doctor_finds_missing_report_and_motion()


def test_committee_with_under_five_voters_refers_item_to_council(
    council: Council, waiting: FakeAgendaSource, monkeypatch: pytest.MonkeyPatch
) -> None:
    place = council.founded.place()
    set_up(council, waiting)
    waiting.answer("project.vary", monkeypatch)
    waiting.due = True
    council.convene(committee=True)
    council.open(7)
    for n in (1, 2, 3):
        council.recuse(n)
    council.open_item()
    assert council.call() == "to_council"
    assert (council.item().state, council.motion().state) == ("put_off", "lapsed")
    assert waiting.decided == [], "neither the residents nor the sub-district decide it"
    council.close()
    assert (
        "常务委员会不表决，交议事会全体会议"
        in council.app.test_client().get(f"/sessions/{council.code}/minutes").text
    )
    with begin_write() as now:
        due = convening_actions.due_motions(place.id, now)
    assert [d.purpose for d in due] == ["project.vary"]
    council.convene()
    assert council.item().purpose == "project.vary"


@pytest.mark.each_database
def test_database_enforces_committee_limits(council: Council, waiting: FakeAgendaSource) -> None:
    drafted = draft(council)
    with pytest.raises(Exception, match="committee_by_motion"), begin_write():
        db.session.execute(text("UPDATE committee SET state = 'in_force'"))
    for sql, name in (
        ("UPDATE committee SET amount_limit = 1", "committee_fixed"),
        ("DELETE FROM committee_member", "committee_member_no_delete"),
        (f"INSERT INTO committee_purpose VALUES ({drafted.id}, 'proposal.advance')", "purpose"),
    ):
        with pytest.raises(Exception, match=name), begin_write():
            db.session.execute(text(sql))
    with begin_write() as now:
        committee_actions.withdraw(council.moderator, council.founded.place(), now)
    with pytest.raises(Exception, match="committee_member_in_draft"), begin_write():
        db.session.execute(
            text(f"INSERT INTO committee_member VALUES ({drafted.id}, {council.member(9).id})")
        )


def test_inquorate_committee_sessions_do_not_lower_council_quorum(
    council: Council, waiting: FakeAgendaSource
) -> None:
    set_up(council, waiting, may=("free",))
    for _ in range(2):
        council.convene("楼道", committee=True)
        council.begin()
        with begin_write() as now:
            session_actions.adjourn(council.moderator, council.session, now)
    with refused("not_third"):
        council.convene("楼道", third=True)
    led_to = set(
        db.session.scalars(select(Notification.url).where(Notification.msgid == notifications.THIRD))
    )
    assert led_to == {"/c/FT-LH/sessions/new?committee=1"}
    at = f"{council.now.astimezone(ZONE) + timedelta(days=5):%Y-%m-%dT%H:%M}"
    typed = {"starts_at": at, "venue": "二楼", "topics": "楼道", "third": "y"}
    page = Person(council.app, "officer").press(led_to.pop(), "下一步：预览将公开的通知", **typed)
    assert "由街道召集的第三次会议" in page.text


@pytest.mark.parametrize("rest", ["lost", "put_off"])
def test_each_part_of_a_divided_motion_is_reported(
    council: Council, waiting: FakeAgendaSource, rest: str
) -> None:
    set_up(council, waiting, may=("free",))
    council.convene("楼道", committee=True)
    council.open(7)
    council.open_item()
    council.move("main", "每周清理，加装门禁。")
    council.second(1)
    council.divide(1, "每周清理，", "加装门禁。")
    council.call(2)
    council.vote(2, yes=range(1, 8))
    council.declare(2)
    if rest == "lost":
        council.call(3)
        council.vote(3, no=range(1, 8))
        council.declare(3)
    council.close()
    council.convene("别的")
    report_text = council.item().text_zh
    assert "第1部分“每周清理，”通过（赞成7" in report_text
    assert ("第2部分“加装门禁。”未通过" in report_text) == (rest == "lost")


def test_committee_session_cannot_move_past_its_term(council: Council, waiting: FakeAgendaSource) -> None:
    set_up(council, waiting, may=("free",))
    council.convene("楼道", committee=True)
    last, where = datetime(2027, 12, 30, 19, tzinfo=ZONE), ("二楼", "", "会议室漏水")
    with refused("no_committee"):
        run_action(rescheduling.move, council.moderator, council.session, last + timedelta(days=1), *where)
    run_action(rescheduling.move, council.moderator, council.session, last, *where)


def test_committee_session_task_is_shown_only_to_its_members(
    council: Council, waiting: FakeAgendaSource
) -> None:
    set_up(council, waiting, may=("free",))
    council.convene("楼道", committee=True)
    council.begin()
    task_lists = [
        [item.what for item in list_package_tasks("council", council.member(n), council.now)] for n in (7, 8)
    ]
    assert [next_steps.ATTEND in items for items in task_lists] == [True, False]


def test_a_committee_that_was_replaced_holds_no_session(council: Council, waiting: FakeAgendaSource) -> None:
    set_up(council, waiting, may=("free",))
    later = council.convene("楼道", days=9, committee=True).code
    beside = council.convene("门禁", committee=True).code
    draft(council, range(8, 15), may=("free",))
    council_session = council.convene().code
    council.code = beside
    council.begin()
    council.come(*range(1, 8))
    council.code = council_session
    carry(council)
    council.code = later
    assert council.session.state == "cancelled"
    assert "已由新一届取代" in council.app.test_client().get(f"/sessions/{later}").text
    council.code = beside
    with refused("committee_replaced"):
        run_action(session_actions.open_session, council.moderator, council.session)


@pytest.mark.parametrize("free", [False, True])
def test_committee_pages_offer_only_delegated_items(
    council: Council, waiting: FakeAgendaSource, monkeypatch: pytest.MonkeyPatch, free: bool
) -> None:
    set_up(council, waiting, may=("project.vary", *["free"] * free))
    FakeAgendaSource(waiting.subject).answer("project.vary", monkeypatch, alone=False)
    council.convene(committee=True)
    waiting.due = True
    at, chair = f"/sessions/{council.code}", Person(council.app, "moderator")
    assert ("其他议题" in chair.open("/c/FT-LH/sessions/new?committee=1").text) == free
    page = chair.open(f"{at}/supplement").text
    assert "提案一" not in page
    assert ("补充并通知成员" in page) == free
    council.open(7)
    for page in (chair.open(f"{at}/chair"), Person(council.app, "council01").open(f"{at}/seat")):
        assert ("列入议程末尾" in page.text) == free


def test_subdistrict_replacing_committee_cancels_its_sessions(
    council: Council, waiting: FakeAgendaSource
) -> None:
    set_up(council, waiting, may=("free",))
    later = council.convene("楼道", days=9, committee=True).code
    draft(council, range(8, 15))
    council.convene()
    council.open(21)
    for n in range(1, 18):
        council.recuse(n)
    council.open_item()
    assert council.call() == "to_office"
    run_action(
        vote_effects.decide_in_office, council.as_("officer"), council.session, council.motion(), True, "同意"
    )
    council.code = later
    assert council.session.state == "cancelled"


def test_no_check_in_begins_for_a_committee_that_was_replaced(
    council: Council, waiting: FakeAgendaSource
) -> None:
    set_up(council, waiting, may=("free",))
    beside = council.convene("楼道", committee=True).code
    draft(council, range(8, 15))
    council.convene()
    carry(council)
    council.code = beside
    page = Person(council.app, "moderator").press(f"/sessions/{council.code}/chair", "开始签到", 409)
    assert "登记为未召开" in page.text
    Person(council.app, "moderator").press(f"/sessions/{council.code}", "登记为未召开", reason="已经换届")
    council.tick()
    assert council.session.state == "cancelled"


def test_committee_page_shows_cancelled_and_earlier_sessions(
    council: Council, waiting: FakeAgendaSource, monkeypatch: pytest.MonkeyPatch
) -> None:
    set_up(council, waiting)
    waiting.amount = Money(40_000_00)
    waiting.answer("project.vary", monkeypatch)
    waiting.due = True
    client, place = council.app.test_client(), council.founded.place().code
    for n in range(50):
        if n == 49:
            assert "更早的记录请查看" not in client.get(f"/c/{place}/council/committee").text
        run_action(convening_actions.cancel, council.moderator, council.convene(committee=True), "台风")
    page = client.get(f"/c/{place}/council/committee").text
    assert (page.count("已取消"), "尚未召开" in page) == (50, False)
    assert f'<a href="/c/{place}/sessions">仅列出最近50次，更早的记录请查看' in page


@pytest.mark.parametrize("how", ["nobody came", "left undecided", "decided"])
def test_committee_page_expects_reports_only_for_decisions(
    council: Council, waiting: FakeAgendaSource, how: str
) -> None:
    set_up(council, waiting, may=("free",))
    council.convene("楼道", committee=True)
    if how == "nobody came":
        council.pass_days(14)
    else:
        council.open(7)
        council.open_item()
        if how == "decided":
            council.move("main", "每周清理。")
            council.second(1)
            council.call()
            council.vote(yes=range(1, 8))
            council.declare()
        council.close()
    page = council.app.test_client().get("/c/FT-LH/council/committee").text
    labels = [label for label in ("尚未向议事会报告", "未作出决定", "尚未召开") if label in page]
    assert labels == ["尚未向议事会报告" if how == "decided" else "未作出决定"]


def test_committee_ends_with_the_council_that_chose_it(council: Council, waiting: FakeAgendaSource) -> None:
    set_up(council, waiting)
    with begin_write() as at:
        place = place_queries.place("FT-LH")
        supervisor = people_queries.actor(
            people_queries.holders(place.path, at, ["affairs"])[0].person_id, at
        )
        members = [holder.person_id for holder in people_queries.holders(place.path, at, ["council_member"])]
        assert committee_queries.find_established(place.id) is not None
        renewal_actions.replace_members(
            supervisor,
            place,
            members,
            chosen="elected",
            until_on=date(2029, 1, 1),
            seat_name="全体居民",
            now=at,
        )
        assert committee_queries.find_established(place.id) is None

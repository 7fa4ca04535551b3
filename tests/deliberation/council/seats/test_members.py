"""Seats, terms, vacancies, by-elections and declared interests: rules, scheduled jobs and triggers."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import date, timedelta
from typing import Any

import pytest
from sqlalchemy import text

from builders.council import Council
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.models import RoleHolding, RollEntry
from micro_projects.deliberation.council.recusals import interest_actions, interest_queries
from micro_projects.deliberation.council.seats import actions as seat_actions
from micro_projects.deliberation.council.seats import election_actions, member_actions
from micro_projects.deliberation.council.seats import integrity as seat_integrity
from micro_projects.deliberation.council.seats import queries as seat_queries
from micro_projects.deliberation.council.seats.models import CouncilSeat
from micro_projects.deliberation.council.sessions import queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.formatting import ZONE, day
from micro_projects.web.transactions import begin_write
from support.lookups import list_latest_entries
from support.task_lists import find_task_lines, list_package_tasks
from support.terms import takes_office

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@contextmanager
def refused(code: str) -> Iterator[None]:
    """Refused by that code."""
    with pytest.raises(Refused) as caught:
        yield
    assert caught.value.refusal.code == code


def run_action(act_of: Callable[..., Any], *args: Any, **more: Any) -> Any:
    """One act."""
    with begin_write() as now:
        return act_of(*args, now, **more)


def today(council: Council) -> date:
    """The local day."""
    return council.now.astimezone(ZONE).date()


def seat(council: Council, number: int) -> CouncilSeat:
    """A seat, as it is now."""
    return seat_queries.seat(council.founded.community, number)


def kinds(council: Council) -> list[str]:
    """What the community disclosed, newest first."""
    return [e.kind for e in list_latest_entries(council.founded.place().path, 20)]


def leave(council: Council, n: int, **more: Any) -> None:
    """A member's written resignation is registered as of tomorrow."""
    args = (council.as_("admin"), council.founded.place(), council.member(n).id)
    run_action(member_actions.end_member, *args, today(council) + timedelta(days=1), **more)


def announce(council: Council, number: int, *logins: str, how: str = "elected") -> Any:
    """A by-election in three days."""
    on = today(council) + timedelta(days=3)
    return run_action(
        election_actions.announce,
        council.as_("worker1"),
        council.founded.place(),
        seat(council, number),
        how,
        on,
        "党群服务中心",
        date(2030, 1, 1),
        logins,
    )


def test_a_member_resigns_and_the_seat_is_filled_by_a_by_election(council: Council) -> None:
    place, by = council.founded.place(), council.member(5)
    run_action(member_actions.resign, by, place, today(council) + timedelta(days=1))
    vacancy = seat_queries.open_vacancy(seat(council, 5).id)
    assert vacancy is not None
    assert (vacancy.early, (vacancy.due_on - vacancy.since_on).days) == (True, 60)
    assert kinds(council)[:3] == ["seat.vacant", "member.left", "people.role_ended"]
    council.pass_days(2)
    assert len(queries.members(place.id, today(council))) == 20
    login = ("resident05", "elected", date(2026, 6, 1), date(2030, 1, 1))
    person = council.as_(login[0]).id
    with refused("by_election_only"):
        run_action(
            member_actions.add_member, council.as_("admin"), place, person, seat(council, 5), *login[1:]
        )
    with refused("not_allowed"):
        run_action(
            election_actions.announce,
            council.as_("admin"),
            place,
            seat(council, 5),
            "elected",
            today(council) + timedelta(days=3),
            "x",
            date(2030, 1, 1),
            ["resident05"],
        )
    with refused("not_eligible"):
        announce(council, 5, "council06")
    with refused("not_vacant"):
        announce(council, 6, "resident05")
    row = announce(council, 5, "resident05", "resident06")
    assert kinds(council)[0] == "seat.by_election"
    assert not any("*" in candidate.name for candidate in seat_queries.candidates(row.id))
    with refused("by_election_runs"):
        announce(council, 5, "resident07")
    count = election_actions.enter_result
    with refused("not_held_yet"):
        run_action(count, council.as_("worker1"), place, row, 100, 40, {1: 25, 2: 15}, "")
    council.clock.forward(timedelta(days=3))
    assert [
        task["late"] for task in find_task_lines(council.as_("worker1"), council.now, "录入补选结果")
    ] == [False]
    row = seat_queries.by_election(place.id, row.id)
    with refused("counts_wrong"):
        run_action(count, council.as_("worker1"), place, row, 100, 30, {1: 25, 2: 15}, "")
    row = seat_queries.by_election(place.id, row.id)
    assert run_action(count, council.as_("worker1"), place, row, 100, 40, {1: 25, 2: 15}, "")
    with refused("not_allowed"):
        run_action(election_actions.certify, council.as_("worker1"), place, row)
    assert [i.endpoint for i in list_package_tasks("council_seats", council.as_("affairs"), council.now)] == [
        "council.council_seat"
    ]
    run_action(election_actions.certify, council.as_("affairs"), place, row)
    sitting = {m.number: m.person_id for m in queries.members(place.id, today(council))}
    assert sitting[5] == person
    assert {"seat.result", "member.seated"} <= set(kinds(council)[:4])
    assert seat_queries.open_vacancy(seat(council, 5).id) is None


def test_a_by_election_stays_on_its_seats_page_however_many_follow_it(council: Council) -> None:
    leave(council, 5)
    leave(council, 7)
    council.pass_days(2)
    announce(council, 5, "resident05")
    for _ in range(50):
        row = announce(council, 7, "resident06")
        run_action(election_actions.void, council.as_("worker1"), council.founded.place(), row, "台风")
    visits, at = Visits(council.app, council.clock), "/c/FT-LH/council/seats/5"
    assert "党群服务中心" in visits.sees("", at)
    visits.sends("worker1", f"{at}/void", reason="台风")


def test_by_election_is_counted_under_its_real_day_but_not_an_earlier_one(council: Council) -> None:
    leave(council, 5)
    council.pass_days(2)
    held_on = announce(council, 5, "resident05").held_on
    council.clock.forward(timedelta(days=10))
    visits, at = Visits(council.app, council.clock), "/c/FT-LH/council/seats/5"
    assert f'value="{held_on}"' in visits.browser("worker1").get(at).text
    counts = {"entitled": "100", "took_part": "60", "votes-1": "55"}
    visits.sends("worker1", f"{at}/count", 422, happened_on=str(held_on - timedelta(days=1)), **counts)
    visits.sends("worker1", f"{at}/count", happened_on=str(held_on + timedelta(days=2)), **counts)
    assert day(held_on + timedelta(days=2)) in visits.sees("", at)


def test_tied_by_election_is_void_and_draw_needs_six_dice(council: Council) -> None:
    place = council.founded.place()
    leave(council, 7)
    council.pass_days(2)
    row = announce(council, 7, "resident05", "resident06")
    council.clock.forward(timedelta(days=3))
    row = seat_queries.by_election(place.id, row.id)
    assert not run_action(
        election_actions.enter_result, council.as_("worker1"), place, row, 9, 8, {1: 4, 2: 4}, ""
    )
    assert (row.state, kinds(council)[0]) == ("void", "seat.by_election_void")
    row = announce(council, 7, "resident05", "resident06", how="lot")
    assert row.log_root
    assert "六次骰子" in list_latest_entries(place.path, 1)[0].sentence  # named beforehand
    council.clock.forward(timedelta(days=3))
    row = seat_queries.by_election(place.id, row.id)
    for wrong in ("", "a", "1", "352714"):
        with refused("not_six_dice"):
            run_action(election_actions.enter_result, council.as_("worker1"), place, row, 0, 0, {}, wrong)
    row = seat_queries.by_election(place.id, row.id)
    assert run_action(election_actions.enter_result, council.as_("worker1"), place, row, 0, 0, {}, "352164")
    assert row.winner_id in {council.as_("resident05").id, council.as_("resident06").id}


def test_member_cannot_be_removed_unless_off_roll(council: Council) -> None:
    with refused("not_off_roll"):
        leave(council, 3, why="off_roll")
    with refused("wrong_choice"):
        leave(council, 3, why="voted_out")
    entry = db.session.query(RollEntry).filter_by(person_id=council.member(3).id).one()
    with begin_write() as now:
        db.session.get_one(RollEntry, entry.id).removed_at = now
    proposed = [i.what for i in list_package_tasks("council_seats", council.as_("admin"), council.now)]
    assert any("名册" in task for task in proposed)
    leave(council, 3, why="off_roll")


def test_scheduler_records_vacancies_reminds_and_reports_delays(council: Council) -> None:
    place = council.founded.place()
    holding = queries.holding(place.id, council.member(4).id, today(council))
    assert holding is not None
    with begin_write():
        db.session.get_one(RoleHolding, holding.id).until_on = today(council) + timedelta(days=20)
    council.pass_days(1)
    letters = db.session.query(Notification).filter_by(person_id=council.member(4).id).all()
    assert any("任期" in notification.msgid for notification in letters)
    council.clock.forward(timedelta(days=21))
    council.tick()
    vacancy = seat_queries.open_vacancy(seat(council, 4).id)
    assert vacancy is not None
    assert not vacancy.early  # a term that ran out: a regular election may fill it
    council.clock.forward(timedelta(days=61))
    council.tick()
    assert "seat.vacant_overdue" in kinds(council)
    at = seat_queries.open_vacancy(seat(council, 4).id)
    assert at is not None
    first = at.overdue_at
    council.pass_days(1)
    again = seat_queries.open_vacancy(seat(council, 4).id)
    assert again is not None
    assert again.overdue_at == first is not None


def test_counted_by_election_delay_is_attributed_to_certifiers(council: Council) -> None:
    place = council.founded.place()
    leave(council, 5)
    council.pass_days(2)
    row = announce(council, 5, "resident05", "resident06")
    council.clock.forward(timedelta(days=3))
    run_action(election_actions.enter_result, council.as_("worker1"), place, row, 100, 40, {1: 25, 2: 15}, "")
    council.clock.forward(timedelta(days=61))
    council.tick()
    [late] = [e for e in list_latest_entries(place.path, 20) if e.kind == "seat.vacant_overdue"]
    assert "由居务监督委员会负责" in late.sentence
    notified = db.session.query(Notification).filter_by(msgid=late.sentence)
    assert {notification.person_id for notification in notified} == {council.as_("affairs").id}


def test_adding_seat_or_member_refuses_duplicates_and_invalid_input(council: Council) -> None:
    place, admin = council.founded.place(), council.as_("admin")
    with refused("seat_number_taken"):
        run_action(seat_actions.add_seat, admin, place, 1, "group", "商户", None, today(council))
    with refused("seat_needs_grid"):
        run_action(seat_actions.add_seat, admin, place, 30, "grid", "第9网格", None, today(council))
    with refused("not_allowed"):
        run_action(seat_actions.add_seat, council.moderator, place, 30, "group", "商户", None, today(council))
    new_seat = run_action(seat_actions.add_seat, admin, place, 30, "group", "商户", None, today(council))
    args = ("organisation", today(council), date(2030, 1, 1))
    with refused("already_member"):
        run_action(member_actions.add_member, admin, place, council.member(1).id, new_seat, *args)
    run_action(member_actions.add_member, admin, place, council.as_("resident09").id, new_seat, *args)
    with refused("seat_taken"):
        run_action(member_actions.add_member, admin, place, council.as_("resident10").id, new_seat, *args)


def test_interests_are_append_only_and_home_is_encrypted(council: Council) -> None:
    place, by = council.founded.place(), council.member(1)
    declare = interest_actions.declare
    with refused("interest_empty"):
        run_action(declare, by, place, "employer", "")
    with refused("interest_credit_code"):
        run_action(declare, by, place, "employer", "会计", credit_code="123")
    with refused("interest_no_kin"):
        run_action(declare, by, place, "kin", "妹妹", kin=("nobody", "张三"))
    with refused("not_allowed"):
        run_action(declare, council.as_("resident01"), place, "none", "")
    row = run_action(declare, by, place, "employer", "在物业公司任职", credit_code="91440300MA5EXAMPX1")
    standing = interest_queries.register(place.id, today(council))[by.id]
    assert [interest.kind for interest in standing] == [
        "employer"
    ]  # the earlier "nothing" has ended, and is kept
    assert len(interest_queries.register(place.id, today(council), ended=True)[by.id]) == 2
    home = run_action(declare, by, place, "property", "")
    from micro_projects.community.places import map_queries
    from micro_projects.deliberation.council.recusals.rules import Location

    map_ = map_queries.in_force(place.id)
    assert map_ is not None
    extent = map_.map.extent
    where = Location((extent.west + extent.east) // 2, (extent.south + extent.north) // 2)
    run_action(interest_actions.put_on_map, by, place, home.id, where)
    assert home.point is not None
    assert str(where.lon).encode() not in home.point
    with refused("interest_has_point"):
        run_action(interest_actions.put_on_map, by, place, home.id, where)
    with refused("no_interest"):
        run_action(interest_actions.end, council.member(2), place, row.id)
    run_action(interest_actions.end, by, place, row.id)
    assert kinds(council)[0] == "member.interests"
    items = [i.what for i in list_package_tasks("council_seats", council.member(21), council.now)]
    assert not any("利害关系" in task for task in items)  # until a meeting is called: test_reminders.py


@pytest.mark.parametrize("kind", ["kin", "property", "other"])
def test_company_can_be_declared_under_any_kind_of_interest(council: Council, kind: str) -> None:
    place, by = council.founded.place(), council.member(1)
    company = {"organisation": "青禾园林", "credit_code": "91440300MA5EXAMPX1"}
    run_action(interest_actions.declare, by, place, kind, "妹妹开的公司", **company)
    [line] = interest_queries.register(place.id, today(council))[by.id]
    assert (line.organisation, line.credit_code) == tuple(company.values())


@pytest.mark.each_database
def test_database_enforces_seat_rules(council: Council) -> None:
    place = council.founded.place()
    for sql, name in (
        ("UPDATE council_member SET seat_id = seat_id + 1", "council_member_fixed"),
        ("DELETE FROM council_member", "council_member_no_delete"),
        ("UPDATE council_seat SET name = 'x'", "council_seat_fixed"),
        ("UPDATE interest SET text = 'x'", "interest_fixed"),
        ("DELETE FROM interest", "interest_no_delete"),
    ):
        with pytest.raises(Exception, match=name), begin_write():
            db.session.execute(text(sql))
    taken, free = council.member(1).id, council.as_("resident11").id
    with begin_write():
        db.session.add(
            RoleHolding(
                person_id=free,
                role="council_member",
                place_id=place.id,
                from_on=date(2026, 5, 1),
                until_on=None,
            )
        )
    holding = db.session.query(RoleHolding).filter_by(person_id=free, role="council_member").one().id
    sits = (
        "INSERT INTO council_member (holding_id, person_id, place_id, seat_id, chosen, left_why) VALUES "
        f"({holding}, %d, {place.id}, {seat(council, 1).id}, 'elected', '')"
    )
    for person, name in ((free, "council_member_one_sitting"), (taken, "council_member_of_holding")):
        with pytest.raises(Exception, match=name), begin_write():
            db.session.execute(text(sits % person))


def test_the_doctor_sees_a_seat_taken_twice_or_left_empty(council: Council) -> None:
    def findings() -> list[str]:
        return [f.what for check in (seat_integrity.one_on_a_seat, seat_integrity.vacancies) for f in check()]

    assert findings() == []
    with begin_write():
        db.session.execute(text("DROP TRIGGER council_member_fixed"))
        seats = {n: seat(council, n).id for n in (1, 2)}
        db.session.execute(text(f"UPDATE council_member SET seat_id = {seats[1]} WHERE seat_id = {seats[2]}"))
    two, empty = findings()
    assert "seat 1" in two
    assert f"seat {seats[2]} has been empty" in empty


@pytest.mark.parametrize("why", ["resigned", "deceased"])
@pytest.mark.parametrize("by_election", ["none", "announced", "certified"])
def test_member_can_leave_earlier_than_announced(council: Council, why: str, by_election: str) -> None:
    place, worker = council.founded.place(), council.as_("worker1")
    run_action(member_actions.resign, council.member(5), place, today(council) + timedelta(days=30))
    row = announce(council, 5, "resident05", "resident06") if by_election != "none" else None
    council.clock.forward(timedelta(days=3))
    if by_election == "certified":
        run_action(election_actions.enter_result, worker, place, row, 100, 40, {1: 25, 2: 15}, "")
        run_action(election_actions.certify, council.as_("affairs"), place, row)
    sooner = today(council) + timedelta(days=1)
    leave(council, 5, why=why)
    council.pass_days(3)
    assert 5 not in {m.number for m in queries.members(place.id, today(council))}
    vacancy = seat_queries.open_vacancy(seat(council, 5).id)
    assert (vacancy and vacancy.since_on) == (None if by_election == "certified" else sooner)
    assert list(seat_integrity.vacancies()) == []
    assert len(seat_queries.vacancies_in([place.path])) == (by_election == "none")
    if by_election == "announced":
        with refused("by_election_runs"):
            announce(council, 5, "resident07")
        run_action(election_actions.enter_result, worker, place, row, 100, 40, {1: 25, 2: 15}, "")
        run_action(election_actions.certify, council.as_("affairs"), place, row)
        assert 5 in {m.number for m in queries.members(place.id, today(council))}


@pytest.mark.each_database
def test_by_election_task_reaches_higher_level_offices(council: Council) -> None:
    def asked() -> list[list[str]]:
        logins = ("resident28", "resident29", "worker9")
        lines = (find_task_lines(council.as_(login), council.clock.now(), "第5席") for login in logins)
        return [[task["what"] for task in some] for some in lines]

    place = council.founded.place()
    takes_office(council.founded, "resident28", "worker", "FT")
    takes_office(council.founded, "resident29", "affairs", "FT")
    run_action(member_actions.resign, council.member(5), place, today(council) + timedelta(days=1))
    council.pass_days(1)
    assert asked() == [["公告补选"], [], []]
    row = announce(council, 5, "resident05", "resident06")
    council.clock.forward(timedelta(days=3))
    assert asked() == [["录入补选结果"], [], []]
    run_action(
        election_actions.enter_result, council.as_("resident28"), place, row, 100, 40, {1: 25, 2: 15}, ""
    )
    assert asked() == [[], ["确认补选结果"], []]
    run_action(election_actions.certify, council.as_("resident29"), place, row)
    assert asked() == [[], [], []]

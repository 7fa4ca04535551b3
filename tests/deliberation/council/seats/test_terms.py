"""Edge cases of terms: two seats, competing appointments, past dates and gaps."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from deliberation.council.seats.test_members import announce, leave, refused, run_action, seat, today

from builders.council import Council
from builders.page_navigation import Person
from micro_projects.community.people import actions as people_actions
from micro_projects.deliberation.council import integrity
from micro_projects.deliberation.council.seats import actions as seat_actions
from micro_projects.deliberation.council.seats import election_actions, member_actions
from micro_projects.deliberation.council.seats import integrity as seat_integrity
from micro_projects.deliberation.council.seats import queries as seat_queries
from micro_projects.deliberation.council.seats.models import ByElection
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def elect(council: Council, row: ByElection) -> None:
    """The first candidate wins, and that is certified."""
    place = council.founded.place()
    run_action(election_actions.enter_result, council.as_("worker1"), place, row, 100, 40, {1: 40}, "")
    run_action(election_actions.certify, council.as_("affairs"), place, row)


def test_incoming_member_cannot_get_second_seat(council: Council) -> None:
    run_action(
        member_actions.resign, council.member(5), council.founded.place(), today(council) + timedelta(30)
    )
    leave(council, 7)
    later, at_once = announce(council, 5, "resident05"), announce(council, 7, "resident05")
    council.clock.forward(timedelta(days=3))
    elect(council, later)
    with refused("already_member"):
        elect(council, at_once)
    run_action(election_actions.void, council.as_("affairs"), council.founded.place(), at_once, "已当选第5席")
    with refused("not_eligible"):
        announce(council, 7, "resident05")


def test_nobody_is_registered_for_a_seat_whose_by_election_runs(council: Council) -> None:
    place, admin = council.founded.place(), council.as_("admin")
    run_action(seat_actions.add_seat, admin, place, 30, "group", "商户", None, today(council))
    council.tick()
    announce(council, 30, "resident05")
    term = ("organisation", today(council), date(2030, 1, 1))
    with refused("by_election_runs"):
        run_action(
            member_actions.add_member, admin, place, council.as_("resident09").id, seat(council, 30), *term
        )


def test_seat_shows_no_holder_between_terms(council: Council) -> None:
    place, name = council.founded.place(), council.member(5).name
    run_action(member_actions.resign, council.member(5), place, today(council) + timedelta(days=30))
    row = announce(council, 5, "resident05")
    council.clock.forward(timedelta(days=3))
    elect(council, row)
    here = "/c/FT-LH/council/seats/5"
    assert f"现任成员是{name}" in Person(council.app, "worker1").open(here).text
    leave(council, 5, why="deceased")
    council.pass_days(1)
    page = Person(council.app, "worker1").open(here).text
    assert ("现任成员" in page, "当前无在任成员" in page) == (False, True)


def test_departure_cannot_be_backdated_before_held_session(council: Council) -> None:
    council.convene("楼道堆物")
    council.open(16)
    council.put_off()
    council.close()
    place, held, member = council.founded.place(), today(council), Person(council.app, "council05")
    resign = "/c/FT-LH/council/resign"
    assert read_refusal(member.press(resign, "辞去席位", 422, on=str(held))) == "left_before_session"
    council.pass_days(5)
    member = Person(council.app, "council05")
    assert (
        read_refusal(member.press(resign, "辞去席位", 422, on=str(held + timedelta(days=1))))
        == "resigned_in_past"
    )
    ending = (member_actions.end_member, council.as_("admin"), place, council.member(5).id)
    with refused("resigned_in_past"):
        run_action(*ending, held + timedelta(days=1))
    with refused("left_in_past"):
        run_action(*ending, held + timedelta(days=1), why="off_roll")
    run_action(*ending, today(council))
    assert len(council.hall.members) == 21


def test_count_and_certification_apply_to_displayed_by_election(council: Council) -> None:
    place, here = council.founded.place(), "/c/FT-LH/council/seats/5"
    leave(council, 5)
    first = announce(council, 5, "resident05", "resident06")
    council.clock.forward(timedelta(days=3))
    counting = Person(council.app, "worker1").open(here)
    run_action(
        election_actions.enter_result, council.as_("worker1"), place, first, 100, 40, {1: 25, 2: 15}, ""
    )
    certifying = Person(council.app, "affairs").open(here)
    run_action(election_actions.void, council.as_("affairs"), place, first, "没有按公告举行")
    announce(council, 5, "resident06", "resident05")
    council.clock.forward(timedelta(days=3))
    worker, affairs = Person(council.app, "worker1"), Person(council.app, "affairs")
    typed = {"entitled": "100", "took_part": "40", "votes-1": "25", "votes-2": "15"}
    for page, person, label, more in (
        (counting, worker, "录入结果", typed),
        (certifying, affairs, "确认补选结果", {}),
    ):
        for form in page.forms:
            form.values.pop("csrf_token", None)  # signed in anew since
        assert read_refusal(person.press(page, label, 409, **more)) == "changed_since_shown"
        person.press(here, label, **more)
    assert "结果已确认" in affairs.open(here).text


def test_winner_cannot_certify_and_loser_cannot_void_by_election(council: Council) -> None:
    place, here = council.founded.place(), "/c/FT-LH/council/seats/5"
    for login in ("resident05", "resident06"):
        role = (council.as_(login).id, "affairs", today(council), None)
        run_action(people_actions.give_role, council.as_("admin"), place, *role)
    leave(council, 5)
    row = announce(council, 5, "resident05", "resident06")
    council.clock.forward(timedelta(days=3))
    run_action(election_actions.enter_result, council.as_("worker1"), place, row, 100, 40, {1: 25, 2: 15}, "")
    with refused("own_election"):
        run_action(election_actions.certify, council.as_("resident05"), place, row)
    with refused("own_election"):
        run_action(election_actions.void, council.as_("resident06"), place, row, "不算")
    winner, loser = Person(council.app, "resident05"), Person(council.app, "resident06")
    assert "确认结果" not in winner.open("/desk").text
    assert "确认补选结果" not in winner.open(here).text
    assert "不予确认，重新补选" not in loser.open(here).text
    assert "不予确认，重新补选" in Person(council.app, "affairs").open(here).text
    assert "结果已确认" in loser.press(here, "确认补选结果").text


def test_page_asks_for_another_certifier_when_only_certifier_won(council: Council) -> None:
    place, here, admin = council.founded.place(), "/c/FT-LH/council/seats/30", council.as_("admin")
    run_action(seat_actions.add_seat, admin, place, 30, "group", "商户", None, today(council))
    council.tick()
    row = announce(council, 30, "affairs")
    council.clock.forward(timedelta(days=3))
    run_action(election_actions.enter_result, council.as_("worker1"), place, row, 100, 40, {1: 40}, "")
    for login in ("affairs", "worker1"):
        assert "请联系管理员添加成员" in Person(council.app, login).open(here).text
    run_action(
        people_actions.give_role, admin, place, council.as_("resident06").id, "affairs", today(council), None
    )
    assert "结果已确认" in Person(council.app, "resident06").press(here, "确认补选结果").text


@pytest.mark.parametrize("leaves_sooner", [False, True])
def test_a_successor_is_registered_before_the_term_ends(council: Council, leaves_sooner: bool) -> None:
    place, admin, ends = council.founded.place(), council.as_("admin"), today(council) + timedelta(days=10)
    run_action(seat_actions.add_seat, admin, place, 30, "group", "商户", None, today(council))
    first = council.as_("resident09").id
    run_action(
        member_actions.add_member, admin, place, first, seat(council, 30), "elected", today(council), ends
    )
    typed = {"login": "resident05", "seat": "30", "chosen": "elected", "until_on": "2030-01-01"}
    clerk, form = Person(council.app, "admin"), "/c/FT-LH/council/new"
    assert "30 · 商户" in clerk.open(form).text
    assert (
        read_refusal(clerk.press(form, "登记成员", 409, from_on=str(today(council)), **typed)) == "seat_taken"
    )
    clerk.press(form, "登记成员", from_on=str(ends), **typed)
    if leaves_sooner:
        run_action(member_actions.end_member, admin, place, first, ends - timedelta(days=5))
    council.pass_days(12)
    assert seat_queries.vacancies(place.id) == {}
    assert seat_queries.terms(seat(council, 30).id)[0].from_on == ends


def test_departed_member_does_not_return_for_future_term(council: Council) -> None:
    place, admin, ends = council.founded.place(), council.as_("admin"), today(council) + timedelta(days=10)
    run_action(seat_actions.add_seat, admin, place, 30, "group", "商户", None, today(council))
    member = council.as_("resident09").id
    for term in ((today(council), ends), (ends, date(2030, 1, 1))):
        run_action(member_actions.add_member, admin, place, member, seat(council, 30), "elected", *term)
    run_action(member_actions.end_member, admin, place, member, ends - timedelta(days=5), why="deceased")
    council.pass_days(12)
    assert member not in seat_queries.in_office(place.id, today(council), None)
    assert list(seat_queries.vacancies(place.id)) == [seat(council, 30).id]
    assert "现任成员" not in Person(council.app, "worker1").open("/c/FT-LH/council/seats/30").text
    assert not [finding for check in integrity.CHECKS for finding in check()]


def test_candidate_running_by_election_cannot_void_it_or_enter_a_tie(council: Council) -> None:
    place, here = council.founded.place(), "/c/FT-LH/council/seats/5"
    role = (council.as_("resident06").id, "committee", today(council), None)
    run_action(people_actions.give_role, council.as_("admin"), place, *role)
    leave(council, 5)
    row = announce(council, 5, "resident05", "resident06")
    council.clock.forward(timedelta(days=3))
    with refused("own_election"):
        run_action(election_actions.void, council.as_("resident06"), place, row, "没有办成")
    with refused("own_election"):  # a tie voids it, and nobody certifies that
        run_action(
            election_actions.enter_result, council.as_("resident06"), place, row, 100, 40, {1: 20, 2: 20}, ""
        )
    assert "登记为无效" not in Person(council.app, "resident06").open(here).text
    assert "登记为无效" in Person(council.app, "worker1").open(here).text


@pytest.mark.each_database
def test_successor_can_resign_on_predecessors_announced_leaving_date(council: Council) -> None:
    place, named = council.founded.place(), today(council) + timedelta(days=30)
    run_action(member_actions.resign, council.member(5), place, named)
    leave(council, 5, why="deceased")
    row = announce(council, 5, "resident05")
    council.clock.forward(timedelta(days=3))
    elect(council, row)
    run_action(member_actions.resign, council.as_("resident05"), place, named)
    assert seat_queries.open_vacancy(seat(council, 5).id).since_on == named
    assert list(seat_integrity.vacancies()) == []

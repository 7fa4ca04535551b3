"""Who died or left is let go: somebody can close their account, and some years after their name is gone."""

from __future__ import annotations

from datetime import date

import pytest

from makers import counter
from makers.counter import NAME, NUMBER, PHONE
from makers.visits import Visits
from micro_projects.community.people import queries
from micro_projects.community.people.activation import actions as activating
from micro_projects.demo.founding import Founded
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]
YEARS = (date(2029, 3, 2) - date(2026, 3, 2)).days


def takes_off(visits: Visits, person: int, reason: str) -> None:
    visits.sends("worker1", f"/c/FT-LH/roll/{queries.entry_of(person).code}/remove", reason=reason)
    counter.fresh()


def closes(visits: Visits, who: str, status: int = 303, by: str = "admin", place: str = "FT-LH") -> str:
    if status != 303:
        return visits.sends(by, f"/people/{place}/close", status, **{"closing-login": who})
    shown = visits.presses(by, f"/people/{place}", "/close", **{"closing-login": who})
    done = visits.presses(by, shown, "/close")
    counter.fresh()
    return done.text


def leaves_office(visits: Visits, login: str, place: str = "FT-LH") -> int:
    person, now = counter.person_of(login), visits.clock.now()
    ending = {"ending-holding": queries.holdings(person, now)[0].id, "ending-on": now.date().isoformat()}
    visits.sends("admin", f"/people/{place}/end", **ending)
    counter.fresh()
    return person


def is_in(visits: Visits, login: str) -> bool:
    return visits.browser(login).get("/account").status_code == 200


@pytest.mark.parametrize(("reason", "died"), [("去世", True), ("Died", True), ("配偶去世，搬走", False)])
def test_the_account_of_who_died_is_closed_with_the_roll(visits: Visits, reason: str, died: bool) -> None:
    person = counter.person_of("resident05")
    assert is_in(visits, "resident05")
    takes_off(visits, person, reason)
    assert is_in(visits, "resident05") != died
    visits.days(YEARS)
    assert (queries.secret(person, "name") is None) == died


def test_nothing_reaches_or_opens_for_who_died_without_an_account(visits: Visits, founded: Founded) -> None:
    person = counter.add(visits)
    with begin_write() as now:
        drawn = activating.draw([person])
        activating.issue(founded.actor("worker1", now), founded.place(), drawn, now)
    takes_off(visits, person, "已去世")
    assert queries.secret(person, "phone") is None
    assert "已经作废" in visits.sends("", "/activate", 409, code=drawn[person])


def test_a_worker_closes_no_account_of_who_is_in_office(visits: Visits) -> None:
    person = counter.person_of("resident05")
    counter.give(visits, "resident05", "mediator")
    assert "注销账号" in visits.sees("worker1", f"/c/FT-LH/roll/{queries.entry_of(person).code}")
    takes_off(visits, person, "去世")
    assert is_in(visits, "resident05")


def test_an_administrator_closes_the_account_of_who_left(visits: Visits) -> None:
    assert is_in(visits, "resident05")
    for login in ("resident05", "worker2"):
        assert "还在名册上，或者还有任职" in closes(visits, login, 409)
    counter.remove(visits, counter.person_of("resident05"))
    closes(visits, "resident05", 403, by="worker1")
    closes(visits, "nobody", 422)
    assert "账号已经注销" in closes(visits, "resident05")
    assert not is_in(visits, "resident05")


def test_whose_account_it_is_is_shown_before_it_is_closed(visits: Visits) -> None:
    assert is_in(visits, "worker2")
    person = leaves_office(visits, "worker2")
    shown = visits.presses("admin", "/people/FT-LH", "/close", **{"closing-login": "worker2"})
    for expected in (queries.names([person])[person], "worker2", "莲花社区", "不能恢复"):
        assert expected in shown.text
    assert is_in(visits, "worker2")
    counter.give(visits, "worker2", "mediator")
    visits.presses("admin", shown, "/close", 409)
    assert is_in(visits, "worker2")


def test_who_was_taken_for_dead_is_put_back_as_the_same_and_gets_in_by_a_slip(
    visits: Visits, founded: Founded
) -> None:
    person = counter.add(visits)
    with begin_write() as now:
        activating.choose(person, "xiulan", "a hash", now)
    takes_off(visits, person, "去世")
    assert counter.add(visits) == person
    visits.days(YEARS + 1)
    with begin_write() as now:
        drawn = activating.draw([person])
        activating.issue(founded.actor("worker1", now), founded.place(), drawn, now)
    chooses = visits.sends("", "/activate", code=drawn[person])
    visits.sends("", chooses, login="", password=PASSWORD)
    assert is_in(visits, "xiulan")
    assert (queries.secret(person, "name"), queries.secret(person, "phone")) == (NAME, PHONE)


def test_who_left_is_found_by_their_number_and_by_their_own_administrator_only(visits: Visits) -> None:
    person = counter.add(visits)
    counter.remove(visits, person)
    counter.give(visits, "worker9", "admin", "FT-XM")
    closes(visits, NUMBER, 403, by="worker9", place="FT-XM")
    assert queries.secret(person, "phone") == PHONE
    closes(visits, NUMBER.lower())
    assert (queries.secret(person, "phone"), queries.secret(person, "name")) == (None, NAME)


def test_staff_who_were_on_no_roll_are_forgotten_three_years_after_their_last_term(visits: Visits) -> None:
    closed, open_ = leaves_office(visits, "worker2"), leaves_office(visits, "worker3")
    assert queries.entry_of(closed) is None
    closes(visits, "worker2")
    visits.days(YEARS - 1)
    assert queries.secret(closed, "name")
    visits.days(1)
    assert queries.secret(closed, "name") is None
    assert not queries.login_taken("worker2")
    assert queries.secret(open_, "name")
    assert queries.secret(counter.person_of("worker1"), "name")


def test_who_is_on_a_roll_is_not_forgotten_for_a_term_long_over(visits: Visits) -> None:
    person = counter.person_of("resident05")
    counter.give(visits, "resident05", "mediator")
    leaves_office(visits, "resident05")
    visits.sends("resident05", "/account/data/close")
    visits.days(YEARS + 1)
    assert queries.secret(person, "name")


def test_the_key_to_a_firms_bank_account_outlasts_the_longest_warranty(visits: Visits) -> None:
    person = leaves_office(visits, "contractor1", "QH")
    closes(visits, "contractor1", place="QH")
    visits.days(2 * YEARS - 1)
    assert queries.key_of(person)
    visits.days(1)
    assert queries.key_of(person) is None

"""Accounts of people who died or left can be closed, and their names are erased years later."""

from __future__ import annotations

from datetime import date

import pytest

from builders import counter
from builders.counter import NAME, NUMBER, PHONE
from builders.visitors import Visits
from micro_projects.community.people import queries
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.demo.founding import Founded
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]
YEARS = (date(2029, 3, 2) - date(2026, 3, 2)).days


def remove_from_roll(visits: Visits, person: int, reason: str) -> None:
    visits.sends("worker1", f"/c/FT-LH/roll/{queries.entry_of(person).code}/remove", reason=reason)
    counter.refresh_session()


def closes(visits: Visits, who: str, status: int = 303, by: str = "admin", place: str = "FT-LH") -> str:
    if status != 303:
        return visits.sends(by, f"/people/{place}/close", status, **{"closing-login": who})
    shown = visits.presses(by, f"/people/{place}", "/close", **{"closing-login": who})
    done = visits.presses(by, shown, "/close")
    counter.refresh_session()
    return done.text


def leaves_office(visits: Visits, login: str, place: str = "FT-LH") -> int:
    person, now = counter.person_of(login), visits.clock.now()
    ending = {"ending-holding": queries.holdings(person, now)[0].id, "ending-on": now.date().isoformat()}
    visits.sends("admin", f"/people/{place}/end", **ending)
    counter.refresh_session()
    return person


def is_signed_in(visits: Visits, login: str) -> bool:
    return visits.browser(login).get("/account").status_code == 200


@pytest.mark.parametrize(("reason", "died"), [("去世", True), ("Died", True), ("配偶去世，搬走", False)])
def test_recording_death_closes_account(visits: Visits, reason: str, died: bool) -> None:
    person = counter.person_of("resident05")
    assert is_signed_in(visits, "resident05")
    remove_from_roll(visits, person, reason)
    assert is_signed_in(visits, "resident05") != died
    visits.days(YEARS)
    assert (queries.secret(person, "name") is None) == died


def test_deceased_without_account_gets_no_messages_or_access(visits: Visits, founded: Founded) -> None:
    person = counter.add_resident(visits)
    with begin_write() as now:
        drawn = activation_actions.generate_codes([person])
        activation_actions.issue(founded.actor("worker1", now), founded.place(), drawn, now)
    remove_from_roll(visits, person, "已去世")
    assert queries.secret(person, "phone") is None
    assert read_refusal(visits.sends("", "/activate", 409, code=drawn[person])) == "activation_ended"


def test_worker_cannot_close_office_holders_account(visits: Visits) -> None:
    person = counter.person_of("resident05")
    counter.grant_role(visits, "resident05", "mediator")
    assert "注销账号" in visits.sees("worker1", f"/c/FT-LH/roll/{queries.entry_of(person).code}")
    remove_from_roll(visits, person, "去世")
    assert is_signed_in(visits, "resident05")


def test_administrator_closes_departed_residents_account(visits: Visits) -> None:
    assert is_signed_in(visits, "resident05")
    for login in ("resident05", "worker2"):
        assert read_refusal(closes(visits, login, 409)) == "still_here"
    counter.remove_resident(visits, counter.person_of("resident05"))
    closes(visits, "resident05", 403, by="worker1")
    closes(visits, "nobody", 422)
    assert "账号已注销" in closes(visits, "resident05")
    assert not is_signed_in(visits, "resident05")


def test_account_owner_is_shown_before_closing(visits: Visits) -> None:
    assert is_signed_in(visits, "worker2")
    person = leaves_office(visits, "worker2")
    shown = visits.presses("admin", "/people/FT-LH", "/close", **{"closing-login": "worker2"})
    for expected in (queries.names([person])[person], "worker2", "莲花社区", "无法恢复"):
        assert expected in shown.text
    assert is_signed_in(visits, "worker2")
    counter.grant_role(visits, "worker2", "mediator")
    visits.presses("admin", shown, "/close", 409)
    assert is_signed_in(visits, "worker2")


def test_wrongly_recorded_death_is_reversible(visits: Visits, founded: Founded) -> None:
    person = counter.add_resident(visits)
    with begin_write() as now:
        activation_actions.set_credentials(person, "xiulan", "a hash", now)
    remove_from_roll(visits, person, "去世")
    assert counter.add_resident(visits) == person
    visits.days(YEARS + 1)
    with begin_write() as now:
        drawn = activation_actions.generate_codes([person])
        activation_actions.issue(founded.actor("worker1", now), founded.place(), drawn, now)
    chooses = visits.sends("", "/activate", code=drawn[person])
    visits.sends("", chooses, login="", password=PASSWORD)
    assert is_signed_in(visits, "xiulan")
    assert (queries.secret(person, "name"), queries.secret(person, "phone")) == (NAME, PHONE)


def test_only_own_administrator_finds_departed_person_by_number(visits: Visits) -> None:
    person = counter.add_resident(visits)
    counter.remove_resident(visits, person)
    counter.grant_role(visits, "worker9", "admin", "FT-XM")
    closes(visits, NUMBER, 403, by="worker9", place="FT-XM")
    assert queries.secret(person, "phone") == PHONE
    closes(visits, NUMBER.lower())
    assert (queries.secret(person, "phone"), queries.secret(person, "name")) == (None, NAME)


def test_nonresident_staff_are_anonymized_three_years_after_last_term(visits: Visits) -> None:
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


def test_enrolled_resident_is_not_anonymized_after_old_term(visits: Visits) -> None:
    person = counter.person_of("resident05")
    counter.grant_role(visits, "resident05", "mediator")
    leaves_office(visits, "resident05")
    visits.sends("resident05", "/account/data/close")
    visits.days(YEARS + 1)
    assert queries.secret(person, "name")


def test_contractor_encryption_key_is_kept_for_six_years(visits: Visits) -> None:
    person = leaves_office(visits, "contractor1", "QH")
    closes(visits, "contractor1", place="QH")
    visits.days(2 * YEARS - 1)
    assert queries.key_of(person)
    visits.days(1)
    assert queries.key_of(person) is None

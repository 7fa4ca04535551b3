"""Telephone and identity number lead into an account: only who may open it writes those of somebody in office."""

from __future__ import annotations

from io import BytesIO

import pytest

from makers import counter
from makers.counter import NAME, NEW_PHONE, NUMBER, PHONE
from makers.visits import Visits
from micro_projects.community.people import queries

pytestmark = [pytest.mark.founded, pytest.mark.integration]
OTHER_NUMBER = "110105194912310038"
KEPT = "不照文件改"


@pytest.fixture
def person(visits: Visits) -> int:
    """On the roll, and in office."""
    person_id = counter.add(visits)
    counter.give(visits, NUMBER, "finance")
    return person_id


def is_unchanged(person: int) -> bool:
    counter.fresh()
    return (queries.secret(person, "phone"), queries.person_with("national_id", NUMBER)) == (PHONE, person)


def brought(visits: Visits, who: str, number: str, phone: str) -> str:
    file = BytesIO(f"姓名,证件号码,电话,户号\n{NAME},{number},{phone},3-101\n".encode()), "roll.csv"
    shown = visits.presses(who, "/c/FT-LH/roll/import", "/import", file=file)
    visits.presses(who, shown, "/confirm")
    counter.fresh()
    return shown.text


@pytest.mark.parametrize("typed", [{"phone": NEW_PHONE}, {"national_id": OTHER_NUMBER, "why": "miscopied"}])
def test_at_the_counter_a_worker_mends_the_rest(visits: Visits, person: int, typed: dict[str, str]) -> None:
    at, empty = f"/c/FT-LH/roll/{queries.entry_of(person).code}/mend", {"grid": "", "why": ""}
    assert "管理员" in visits.sends("worker1", at, 403, **empty | typed)
    visits.sends("worker1", at, **empty, household="5-505")
    assert is_unchanged(person)
    visits.sends("admin", at, **empty | typed)
    assert not is_unchanged(person)


def test_who_is_put_on_the_roll_keeps_their_telephone(visits: Visits, person: int) -> None:
    counter.remove(visits, person)
    typed = {"national_id": NUMBER, "name": NAME, "household": "3-101", "grid": ""}
    visits.sends("worker1", "/c/FT-LH/roll/new", 403, **typed, phone=NEW_PHONE)
    visits.sends("worker1", "/c/FT-LH/roll/new", **typed, phone=PHONE)
    assert is_unchanged(person)


@pytest.mark.parametrize(("number", "phone"), [(NUMBER, NEW_PHONE), (OTHER_NUMBER, PHONE)])
def test_a_workers_file_changes_neither(visits: Visits, person: int, number: str, phone: str) -> None:
    assert KEPT in brought(visits, "worker1", number, phone)
    assert is_unchanged(person)
    assert KEPT not in brought(visits, "admin", number, phone)
    assert not is_unchanged(person)


@pytest.mark.parametrize("phone", [PHONE, NEW_PHONE])
def test_nor_of_who_comes_onto_the_roll_by_it(visits: Visits, person: int, phone: str) -> None:
    counter.remove(visits, person)
    assert (KEPT in brought(visits, "worker1", NUMBER, phone)) == (phone != PHONE)
    assert is_unchanged(person)
    assert queries.entry_of(person)


def test_age_and_sex_do_not_follow_a_number_that_is_not_taken(visits: Visits, person: int) -> None:
    assert KEPT in brought(visits, "worker1", OTHER_NUMBER, PHONE)  # a man's
    assert queries.entry_of(person).sex == "female"
    assert KEPT in brought(visits, "worker1", "110105198912310028", PHONE)
    assert queries.entry_of(person).age_band == "65_up"


@pytest.mark.parametrize(("number", "why"), [(NUMBER, "旧号码"), (OTHER_NUMBER, "有任职")])
def test_a_line_that_is_not_followed_is_counted_once(
    visits: Visits, person: int, number: str, why: str
) -> None:
    at = f"/c/FT-LH/roll/{queries.entry_of(person).code}/mend"
    visits.sends("admin", at, grid="", why="", phone=NEW_PHONE)
    shown = brought(visits, "worker1", number, PHONE)
    assert (shown.count(KEPT), why in shown) == (1, True)
    assert (queries.secret(person, "phone"), queries.person_with("national_id", NUMBER)) == (
        NEW_PHONE,
        person,
    )

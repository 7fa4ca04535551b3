"""Only someone who may activate a role holder's account may change their phone or identity number."""

from __future__ import annotations

from io import BytesIO

import pytest

from builders import counter
from builders.counter import NAME, NEW_PHONE, NUMBER, PHONE
from builders.visitors import Visits
from micro_projects.community.people import queries
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]
OTHER_NUMBER = "110105194912310038"
KEPT = "不随文件更新"


@pytest.fixture
def person(visits: Visits) -> int:
    """On the roll, and in office."""
    person_id = counter.add_resident(visits)
    counter.grant_role(visits, NUMBER, "finance")
    return person_id


def is_unchanged(person: int) -> bool:
    counter.refresh_session()
    return (queries.secret(person, "phone"), queries.person_with("national_id", NUMBER)) == (PHONE, person)


def import_roll(visits: Visits, who: str, number: str, phone: str, answer: str = "") -> str:
    file = BytesIO(f"姓名,证件号码,电话,户号\n{NAME},{number},{phone},3-101\n".encode()), "roll.csv"
    shown = visits.presses(who, "/c/FT-LH/roll/import", "/import", file=file)
    if answer:
        shown = visits.presses(who, shown, "/import", value_to=answer)
    visits.presses(who, shown, "/confirm")
    counter.refresh_session()
    return shown.text


@pytest.mark.parametrize("typed", [{"phone": NEW_PHONE}, {"national_id": OTHER_NUMBER, "why": "miscopied"}])
def test_worker_can_edit_only_unprotected_details_of_office_holder(
    visits: Visits, person: int, typed: dict[str, str]
) -> None:
    at, empty = f"/c/FT-LH/roll/{queries.entry_of(person).code}/mend", {"grid": "", "why": ""}
    assert read_refusal(visits.sends("worker1", at, 403, **empty | typed)) == "details_of_who_is_in_office"
    visits.sends("worker1", at, **empty, household="5-505")
    assert is_unchanged(person)
    visits.sends("admin", at, **empty | typed)
    assert not is_unchanged(person)


def test_enrolling_office_holder_keeps_phone_number(visits: Visits, person: int) -> None:
    counter.remove_resident(visits, person)
    typed = {"national_id": NUMBER, "name": NAME, "household": "3-101", "grid": ""}
    visits.sends("worker1", "/c/FT-LH/roll/new", 403, **typed, phone=NEW_PHONE)
    visits.sends("worker1", "/c/FT-LH/roll/new", **typed, phone=PHONE)
    assert is_unchanged(person)


@pytest.mark.parametrize(("number", "phone"), [(NUMBER, NEW_PHONE), (OTHER_NUMBER, PHONE)])
def test_worker_import_keeps_office_holders_phone_and_id_number(
    visits: Visits, person: int, number: str, phone: str
) -> None:
    assert KEPT in import_roll(visits, "worker1", number, phone)
    assert is_unchanged(person)
    assert KEPT not in import_roll(visits, "admin", number, phone)
    assert not is_unchanged(person)


@pytest.mark.parametrize("phone", [PHONE, NEW_PHONE])
def test_worker_import_keeps_details_of_newly_enrolled_office_holder(
    visits: Visits, person: int, phone: str
) -> None:
    entry_id = queries.entry_of(person).id
    counter.remove_resident(visits, person)
    assert (KEPT in import_roll(visits, "worker1", NUMBER, phone, f"removed:{entry_id}")) == (phone != PHONE)
    assert is_unchanged(person)
    assert queries.entry_of(person)


def test_ignored_id_number_does_not_change_age_or_sex(visits: Visits, person: int) -> None:
    assert KEPT in import_roll(visits, "worker1", OTHER_NUMBER, PHONE)  # a man's
    assert queries.entry_of(person).sex == "female"
    assert KEPT in import_roll(visits, "worker1", "110105198912310028", PHONE)
    assert queries.entry_of(person).age_band == "65_up"


@pytest.mark.parametrize(("number", "why"), [(NUMBER, "旧号码"), (OTHER_NUMBER, "为任职人员")])
def test_ignored_import_row_is_reported_once(visits: Visits, person: int, number: str, why: str) -> None:
    at = f"/c/FT-LH/roll/{queries.entry_of(person).code}/mend"
    visits.sends("admin", at, grid="", why="", phone=NEW_PHONE)
    shown = import_roll(visits, "worker1", number, PHONE)
    assert (shown.count(KEPT) + shown.count("旧号码"), why in shown) == (1, True)
    assert (queries.secret(person, "phone"), queries.person_with("national_id", NUMBER)) == (
        NEW_PHONE,
        person,
    )

"""Somebody known by name and telephone alone stays one person when their identity number is brought."""

from __future__ import annotations

from io import BytesIO

import pytest

from makers import counter
from makers.counter import NAME, NUMBER, PHONE
from makers.visits import Visits
from micro_projects.community.people import actions, checks, queries
from micro_projects.community.people.activation.queries import last_code
from micro_projects.community.people.roll import renewal_actions, renewing
from micro_projects.community.people.roll.chain import AT_ONCE
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
LINE = f"{NAME},{NUMBER},{PHONE},3-101"


@pytest.fixture
def official(visits, founded) -> int:
    """As a workbook without numbers leaves her."""
    with begin_write() as at:
        person = actions.add_person(CLOCK_ACTOR, NAME, at, in_full=True, phone=PHONE).id
        actions.add_role_holding(CLOCK_ACTOR, founded.community, person, "finance", at.date(), None, at)
    return person


def brought(visits: Visits, who: str, *lines: str) -> str:
    file = BytesIO("\n".join(["姓名,证件号码,电话,户号", *lines]).encode()), "roll.csv"
    shown = visits.presses(who, "/c/FT-LH/roll/import", "/import", file=file)
    visits.presses(who, shown, "/confirm")
    return shown.text


def standing(person: int) -> tuple[str, bool]:
    """Her household, and whether her number leads to her."""
    counter.fresh()
    assert list(checks.one_person_each()) == []
    return queries.entry_of(person).household, queries.person_with("national_id", NUMBER) == person


@pytest.mark.parametrize("who", ["admin", "worker1"])
def test_by_a_file_and_her_number_is_an_administrators_to_write(visits, official, who):
    assert ("1 人有任职" in brought(visits, who, LINE)) == (who == "worker1")
    assert standing(official) == ("3-101", who == "admin")
    assert "迁来" not in brought(visits, who, LINE.replace("3-101", "5-505"))
    assert standing(official) == ("5-505", who == "admin")
    brought(visits, "admin", LINE)
    assert standing(official) == ("3-101", True)


def test_by_a_large_roll(official, founded):
    lines = [RollLine(n, "杨军", f"NEW{n:07d}", "", f"{n}栋", None) for n in range(AT_ONCE)]
    lines.append(RollLine(AT_ONCE, NAME, NUMBER, PHONE, "3-101", None))
    renewing.renew(CLOCK_ACTOR, founded.place(), lines, renewal_actions.renew, leave=False, arrivals=bool)
    assert standing(official) == ("3-101", True)


@pytest.mark.postgres
def test_the_names_of_all_who_have_the_offices_telephone_are_read_however_many(official):
    """PostgreSQL takes 65,535 values in one statement."""
    assert queries.secrets([*range(10**6, 10**6 + 70_000), official], "name") == {official: NAME}


def test_two_lines_that_fit_her_are_not_guessed_between(visits, official):
    brought(visits, "admin", LINE, LINE.replace(NUMBER, "NEW0000001"))
    counter.fresh()
    assert queries.entry_of(official) is None


@pytest.mark.parametrize("who", ["admin", "worker1"])
def test_at_the_counter(visits, official, who):
    typed = {"national_id": NUMBER, "name": NAME, "household": "3-101", "phone": PHONE, "grid": ""}
    page = visits.presses(who, "/c/FT-LH/roll/new", "/new", **typed)
    assert standing(official) == ("3-101", who == "admin")
    assert ("证件号码没有登记" in page.text) == (who == "worker1")
    visits.sends(who, "/c/FT-LH/roll/new", 409, **typed)


def asked(visits: Visits, number: str) -> str:
    """The counter's page of a request with her name and telephone."""
    visits.sends("", "/register", name=NAME, national_id=number, phone=PHONE)
    visits.sends("", "/register/address", place="FT-LH", household="3-101")
    return next(link for link in visits.opens("worker1", "/c/FT-LH/requests").links if "/requests/" in link)


def test_her_own_request_is_confirmed_once_her_document_was_seen(visits, official):
    at = asked(visits, NUMBER)
    assert "请本人带证件" in visits.sees("admin", at)
    counter.add(visits, "admin")
    assert "担任职务" in visits.sees("worker1", at)
    visits.presses("admin", at, "/confirm")
    assert standing(official) == ("3-101", True)
    assert last_code(official) is not None


def test_her_name_and_telephone_alone_do_not_lead_into_her_account(visits, official):
    visits.sends("admin", asked(visits, "NEW0000001") + "/confirm", 409)
    counter.fresh()
    assert (last_code(official), queries.person_with("national_id", "NEW0000001")) == (None, None)


@pytest.mark.parametrize("number", [NUMBER, ""])
def test_a_namesake_with_her_telephone_who_lives_elsewhere_is_another(visits, official, number):
    brought(visits, "worker1", LINE)
    brought(visits, "admin", LINE.replace(NUMBER, number), f"{NAME},NEW0000001,{PHONE},5-505")
    counter.fresh()
    assert queries.person_with("national_id", NUMBER) == (official if number else None)
    assert queries.person_with("national_id", "NEW0000001") not in (None, official)
    assert queries.entry_of(official).household == "3-101"


def test_a_number_given_with_another_role_is_kept(visits, official):
    counter.give(visits, NUMBER, "mediator", name=NAME, phone=PHONE)
    assert queries.person_with("national_id", NUMBER) == official


def test_but_not_by_who_administers_less_than_her_office(visits, official):
    counter.give(visits, "resident01", "admin", "FT-LH-G1")
    typed = {"login": NUMBER, "name": NAME, "phone": PHONE, "role": "mediator", "from_on": "2026-12-01"}
    visits.sends(
        "resident01", "/people/FT-LH-G1/give", **{f"giving-{key}": value for key, value in typed.items()}
    )
    counter.fresh()
    assert queries.person_with("national_id", NUMBER) is None


def test_an_account_that_was_mistyped_does_not_become_her_number(visits, official):
    counter.give(visits, "wangxiulan", "mediator", name=NAME, phone=PHONE)
    assert queries.person_with("national_id", "WANGXIULAN") is None
    counter.add(visits, "admin")
    assert standing(official) == ("3-101", True)


def test_a_file_gives_nobody_the_number_of_another(visits, founded):
    counter.give(visits, NUMBER, "finance", name=NAME, phone=PHONE)
    brought(visits, "worker1", f"{NAME},NEW0000001,,3-101")
    file = BytesIO(f"姓名,证件号码,户号\n{NAME},{NUMBER},3-101".encode()), "roll.csv"
    page = visits.presses("worker1", "/c/FT-LH/roll/import", "/import", 422, file=file)
    assert "登记在另一个人名下" in page.text


def test_the_preview_names_who_is_known_by_name_and_telephone_alone(visits, official):
    shown = brought(visits, "admin", "杨军,NEW0000001,,1-101", LINE)
    assert shown.count("只凭姓名和电话") == 1
    assert f"第3行的{NAME}只凭姓名和电话" in shown

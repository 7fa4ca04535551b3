"""Replaced phone numbers are not restored, and deleted ones leave no trace."""

from __future__ import annotations

import re
from io import BytesIO

import pytest
from sqlalchemy import select

from builders import counter
from builders.counter import NAME, NEW_PHONE, NUMBER, PHONE
from micro_projects.community.people import queries
from micro_projects.community.people.models import PersonSecret
from micro_projects.community.people.roll import blind_index
from micro_projects.community.people.roll.models import RollClue
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def person(visits):
    """On the roll with a telephone, and with the account xiulan."""
    person_id = counter.add_resident(visits)
    counter.open_account(visits, person_id, "xiulan", PASSWORD)
    return person_id


def change_own_phone(visits, person, phone):
    visits.sends("xiulan", "/account/phone", national_id=NUMBER, phone=phone)


def at_counter(visits, person, phone):
    counter.refresh_session()
    entry = queries.entry_of(person).code
    visits.sends("worker1", f"/c/FT-LH/roll/{entry}/mend", phone=phone, grid="", why="")


def change_phone_and_leave_roll(visits, person, phone):
    change_own_phone(visits, person, phone)
    counter.remove_resident(visits, person)


def import_roll(visits, phone):
    """The office's file is taken over; what the page said before."""
    file = BytesIO(f"姓名,证件号码,电话,户号\n{NAME},{NUMBER},{phone},5-505\n".encode()), "roll.csv"
    shown = visits.presses("worker1", "/c/FT-LH/roll/import", "/import", file=file)
    if restore := re.search(r"removed:\d+", shown.html):
        shown = visits.presses("worker1", shown, "/import", value_to=restore[0])
    visits.presses("worker1", shown, "/confirm")
    counter.refresh_session()
    return shown.text


@pytest.mark.parametrize("changes", [change_own_phone, at_counter, change_phone_and_leave_roll])
def test_import_does_not_restore_replaced_phone_number(visits, person, changes):
    changes(visits, person, NEW_PHONE)
    shown = import_roll(visits, PHONE)
    assert (queries.secret(person, "phone"), queries.entry_of(person).household) == (NEW_PHONE, "5-505")
    assert "电话为旧号码" in shown
    for phone in ("13700137000", NEW_PHONE):
        assert "电话为旧号码" not in import_roll(visits, phone)
        assert queries.secret(person, "phone") == phone


def test_resident_can_switch_back_to_previous_phone_number(visits, person):
    for phone in (NEW_PHONE, PHONE, NEW_PHONE, PHONE):
        change_own_phone(visits, person, phone)
    assert "电话为旧号码" not in import_roll(visits, PHONE)
    assert queries.secret(person, "phone") == PHONE


@pytest.mark.parametrize("what", ["contacts", "close"])
def test_nothing_is_left_of_a_deleted_telephone(visits, founded, person, what):
    change_own_phone(visits, person, NEW_PHONE)
    visits.sends("xiulan", f"/account/data/{what}")
    counter.refresh_session()
    kinds = db.session.scalars(select(PersonSecret.kind).where(PersonSecret.person_id == person))
    assert set(kinds) == {"name", "national_id"}
    led = blind_index.find_entries_by_key(
        founded.community, ["phone:1390013", "tail:9000", f"name:{NAME}"], 10
    )
    assert [clue for clue, entries in led.items() if entries] == [f"name:{NAME}"]


def test_removal_from_roll_deletes_blind_index(visits, person):
    counter.remove_resident(visits, person)
    assert db.session.query(RollClue).count() == 0


def test_anonymization_deletes_leftover_blind_index(visits):
    person = counter.add_resident(visits)
    with begin_write() as now:
        entry = queries.entry_of(person)
        entry.removed_at, entry.removed_reason, key = now, "搬走", entry.id
    visits.days(3 * 365 + 1)
    assert db.session.query(RollClue).filter_by(entry_id=key).count() == 0

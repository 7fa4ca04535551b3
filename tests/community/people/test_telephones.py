"""A telephone that was replaced stays replaced; one that was deleted leaves nothing behind."""

from __future__ import annotations

from io import BytesIO

import pytest
from sqlalchemy import select

from makers import counter
from makers.counter import NAME, NEW_PHONE, NUMBER, PHONE
from micro_projects.community.people import queries
from micro_projects.community.people.models import PersonSecret
from micro_projects.community.people.roll import clues
from micro_projects.community.people.roll.models import RollClue
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def person(visits):
    """On the roll with a telephone, and with the account xiulan."""
    person_id = counter.add(visits)
    counter.open_account(visits, person_id, "xiulan", PASSWORD)
    return person_id


def herself(visits, person, phone):
    visits.sends("xiulan", "/account/phone", national_id=NUMBER, phone=phone)


def at_counter(visits, person, phone):
    counter.fresh()
    entry = queries.entry_of(person).code
    visits.sends("worker1", f"/c/FT-LH/roll/{entry}/mend", phone=phone, grid="", why="")


def and_was_away(visits, person, phone):
    herself(visits, person, phone)
    counter.remove(visits, person)


def brought(visits, phone):
    """The office's file is taken over; what the page said before."""
    file = BytesIO(f"姓名,证件号码,电话,户号\n{NAME},{NUMBER},{phone},5-505\n".encode()), "roll.csv"
    shown = visits.presses("worker1", "/c/FT-LH/roll/import", "/import", file=file)
    visits.presses("worker1", shown, "/confirm")
    counter.fresh()
    return shown.text


@pytest.mark.parametrize("changes", [herself, at_counter, and_was_away])
def test_a_file_brings_back_no_telephone_that_was_replaced(visits, person, changes):
    changes(visits, person, NEW_PHONE)
    shown = brought(visits, PHONE)
    assert (queries.secret(person, "phone"), queries.entry_of(person).household) == (NEW_PHONE, "5-505")
    assert "已经换掉的旧号码" in shown
    for phone in ("13700137000", NEW_PHONE):
        assert "已经换掉的旧号码" not in brought(visits, phone)
        assert queries.secret(person, "phone") == phone


def test_somebody_goes_back_and_forth_between_two_telephones(visits, person):
    for phone in (NEW_PHONE, PHONE, NEW_PHONE, PHONE):
        herself(visits, person, phone)
    assert "已经换掉的旧号码" not in brought(visits, PHONE)
    assert queries.secret(person, "phone") == PHONE


@pytest.mark.parametrize("what", ["contacts", "close"])
def test_nothing_is_left_of_a_deleted_telephone(visits, founded, person, what):
    herself(visits, person, NEW_PHONE)
    visits.sends("xiulan", f"/account/data/{what}")
    counter.fresh()
    kinds = db.session.scalars(select(PersonSecret.kind).where(PersonSecret.person_id == person))
    assert set(kinds) == {"name", "national_id"}
    led = clues.leading_to(founded.community, ["phone:1390013", "tail:9000", f"name:{NAME}"], 10)
    assert [clue for clue, entries in led.items() if entries] == [f"name:{NAME}"]


def test_clues_go_when_somebody_is_taken_off_the_roll(visits, person):
    counter.remove(visits, person)
    assert db.session.query(RollClue).count() == 0


def test_clues_that_were_left_behind_go_with_the_name(visits):
    person = counter.add(visits)
    with begin_write() as now:
        entry = queries.entry_of(person)
        entry.removed_at, entry.removed_reason, key = now, "搬走", entry.id
    visits.days(3 * 365 + 1)
    assert db.session.query(RollClue).filter_by(entry_id=key).count() == 0

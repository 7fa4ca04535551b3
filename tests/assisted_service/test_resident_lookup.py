"""Identifying a resident in a form by phone or identity number."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from sqlalchemy import select

from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll import actions as roll_actions
from micro_projects.community.people.roll import blind_index, search
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Second
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.founded import PASSWORD

if TYPE_CHECKING:
    from flask import Flask
    from flask.testing import FlaskClient

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock

pytestmark = [pytest.mark.founded, pytest.mark.integration]
PHONE = "13900001234"


class Counter:
    """A proposal that seeks seconds, and a worker who enters them."""

    def __init__(self, app: Flask, clock: ManualClock, founded: Founded) -> None:
        self.founded, self.visits = founded, Visits(app, clock)
        self.at = f"/proposals/{Story(app, clock, founded).begin().submitted().code}/second-for"

    def lives(self, name: str, number: str, place_id: int) -> int:
        """Somebody new on a roll, with the family's telephone: their entry."""
        with begin_write() as now:
            by = self.founded.actor("admin", now)
            person = people_actions.add_person(by, name, now, national_id=number, phone=PHONE)
            entry = people_actions.enrol(place_id, None, person.id, "9-901", now)
        return entry.id

    def seconded(self) -> list[int]:
        """Whose entries."""
        return list(db.session.scalars(select(Second.entry_id)))


@pytest.fixture
def counter(inside: Flask, clock: ManualClock, founded: Founded) -> Counter:
    return Counter(inside, clock, founded)


def test_shared_phone_number_matches_neither_resident(counter: Counter) -> None:
    here = counter.founded.place().id
    counter.lives("测试甲", "TEST00000001", here)
    second = counter.lives("测试乙", "TEST00000002", here)
    page = counter.visits.presses("worker1", counter.at, "/second-for", 422, resident=PHONE)
    assert read_refusal(page) == "shared_phone"
    assert counter.seconded() == []
    counter.visits.presses("worker1", page, "/second-for", resident="TEST00000002")
    assert counter.seconded() == [second]


@pytest.mark.parametrize("typed", [PHONE, "139 0000 1234", "test 0000 0002"])
def test_a_resident_is_found_though_somebody_elsewhere_has_their_telephone(
    counter: Counter, typed: str
) -> None:
    here = counter.founded.place().id
    elsewhere = db.session.scalars(
        select(RollEntry.place_id).where(RollEntry.place_id != here).limit(1)
    ).one()
    counter.lives("测试甲", "TEST00000001", elsewhere)
    own = counter.lives("测试乙", "TEST00000002", here)
    counter.visits.presses("worker1", counter.at, "/second-for", 422, resident="TEST00000001")
    counter.visits.presses("worker1", counter.at, "/second-for", resident=typed)
    assert counter.seconded() == [own]


def test_signature_sheet_is_refused_if_selected_resident_left_roll(counter: Counter) -> None:
    place, code = counter.founded.place(), counter.at.split("/")[2]
    both = [db.session.get_one(RollEntry, counter.lives("测试甲", f"TEST0000000{n}", place.id)) for n in "12"]
    ticked = [entry.code for entry in both]
    with begin_write() as now:
        roll_actions.remove_from_roll(counter.founded.actor("worker1", now), place, both[0], "moved", now)
    sheet = f"/c/FT-LH/counter/seconds/{code}"
    assert (
        read_refusal(counter.visits.sends("worker1", sheet, 409, names="", entry=ticked, enter="1"))
        == "ticked_left"
    )
    assert counter.seconded() == []


def test_large_building_search_returns_complete_household(counter: Counter, client: FlaskClient) -> None:
    here, code = counter.founded.place().id, counter.at.split("/")[2]
    doors = ["77-1-101", "77-2-909", *["77-1-202"] * search.LOOKED_AT, "77-1-101", "77-2-808"]
    with begin_write() as now:
        by = counter.founded.actor("admin", now)
        entries = [
            people_actions.enrol(here, None, people_actions.add_person(by, "测试甲", now).id, door, now)
            for door in doors
        ]
        db.session.flush()
        blind_index.put(blind_index.prepare(entries))
        codes = [entry.code for entry in entries]
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD, "next": ""})
    for asked in ("/c/FT-LH/counter", "/c/FT-LH/roll/find"):
        family = client.post(asked, data={"q": "77-1-101"})
        assert (family.status_code, codes[0] in family.text, codes[-2] in family.text) == (200, True, True)
        assert codes[-1] in client.post(asked, data={"q": "77-2-808"}).text
        stairs = client.post(asked, data={"q": "77-2"})
        assert (stairs.status_code, "未全部显示" in stairs.text) == (200, True)
    sheet = client.post(f"/c/FT-LH/counter/seconds/{code}", data={"names": "77-2"}).text
    assert codes[1] in sheet
    assert " checked" not in sheet


def test_results_are_sorted_by_door_number(counter: Counter) -> None:
    here, doors = counter.founded.place().id, ["2栋902", "2栋1001", "10栋101"]
    with begin_write() as now:
        by = counter.founded.actor("admin", now)
        entries = [
            people_actions.enrol(here, None, people_actions.add_person(by, "测试甲", now).id, door, now)
            for door in sorted(doors)
        ]
        db.session.flush()
        blind_index.put(blind_index.prepare(entries))
    assert [hit.entry.household for hit in search.search(here, "测试甲").hits] == doors

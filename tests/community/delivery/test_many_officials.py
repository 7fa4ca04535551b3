"""A district has more people in office than one file of slips or one act takes: each comes to their code."""

from __future__ import annotations

import pytest
from flask import Flask

from makers import counter
from makers.visits import Visits
from micro_projects.community.people import actions
from micro_projects.community.people.activation import queries as codes
from micro_projects.community.places import queries as places
from micro_projects.demo.founding import Founded
from micro_projects.kernel.clock import ManualClock
from micro_projects.web.acting import act

pytestmark = pytest.mark.founded
MANY = 505


@pytest.fixture
def visits(inside: Flask, clock: ManualClock) -> Visits:
    return Visits(inside, clock)


@pytest.fixture
def officials(visits: Visits, founded: Founded) -> list[int]:
    with act() as now:
        by, place = founded.actor("admin", now), places.place("FT-LH")
        made = [actions.add_person(by, "周一", now, phone=f"1370000{n:04d}").id for n in range(MANY)]
        for one in made:
            actions.hold(by, place.id, one, "mediator", now.date(), None, now)
    return made


def test_the_last_is_counted_and_sent_a_code(visits: Visits, officials: list[int]) -> None:
    page = visits.opens("admin", "/people/FT-LH/slips")
    assert f"把开通码发给 {MANY} 人" in page.text
    seen = codes.newest(places.place("FT-LH").id)
    answer = visits.browser("admin").post("/people/FT-LH/codes", data={"who": "office", "seen": seen})
    assert answer.location.endswith(f"sent={MANY}")
    counter.fresh()
    assert codes.last_code(officials[-1])

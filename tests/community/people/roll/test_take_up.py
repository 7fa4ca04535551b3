"""The residents page ticks only what is recorded."""

import re
from dataclasses import replace

import pytest

from builders.visitors import Visits
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.roll import take_up_queries
from micro_projects.community.people.roll.take_up_rules import Share, TakeUp, count_by_building
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write

NEW = TakeUp(Share(2, 2), Share(0, 0), [], has_list=False, by_link=True, applied=0, admitted=0, waiting=0)
PAGE = "/c/FT-LH/residents"


@pytest.mark.parametrize(
    ("recorded", "states"),
    [
        ({}, "now next next"),
        ({"people": Share(2, 300)}, "skipped now next"),
        ({"has_list": True}, "past now next"),
        ({"has_list": True, "waiting": 1}, "past next now"),
        ({"has_list": True, "applied": 1}, "past past next"),
        ({"applied": 3, "admitted": 3}, "skipped past past"),
        ({"has_list": True, "applied": 4, "admitted": 3, "waiting": 1}, "past past now"),
        ({"has_list": True, "by_link": False, "people": Share(2, 3)}, "past now next"),
        ({"has_list": True, "by_link": False}, "past past next"),
        ({"by_link": False, "people": Share(0, 0)}, "now next next"),
    ],
)
def test_step_is_done_only_if_a_record_says_so(recorded, states):
    assert replace(NEW, **recorded).states == states.split()


def test_flats_count_under_the_building_that_they_name():
    flats = {
        "10栋101": True,
        "2栋302": True,
        "2号楼303室": False,
        "二栋304": False,
        "302": False,
        "东门小卖部": True,
    }
    assert count_by_building(flats.items()) == [
        ("2", Share(1, 3)),
        ("10", Share(1, 1)),
        ("", Share(1, 2)),
    ]


@pytest.mark.founded
@pytest.mark.each_database
def test_request_to_correct_a_name_is_no_application(inside, clock):
    place = place_queries.community("FT-LH")
    with begin_write() as now:
        db.session.add(PersonRequest(token="name", kind="name", place_id=place.id, asked_at=now))
    take_up = take_up_queries.load_take_up(place)
    assert (take_up.applied, take_up.admitted, take_up.waiting) == (0, 0, 1)
    assert 0 < take_up.flats.joined <= take_up.flats.total <= take_up.people.total
    page = Visits(inside, clock).opens("worker1", PAGE).html
    assert re.findall(r'<li class="is-(\w+)"', page)[1:] == ["next", "now"]


@pytest.mark.founded
@pytest.mark.essential
def test_page_is_for_the_communitys_own_staff_and_its_links_open(inside, clock):
    visits = Visits(inside, clock)
    for login in ("resident01", "worker9"):
        assert visits.browser(login).get(PAGE).status_code == 403
    for login in ("worker1", "admin"):
        content = re.search("<main.*</main>", visits.opens(login, PAGE).html, re.S)[0]
        urls = set(re.findall(r'href="(/[^"]+)"', content))
        assert len(urls) >= 4
        assert [url for url in urls if visits.browser(login).get(url).status_code != 200] == []

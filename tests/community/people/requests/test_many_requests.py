"""A worker can find every pending request, however many there are."""

from __future__ import annotations

import pytest

from builders.visitors import Visits
from micro_projects.community.people.requests import actions, rules
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import Actor
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def test_long_queue_includes_newest_request(visits: Visits) -> None:
    with begin_write() as now:
        place = place_queries.place("FT-LH")
        for n in range(rules.MOST_WAITING):
            actions.file_request(Actor(None, ""), place, "register", {"name": f"周{n}"}, now)
    links = visits.opens("worker1", "/c/FT-LH/requests").links
    assert len({link for link in links if "/requests/" in link}) == rules.MOST_WAITING

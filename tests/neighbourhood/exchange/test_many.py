"""A partner's page leads to everything it took on."""

from __future__ import annotations

from neighbourhood.exchange.test_course import partner

from makers.visits import Visits
from micro_projects.community.people import queries as people
from micro_projects.community.places import queries as places
from micro_projects.neighbourhood.exchange import need_actions
from micro_projects.web.acting import act
from support.leafing import leafed


def test_the_first_of_a_partners_many_services_is_reached(visits: Visits) -> None:
    at, made = partner(visits), []
    with act() as now:
        resident, worker, firm = (
            people.actor(people.account(login).person_id, now)
            for login in ("resident05", "worker1", "contractor1")
        )
        for _ in range(201):
            need = need_actions.register(resident, places.community("FT-LH"), "care", "头发长了", now)
            need_actions.list_(worker, need, "上门理发", "care", None, now)
            need_actions.take(firm, need, now)
            need_actions.finish(firm, need, "理好了", now)
            need_actions.confirm(resident, need, 3, now)
            made.append(need.code)
    pages = leafed(visits.browser(""), at, r'href="/needs/([^"]+)"')
    assert [code for page in pages for code in page] == made[::-1]

"""Pagination reaches all of a partner's needs and all of a community's partners."""

from __future__ import annotations

from datetime import timedelta

import pytest
from neighbourhood.exchange.test_lifecycle import create_partner

from builders.visitors import Visits
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.neighbourhood.exchange import actions, need_actions
from micro_projects.web.transactions import begin_write
from support.pagination import read_all_pages

pytestmark = pytest.mark.integration


def test_partner_page_paginates_through_all_services(visits: Visits) -> None:
    at, codes = create_partner(visits), []
    with begin_write() as now:
        resident, worker, representative = (
            people_queries.actor(people_queries.account(login).person_id, now)
            for login in ("resident05", "worker1", "contractor1")
        )
        for _ in range(201):
            need = need_actions.register(resident, place_queries.community("FT-LH"), "care", "头发长了", now)
            need_actions.list_(worker, need, "上门理发", "care", None, now)
            need_actions.take(representative, need, now)
            need_actions.finish(representative, need, "理好了", now)
            need_actions.confirm(resident, need, 3, now)
            codes.append(need.code)
    pages = read_all_pages(visits.browser(""), at, r'href="/needs/([^"]+)"')
    assert [code for page in pages for code in page] == codes[::-1]


def test_new_partner_is_listed_despite_many_renewed_agreements(visits: Visits) -> None:
    with begin_write() as now:
        by, representative = (
            people_queries.actor(people_queries.account(login).person_id, now)
            for login in ("committee", "contractor1")
        )
        place, year = place_queries.community("FT-LH"), timedelta(days=365)
        for n in range(200):  # forty partners, five years
            begins = now.date() + n // 40 * year
            details = f"第{n % 40}家单位", "contractor1", "上门服务", "莲花路"
            actions.sign(representative, actions.draft(by, place, *details, begins, begins + year, now), now)
    visits.clock.forward(timedelta(minutes=1))
    create_partner(visits, name="新来的药店")
    page = visits.sees("", "/c/FT-LH/exchange")
    assert "新来的药店" in page
    assert visits.opens("", "/c/FT-LH/exchange").html.count('href="/partners/') == 41

"""Pagination reaches all of a user's mediations and legal questions."""

from __future__ import annotations

import pytest

from builders.visitors import Visits
from micro_projects.community.places import queries as place_queries
from micro_projects.demo.founding import Founded
from micro_projects.neighbourhood.mediation import actions, legal_actions
from micro_projects.web.transactions import begin_write
from support.pagination import read_all_pages

pytestmark = pytest.mark.integration


def test_private_page_paginates_through_all_mediation_cases(visits: Visits, founded: Founded) -> None:
    with begin_write() as now:
        by, place = founded.actor("resident01", now), place_queries.community("FT-LH")
        tokens = [actions.request(by, place, "neighbours", "楼上太吵", now).token for _ in range(101)]
    pages = read_all_pages(visits.browser("resident01"), "/private", r'href="/mediations/([^"]+)"')
    assert [token for page in pages for token in page] == tokens[::-1]
    assert read_all_pages(visits.browser("resident05"), "/private?cases=99", r'href="/mediations/') == [[]]


def test_counsel_can_paginate_through_all_legal_questions(visits: Visits, founded: Founded) -> None:
    with begin_write() as now:
        by, place = founded.actor("resident01", now), place_queries.community("FT-LH")
        tokens = [legal_actions.ask(by, place, "押金不退怎么办", now).token for _ in range(101)]
    pages = read_all_pages(visits.browser("worker3"), "/private", r'href="/legal/([^"]+)"')
    assert [token for page in pages for token in page] == tokens[::-1]

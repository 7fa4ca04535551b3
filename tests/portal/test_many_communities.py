"""The home and open data pages list and link every community of a large district."""

from __future__ import annotations

import re

import pytest

from micro_projects.community.places import actions, queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.statements import VISITOR, record_statements

pytestmark = pytest.mark.played


@pytest.fixture
def codes(app):
    """One community more than a page describes; the new ones come first by their codes, and have no cycle."""
    with app.app_context(), begin_write() as now:
        office = actions.add_place(
            CLOCK_ACTOR, queries.place("QH"), "subdistrict", "AA", "北山街道", "Beishan", now
        )
        for n in range(queries.MANY + 1 - len(queries.communities())):
            actions.add_place(CLOCK_ACTOR, office, "community", f"AA-{n:02d}", f"第{n}社区", "", now)
        return [place.code for place in queries.communities()]


def test_home_page_lists_all_communities_by_subdistrict(client, codes):
    client.get("/")
    with record_statements() as statements:
        page = client.get("/").text
    assert (
        len(statements) <= VISITOR + 4
    )  # activities, figures, sub-districts and which communities have a cycle
    assert "<h1>莲花社区</h1>" in page
    assert 'href="#communities"' in page
    listed = page.partition("<h3>北山街道</h3>")[2].partition("</main>")[0]
    assert re.findall(r'href="/c/([^"/]+)"', listed) == codes

    client.post("/sign-in", data={"login": "resident01", "password": PASSWORD, "next": ""})
    assert 'href="#communities"' not in client.get("/").text, "a resident is not asked to change community"


def test_open_data_page_requires_choosing_community_in_large_district(client, codes):
    page = client.get("/open-data").text
    assert re.findall(r'href="/open-data\?place=([^"]+)"', page) == codes
    assert "下载全区数据" in page
    assert 'href="/open-data/FT-LH/2026"' in client.get("/open-data?place=FT-LH").text
    assert "暂无数据" in client.get("/open-data?place=AA-00").text
    assert client.get("/open-data?place=NOWHERE").status_code == 404

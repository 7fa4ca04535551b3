"""Card lists filter, sort and paginate, in a number of queries that does not depend on their length."""

import re
from html import unescape

import pytest

from builders.projects import Works
from builders.visitors import Visits
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support import voids
from support.statements import record_statements
from support.voting import VotingScenario

pytestmark = pytest.mark.founded
PROPOSALS, PROJECTS = "/c/FT-LH/2026/proposals", "/c/FT-LH/projects"


def read_titles(client, url):
    """The titles of the cards on this page and all that follow."""
    page = client.get(url).text
    titles = re.findall(r'<div class="card-body"><h3>.*?<a [^>]+>([^<]+)</a>', page)
    more = re.search(r'href="([^"]+)" rel="next"', page)
    return titles + (read_titles(client, unescape(more[1])) if more else [])


def count_queries(client, *urls):
    counts = {}
    for url in urls:
        client.get(url)
        with record_statements() as statements:
            assert client.get(url).status_code == 200
        counts[url] = len(statements)
    return counts


@pytest.mark.each_database
def test_proposal_cards_filter_sort_and_paginate_with_constant_queries(inside, clock, founded, client):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    costs = {f"长椅{n}": 10_000 + 1_000 * (n % 4) for n in range(34)}
    story.propose("长椅0", costs["长椅0"])
    few = count_queries(client, "/", "/c/FT-LH", PROPOSALS)
    for title in list(costs)[1:]:
        story.propose(title, costs[title])

    assert count_queries(client, *few) == few
    assert client.get("/c/FT-LH/proposals").location == PROPOSALS
    assert read_titles(client, "/") == ["长椅33", "长椅32", "长椅31", "长椅30"]
    assert read_titles(client, f"{PROPOSALS}?sort=nonsense&after=x") == list(costs)
    assert read_titles(client, f"{PROPOSALS}?sort=newest") == list(costs)[::-1]
    assert read_titles(client, f"{PROPOSALS}?sort=dearest") == sorted(costs, key=costs.get, reverse=True)
    assert read_titles(client, f"{PROPOSALS}?sort=cheapest&q=椅3") == [
        "长椅32",
        "长椅33",
        "长椅30",
        "长椅3",
        "长椅31",
    ]
    assert read_titles(client, f"{PROPOSALS}?part=voting") == []


def import_finished(community, costs):
    with begin_write() as now:
        same = {"place_id": community.id, "path": community.path, "year": 2024, "imported_at": now}
        same |= {"batch": "", "kind": "works", "stage": "finished", "contractor": "", "location": ""}
        for n, (title, yuan) in enumerate(costs.items()):
            code = f"FT-LH-2024-L{n:03d}"
            db.session.add(ImportedProject(code=code, key=code, title=title, budget=Money.yuan(yuan), **same))


@pytest.mark.each_database
def test_project_cards_include_all_years_and_imported_projects(inside, clock, founded, client):
    works = Works(inside, clock, founded)
    works.begin()
    works.born(title="花园座椅")
    few = count_queries(client, "/", PROJECTS, "/c/FT-LH/2026/projects")
    works.born(Money.yuan(30_000), "works", "resident02", "坡道扶手")
    old = {f"旧路灯{n}": 1_000 * (1 + n % 3) for n in range(32)}
    import_finished(place_queries.community("FT-LH"), old)

    assert count_queries(client, *few) == few
    assert read_titles(client, PROJECTS) == ["花园座椅", "坡道扶手", *old]
    assert read_titles(client, f"{PROJECTS}?sort=cheapest") == [
        *sorted(old, key=old.get),
        "花园座椅",
        "坡道扶手",
    ]
    assert read_titles(client, f"{PROJECTS}?part=running&kind=works") == ["坡道扶手"]
    assert read_titles(client, f"{PROJECTS}?year=2024") == list(old)
    assert read_titles(client, f"{PROJECTS}?q=%25") == []
    assert read_titles(client, "/") == ["坡道扶手", "花园座椅"]
    assert "已安排，待拨付</dt><dd>¥48,000<" in client.get("/").text


def test_front_pages_load_only_the_cards_that_they_show(inside, clock, founded, client):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    story.propose("花园座椅", 10_000)

    def load(url):
        with record_statements() as statements:
            titles = read_titles(client, url)
        return titles, {name for name in ("closed_cost", "proposal_number") if name in str(statements)}

    assert load("/c/FT-LH") == ([], set())
    assert load("/") == (["花园座椅"], {"proposal_number"})


def test_notice_list_and_shared_result_give_outcomes_and_amounts(inside, clock, founded, client):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    few = count_queries(client, "/c/FT-LH/notices")
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    voids.adopted(story, [story.codes] * 20)
    assert count_queries(client, *few) == few
    page = client.get("/c/FT-LH/notices").text
    assert ">1个项目入选，合计¥60,000</p>" in page
    assert "长者饭堂 ¥60,000\n" in client.get(f"/pass-on/round/{story.round.code}").text
    assert not re.search(r"¥[\d,]+\.00", client.get(f"/rounds/{story.round.code}/result").text)


def test_my_page_offers_the_vote_until_it_is_cast(inside, clock, founded):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    story.to(story.round.opens_at)
    visits = Visits(inside, clock)
    assert "您尚未投票" in visits.sees("resident02", "/me")
    story.cast_many([story.codes], first=2)
    assert "您尚未投票" not in visits.sees("resident02", "/me")


def test_an_ordinary_english_title_is_kept_whole(inside, clock, founded, client):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    title = "Add a drinking fountain next to the playground in the central garden"
    story.propose(title, 5_000)
    assert read_titles(client, PROPOSALS) == [title]


def test_vote_result_is_two_clicks_from_home_page(inside, clock, founded, client):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    voids.adopted(story, [story.codes] * 20)
    home = client.get("/").text
    assert 'href="/notices/FT-LH-2026-D3"' in home
    assert 'href="/c/FT-LH/votes"' in home
    assert f'href="/rounds/{story.round.code}/result"' in client.get("/c/FT-LH/votes").text

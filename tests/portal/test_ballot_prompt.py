"""The home page prompts only eligible voters to vote."""

from __future__ import annotations

from pathlib import Path

import pytest
from lxml import html

from builders import counter, cycles
from builders.visitors import Visits
from micro_projects.demo.founding import OTHER
from micro_projects.kernel.clock import ManualClock
from support import open_round
from support.databases import Databases
from support.founded import PASSWORD

BALLOT = 'href="/rounds/FT-LH-2026-R1/vote"'


@pytest.fixture
def database_url(databases: Databases, database_kind: str, run_folder: Path, home: Path) -> str:
    """With an open round."""
    return open_round.url(databases, database_kind, run_folder, home)


@pytest.fixture
def clock(database_url: str, run_folder: Path) -> ManualClock:
    """While residents vote."""
    return ManualClock(open_round.opened_at(run_folder, database_url))


@pytest.fixture
def visits(inside, clock):
    return Visits(inside, clock)


def home_pages(visits, who):
    """As everybody has it, and in 长辈版."""
    for size in ("normal", "large"):
        visits.sends(who, "/preferences", size=size)
        yield visits.browser(who).get("/").text


def register_resident(visits, worker, place):
    counter.open_account(visits, counter.add_resident(visits, worker, place), "xiulan", PASSWORD)


def test_home_page_links_ballot_only_for_residents_on_frozen_roll(visits):
    register_resident(visits, "worker1", "FT-LH")
    assert [BALLOT in page for page in home_pages(visits, "xiulan")] == [False, False]
    counter.remove_resident(visits, counter.person_of("resident05"))
    assert [BALLOT in page for page in home_pages(visits, "resident05")] == [True, True]


@pytest.mark.integration
def test_home_page_does_not_invite_resident_to_vote_in_other_community(visits):
    register_resident(visits, "worker9", OTHER)
    assert ["请为您支持的项目投票" in page for page in home_pages(visits, "xiulan")] == [False, False]


def test_home_page_gives_each_batch_a_line_and_draws_the_one_that_is_voting(visits, founded, clock):
    cycles.opened(founded, clock.at, year=2027)
    for path in ("/", "/c/FT-LH"):
        page = html.fromstring(visits.opens("", path).html)
        assert page.xpath("//*[@class='cycle-head']//@href") == ["/c/FT-LH/2026"]
        assert page.xpath("//*[@aria-current='step']//@href") == ["/rounds/FT-LH-2026-R1"]
        assert page.xpath("//*[@id='batches']//@href") == ["/c/FT-LH/2027"]


def test_voting_card_leads_to_no_other_batch_except_to_propose(visits, founded, clock):
    cycles.opened(founded, clock.at, year=2027)
    page = html.fromstring(visits.opens("resident05", "/").html)
    assert page.xpath("//a[@data-main-action]/text()") == ["去投票"]
    assert page.xpath("//*[contains(@class, 'tiles-tasks')]//strong/text()")[:2] == ["我要提案", "反映问题"]

"""After a replacement, red flags compare each figure with the right contract."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest

from builders.project_pages import ProjectPages
from builders.projects import Works
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags import money_queries, money_rules, rules
from micro_projects.supervision.audits.flags import queries as flag_queries
from micro_projects.supervision.audits.flags.catalogue import evaluate_flags
from micro_projects.web.transactions import begin_write
from support.leads import load_projects

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def works(inside: Flask, clock: ManualClock, founded: Founded) -> Works:
    """¥16,000, varied by ¥500; ¥4,200 of it are done when another firm takes the rest for ¥5,000."""
    builder = Works(inside, clock, founded)
    builder.begin()
    builder.oversee()
    pages = ProjectPages(builder.to_execution())
    pages.vary(500)
    with begin_write() as now:
        variation_actions.confirm_variation(builder.as_("officer"), builder.project, now)
    builder.verified(1).replaced()
    pages.next_firm("contractor2", 5_000)
    return builder


def community_paths() -> list[str]:
    return [place_queries.place("FT-LH").path]


def test_replaced_contractors_variations_do_not_count_against_successor(works: Works) -> None:
    assert rules.find_suspicious_variations(load_projects(community_paths(), {})) == []


@pytest.mark.each_database
def test_project_price_sums_all_its_contractors(works: Works) -> None:
    [rest], [total], _ = flag_queries.load_projects_and_contracts(community_paths(), {})
    assert (rest.contract, total.contract) == (Money.yuan(5_000), Money.yuan(9_200))


def test_replaced_contractors_winning_bid_is_still_counted(works: Works) -> None:
    invitations = money_rules.invitations(
        money_queries.load_financial_rows(community_paths(), works.now).bids
    )
    assert [bids[0].amount for bids in invitations] == [Money.yuan(16_000), Money.yuan(5_000)]


def flagged_rows(works: Works, flag: str) -> list[Any]:
    return next(
        list(result.rows)
        for result in evaluate_flags(community_paths(), works.now).flags
        if result.check.code == flag
    )


@pytest.fixture
def dear_works(inside: Flask, clock: ManualClock, founded: Founded) -> Works:
    """Prices are compared from ¥50,000; a first work is begun for ¥30,000 without that."""
    builder = Works(inside, clock, founded)
    builder.begin()
    builder.oversee()
    return start_project(builder.registered(), "resident01", contractor1=30_000)


def start_project(works: Works, who: str, **yuan: int) -> Works:
    works.born(Money.yuan(31_000), who=who).procuring().quoted(**yuan).awarded()
    return works.contracted(amount=yuan["contractor1"]).executing()


@pytest.mark.each_database
def test_split_flag_includes_contract_of_replaced_contractor(dear_works: Works) -> None:
    first = dear_works.code
    second = start_project(dear_works, "resident02", contractor1=25_000).replaced().code
    (row,) = flagged_rows(dear_works, "split")
    assert (row.codes, row.total) == (f"{first}、{second}", Money.yuan(55_000))
    assert [project.contract for project in load_projects(community_paths(), {})] == [
        None,
        Money.yuan(30_000),
    ]


def test_split_flag_skips_replaced_contract_that_had_competing_bids(dear_works: Works) -> None:
    start_project(dear_works, "resident02", contractor1=25_000, contractor2=26_000).replaced()
    assert flagged_rows(dear_works, "split") == []


def test_rewinning_same_project_is_not_flagged_as_split(dear_works: Works) -> None:
    ProjectPages(dear_works.replaced()).next_firm("contractor1", 29_000)
    assert flagged_rows(dear_works, "split") == []


def test_repeat_contractor_flag_counts_replaced_contract(dear_works: Works) -> None:
    for n in range(2, 6):
        start_project(dear_works, f"resident0{n}", contractor1=30_000)
    ProjectPages(dear_works.replaced()).next_firm("contractor2", 29_000)
    (row,) = flagged_rows(dear_works, "same_firm")
    assert (row.contracts, row.total, row.percent) == (5, Money.yuan(150_000), "83.7")


def test_variations_just_under_limit_stay_flagged_after_contract_ends(dear_works: Works) -> None:
    ProjectPages(dear_works).vary(2_900)
    with begin_write() as now:
        variation_actions.confirm_variation(dear_works.as_("officer"), dear_works.project, now)
    (row,) = flagged_rows(dear_works.replaced(), "varied")
    assert (row.contract, row.varied) == (Money.yuan(30_000), Money.yuan(2_900))

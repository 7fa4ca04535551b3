"""Red flags where another firm took over: each figure is held against what it belongs to."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest

from makers.project_pages import ProjectPages
from makers.projects import Works
from micro_projects.community.places import queries as places
from micro_projects.compat.legacy import supervision
from micro_projects.execution.contracts import variation_actions
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags import money_queries, money_rules, rules
from micro_projects.supervision.audits.flags import queries as flag_queries
from micro_projects.web.transactions import begin_write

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


def here() -> list[str]:
    return [places.place("FT-LH").path]


def test_the_first_firms_variations_are_not_the_next_ones(works: Works) -> None:
    assert rules.varied(supervision.projects(here(), {})) == []


@pytest.mark.each_database
def test_a_works_price_is_what_all_its_firms_get(works: Works) -> None:
    [rest], [total], _ = flag_queries.with_contracts(here(), {})
    assert (rest.contract, total.contract) == (Money.yuan(5_000), Money.yuan(9_200))


def test_a_firm_that_was_replaced_still_won_its_invitation(works: Works) -> None:
    invitations = money_rules.invitations(money_queries.money(here(), works.now).bids)
    assert [bids[0].amount for bids in invitations] == [Money.yuan(16_000), Money.yuan(5_000)]


def named(works: Works, flag: str) -> list[Any]:
    return next(
        list(result.rows) for result in supervision.found(here(), works.now) if result.check.code == flag
    )


@pytest.fixture
def dear_works(inside: Flask, clock: ManualClock, founded: Founded) -> Works:
    """Prices are compared from ¥50,000; a first work is begun for ¥30,000 without that."""
    builder = Works(inside, clock, founded)
    builder.begin()
    builder.oversee()
    return begun(builder.registered(), "resident01", contractor1=30_000)


def begun(works: Works, who: str, **yuan: int) -> Works:
    works.born(Money.yuan(31_000), who=who).procuring().quoted(**yuan).awarded()
    return works.contracted(amount=yuan["contractor1"]).executing()


@pytest.mark.each_database
def test_a_contract_stays_part_of_a_split_when_its_firm_is_replaced(dear_works: Works) -> None:
    first = dear_works.code
    second = begun(dear_works, "resident02", contractor1=25_000).replaced().code
    (row,) = named(dear_works, "split")
    assert (row.codes, row.total) == (f"{first}、{second}", Money.yuan(55_000))
    assert [project.contract for project in supervision.projects(here(), {})] == [None, Money.yuan(30_000)]


def test_but_not_one_that_was_compared(dear_works: Works) -> None:
    begun(dear_works, "resident02", contractor1=25_000, contractor2=26_000).replaced()
    assert named(dear_works, "split") == []


def test_a_firm_that_wins_its_own_work_again_has_split_nothing(dear_works: Works) -> None:
    ProjectPages(dear_works.replaced()).next_firm("contractor1", 29_000)
    assert named(dear_works, "split") == []


def test_a_firm_with_five_works_is_named_though_it_lost_one(dear_works: Works) -> None:
    for n in range(2, 6):
        begun(dear_works, f"resident0{n}", contractor1=30_000)
    ProjectPages(dear_works.replaced()).next_firm("contractor2", 29_000)
    (row,) = named(dear_works, "same_firm")
    assert (row.contracts, row.total, row.percent) == (5, Money.yuan(150_000), "83.7")


def test_variations_just_under_the_limit_are_named_after_their_contract_ended(dear_works: Works) -> None:
    ProjectPages(dear_works).vary(2_900)
    with begin_write() as now:
        variation_actions.confirm_variation(dear_works.as_("officer"), dear_works.project, now)
    (row,) = named(dear_works.replaced(), "varied")
    assert (row.contract, row.varied) == (Money.yuan(30_000), Money.yuan(2_900))

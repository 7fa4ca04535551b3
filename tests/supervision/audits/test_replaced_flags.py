"""Red flags where another firm took over: each figure is held against what it belongs to."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from makers.project_pages import ProjectPages
from makers.projects import Works
from micro_projects.community.places import queries as places
from micro_projects.execution.contracts import variation_actions
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags import money_queries, money_rules, rules
from micro_projects.supervision.audits.flags import queries as flag_queries
from micro_projects.web.acting import act

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock

pytestmark = pytest.mark.founded


@pytest.fixture
def works(inside: Flask, clock: ManualClock, founded: Founded) -> Works:
    """¥16,000, varied by ¥500; ¥4,200 of it are done when another firm takes the rest for ¥5,000."""
    made = Works(inside, clock, founded)
    made.begin()
    made.oversee()
    pages = ProjectPages(made.to_execution())
    pages.vary(500)
    with act() as now:
        variation_actions.confirm_variation(made.as_("officer"), made.project, now)
    made.verified(1).replaced()
    pages.next_firm("contractor2", 5_000)
    return made


def here() -> list[str]:
    return [places.place("FT-LH").path]


def test_the_first_firms_variations_are_not_the_next_ones(works: Works) -> None:
    assert rules.varied(flag_queries.projects(here(), {})) == []


@pytest.mark.each_database
def test_a_works_price_is_what_all_its_firms_get(works: Works) -> None:
    [rest], [whole] = flag_queries.contracted_and_whole(here(), {})
    assert (rest.contract, whole.contract) == (Money.yuan(5_000), Money.yuan(9_200))


def test_a_firm_that_was_replaced_still_won_its_invitation(works: Works) -> None:
    invitations = money_rules.invitations(money_queries.money(here(), works.now).bids)
    assert [one[0].amount for one in invitations] == [Money.yuan(16_000), Money.yuan(5_000)]

"""A contractor claims its last payment after the final account."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from builders.visitors import Visits
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.settlement import actions as settlement_actions
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write

if TYPE_CHECKING:
    from builders.project_pages import ProjectPages
    from builders.projects import Works

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.mark.each_database
def test_library_cost_includes_payment_after_settlement(works: Works) -> None:
    works.to_execution().paid("advance", 4_000).verified(1, 2).paid("milestone", 3_000, 1).accepted()
    works.pass_days(14)
    works.pass_days(40)
    with begin_write() as now:
        settlement_actions.settle(works.as_("finance"), works.project, "一致", now)
    works.paid("milestone", 7_000, 2)
    balances = funds_queries.balances(works.project.id)
    assert balances["paid"] + balances["retention"] == Money.yuan(14_000)
    assert "实际支出¥14,000.00" in Visits(works.app, works.clock).sees("", f"/library/{works.code}")


@pytest.mark.each_database
@pytest.mark.parametrize("back_in_time", [True, False])
def test_library_cost_excludes_unearned_advance(
    works: Works, pages: ProjectPages, back_in_time: bool
) -> None:
    works.to_execution().paid("advance", 4_000).replaced()
    if back_in_time:
        pages.press("finance", "/reclaim")
    pages.next_firm("contractor1", 11_000)
    works.verified(1).accepted().paid("milestone", 11_000, 1).settled().pass_days(1)
    visits = Visits(works.app, works.clock)
    assert "实际支出¥11,000.00" in visits.sees("", f"/library/{works.code}")
    if not back_in_time:
        pages.press("finance", "/reclaim")
    assert "¥11,000.00" in visits.sees("", "/library")

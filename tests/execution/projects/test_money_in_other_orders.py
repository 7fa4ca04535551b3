"""Where a delay, a reduction, another firm and an early end meet, each fen still goes to whom it belongs.

The sums are made by hand: a contract of ¥16,000 with an advance of ¥4,000 and parts of ¥3,000 (30 %) and ¥7,000.
"""

from __future__ import annotations

import pytest

from makers.project_pages import ProjectPages
from makers.projects import Works
from micro_projects.execution.funds import queries as ledger
from micro_projects.kernel.money import Money

pytestmark = pytest.mark.founded


def contracted(works: Works) -> Money:
    return ledger.balance(works.project.id, "contracted")


def next_contract(works: Works, pages: ProjectPages) -> Works:
    """Firm 1 wins the rest: ¥11,800, with an advance of ¥1,800."""
    pages.press("officer", "/reinvite", text="余下的工作")
    return works.quoted(contractor1=11_800).awarded().contracted(amount=11_800, advance=1_800).executing()


def test_a_firm_that_is_late_and_gone_does_not_keep_its_project_from_ending(
    works: Works, pages: ProjectPages
) -> None:
    """No penalty is taken from a terminated project: all of ¥3,000 and 30 % of the advance stay for it."""
    works.to_execution().verified(1).pass_days(70)
    works.terminating().pass_days(40)
    pages.press("officer", "/terminate")
    assert contracted(works) == Money.yuan(4_200)

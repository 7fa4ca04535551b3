"""Steps taken on screen are facts too, and add up to what the ledger holds."""

import pytest

from builders import papers
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.kernel.money import ZERO, Money

pytestmark = pytest.mark.founded


def test_a_project_settled_on_screen_has_the_ledgers_figures(works):
    works.born().registered().to_the_end()
    standing, balances = load_standing(works.project.id), funds_queries.balances(works.project.id)
    assert (standing.stage, standing.contracted, standing.warranty_months) == (
        "settled",
        Money.yuan(16_000),
        12,
    )
    assert (standing.paid, standing.retention) == (balances["paid"], balances.get("retention", ZERO))
    assert standing.in_use_on == works.project.in_use_on
    assert {"comparison", "delivery", "inspection", "acceptance", "payment"} <= standing.days.keys()


def test_a_running_contract_finishes_on_paper(works):
    works.to_execution().paid("advance", 4_000)
    papers.record(works, papers.paper(works, "acceptance"), papers.paper(works, "payment", yuan=12_000))
    standing = load_standing(works.project.id)
    assert (standing.stage, standing.paid + standing.retention) == ("accepted", Money.yuan(16_000))
    assert standing.paid == funds_queries.balance(works.project.id, "paid")
    assert works.project.retention_until is not None

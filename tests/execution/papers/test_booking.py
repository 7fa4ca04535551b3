"""What confirmed papers post to the ledger, and under which day."""

from collections import Counter
from datetime import timedelta

import pytest

from builders import papers
from builders.papers import record
from micro_projects.execution.funds import queries
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import ZONE

pytestmark = pytest.mark.founded


def ago(works, days):
    return works.today() - timedelta(days=days)


def changes_by_day(works):
    """Return each account's net change in yuan by (account, days ago), from the postings of papers."""
    sums = Counter()
    for line in queries.all_of(works.project.id):
        if line.happened_at:
            days = (works.today() - line.happened_at.astimezone(ZONE).date()).days
            sums[line.credit, days] -= line.amount.fen / 100
            sums[line.debit, days] += line.amount.fen / 100
    return {key: yuan for key, yuan in sums.items() if yuan and key[0] != "committed"}


@pytest.mark.parametrize("order", [range(9), range(8, -1, -1), (7, 3, 8, 0, 4, 6, 2, 1, 5)])
def test_the_ramp_has_the_same_ledger_in_any_order(approved, order):
    ramp = papers.ramp(approved)
    for index in order:
        record(approved, ramp[index])
    assert changes_by_day(approved) == {
        ("paid", 55): 26_400,
        ("variation_reserve", 40): -4_000,
        ("paid", 8): 64_780,
        ("retention", 8): 2_820,
    }
    assert queries.balance(approved.project.id, "committed") == Money(0)

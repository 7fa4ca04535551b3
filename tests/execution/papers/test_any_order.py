"""The order in which papers are entered and confirmed changes nothing."""

from datetime import timedelta
from random import Random

import pytest

from builders import papers
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.money.funds import queries as funds
from micro_projects.kernel.money import ZERO, Money

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


def invent(random):
    """Return (kind, day, yuan, columns) for papers that need not make sense, on few days so that many coincide."""
    kinds = [
        "comparison",
        "contract",
        "change",
        "delivery",
        "acceptance",
        "acceptance",
        "reimbursement",
        "account",
    ]
    story = []
    for kind in (*random.sample(kinds, 6), "payment", "payment", "release", "refund"):
        columns = {"signers": papers.SIGNERS[: random.randint(1, 3)]}
        yuan = {"release": 100, "refund": 300, "delivery": 0, "acceptance": 0}.get(
            kind, random.randint(5, 90) * 100
        )
        if kind == "payment":
            columns["withheld"] = 60
        elif kind == "acceptance":
            columns["is_passed"] = random.random() < 0.7
        elif kind == "contract":
            columns["warranty_months"] = 12
        story.append((kind, random.choice((-1, 3, 3, 10, 10, 20)), yuan, columns))
    return story


def tell(works, approved_on, story, random):
    """Record the papers in a random order and random batches, and return what the project then shows."""
    rows = [
        papers.paper(works, kind, approved_on + timedelta(n), yuan, **more) for kind, n, yuan, more in story
    ]
    left = random.sample(rows, len(rows))
    while left:
        size = random.randint(1, 4)
        batch = papers.enter(works, *left[:size])
        left = left[size:] + [paper for paper in batch if not paper.entered_at]  # it waits for its payment
        if any(paper.entered_at for paper in batch):
            papers.confirm(works)
    project = works.project
    marked, balances = papers.load_marks([project.id]), funds.balances(project.id)
    standing = load_standing(project.id)
    assert (balances.get("paid", ZERO), balances.get("retention", ZERO)) == (
        standing.paid,
        standing.retention,
    )
    return {
        "stage": (project.state, project.in_use_on, project.retention_until),
        "figures": (standing.stage, standing.cost, standing.owed, standing.contracted, standing.changes),
        "payees": {row.party: (row.agreed, row.spent, row.settled, row.owed) for row in standing.payees},
        "balances": {kind: amount for kind, amount in balances.items() if amount},
        "marks": [sorted(marked.get(paper.id, ())) for paper in rows],
    }


@pytest.mark.parametrize("seed", range(4))
def test_any_order_gives_the_same_stage_figures_and_marks(works, seed):
    random, approved_on = Random(seed), works.today()
    story = invent(random)
    codes = [works.born(Money.yuan(12_000), "works", title=f"坡道{number}").code for number in range(3)]
    works.pass_days(30)
    results = []
    for works.code in codes:
        results.append(tell(works, approved_on, story, random))
    assert results[1] == results[0]
    assert results[2] == results[0]
    assert any(results[0]["marks"])

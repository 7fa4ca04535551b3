"""The overshoot allowance: frozen no higher than the urgent reserve, used once, paid from that reserve and from nothing else."""

from __future__ import annotations

import pytest
from sqlalchemy import text
from sqlalchemy.exc import IntegrityError

from builders.money_checks import load_balances
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.project.actions import create_project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import urgent_actions
from micro_projects.proposals.proposal.text_fields import Text
from micro_projects.voting.rounds import queries, rules
from micro_projects.web.transactions import begin_write
from support.voting import VotingScenario

pytestmark = pytest.mark.integration

CAPS = {"service": 60_000_00, "goods": 60_000_00, "works": 60_000_00}


def balance_in_yuan(story: VotingScenario, kind: str) -> int:
    return funds_queries.balance(story.cycle.id, kind).fen // 100


def approve(story: VotingScenario, code: str) -> None:
    with begin_write() as now:
        proposal = proposal_queries.by_code(code)
        cost = next(line.cost for line in queries.projects(story.round.id) if line.code == code)
        create_project(proposal, cost, "三栋楼下", story.actor("officer"), now)


@pytest.fixture
def adopted(story: VotingScenario) -> VotingScenario:
    """Two winners for 93,000 yuan out of a budget of 90,000; the urgent reserve holds 5,000."""
    story.open_cycle(pool=100_000_00, caps=CAPS, overshoot=400, rule="greedy")
    story.advance({"长者饭堂": 50_000, "夜间照明": 43_000, "健身角": 1_000})
    story.freeze()
    story.to(story.round.opens_at)
    a, b, _ = story.codes
    story.cast_many([[a, b]] * 15 + [[a]] * 2)
    story.close()
    story.adopt()
    return story


def test_overshoot_is_paid_from_urgent_reserve(adopted: VotingScenario) -> None:
    a, b, c = adopted.codes
    funded = [line.project.code for line in queries.result(adopted.round.id) if line.allocation.funded]
    assert funded == [a, b]  # the allowance is used once: nothing fits after it
    assert (balance_in_yuan(adopted, "reserved"), balance_in_yuan(adopted, "urgent_reserve")) == (
        90_000,
        5_000,
    )
    approve(adopted, b)  # whatever the order of approvals
    assert (balance_in_yuan(adopted, "reserved"), balance_in_yuan(adopted, "urgent_reserve")) == (
        47_000,
        5_000,
    )
    approve(adopted, a)
    assert (balance_in_yuan(adopted, "reserved"), balance_in_yuan(adopted, "urgent_reserve")) == (0, 2_000)
    assert sum(money.fen for money in load_balances(adopted.cycle.id).values()) == 0
    with pytest.raises(Refused, match="not_enough_money"):
        approve(adopted, c)
    assert balance_in_yuan(adopted, "urgent_reserve") == 2_000


def test_database_rejects_overshoot_above_allowance(adopted: VotingScenario) -> None:
    a, b, _ = adopted.codes
    approve(adopted, b)
    approve(adopted, a)
    more = text(
        "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, at) "
        "SELECT cycle_id, number + 1000, debit_id, credit_id, :fen, act, subject_id, at "
        "FROM posting WHERE act = 'overshoot'"
    )
    with pytest.raises(IntegrityError, match="posting_overshoot"), begin_write():
        db.session.execute(more, {"fen": 600_01})
    with begin_write():
        db.session.execute(more, {"fen": 600_00})  # 4 % of 90,000 is 3,600, and 3,000 are taken
    assert funds_queries.allowance_left(adopted.cycle.id) == Money(0)


def test_overshoot_allowance_is_capped_by_reserve() -> None:
    assert rules.overshoot(500, Money.yuan(90_000), Money.yuan(5_000)) == 500
    assert rules.overshoot(500, Money.yuan(90_000), Money.yuan(900)) == 100
    assert rules.overshoot(500, Money.yuan(90_000), Money(0)) == 0
    assert rules.overshoot(500, Money(0), Money.yuan(900)) == 0


def order_urgent_project(story: VotingScenario, yuan: int) -> None:
    content = Text("围墙裂缝", "要倒了。", "加固。", "三栋楼下", "全体居民", "works", Money.yuan(yuan))
    with begin_write() as now:
        urgent_actions.order(
            story.actor("officer"), story.actor("worker1").id, story.cycle, content, now, matter=None
        )


def test_urgent_project_cannot_use_reserve_needed_for_overshoot(adopted: VotingScenario) -> None:
    with pytest.raises(Refused, match="urgent_too_dear"):
        order_urgent_project(adopted, 2_001)
    order_urgent_project(adopted, 2_000)


def test_a_rule_that_never_goes_beyond_the_budget_has_no_allowance(story: VotingScenario, client) -> None:
    story.open_cycle(pool=100_000_00, caps=CAPS, overshoot=400, rule="mes")
    story.advance({"长者饭堂": 50_000})
    round_ = story.freeze()
    assert (round_.overshoot, funds_queries.promised(story.cycle.id)) == (0, Money(0))
    for address in ("/c/FT-LH/2026/rules", f"/rounds/{round_.code}"):
        assert "最后一项可超出预算的比例" not in client.get(address).text

"""The demo's finished service: a tea party that a community ran itself, from the proposal to its evaluation."""

from __future__ import annotations

from datetime import timedelta

from micro_projects.demo import banking, batches, evaluating, proposing, small_purchase
from micro_projects.demo.small_batch import SmallBatch
from micro_projects.demo.small_ideas import SMALL_IDEAS
from micro_projects.demo.stage import Stage
from micro_projects.web.formatting import ZONE

LEAD_TIME = timedelta(weeks=5)
"""How long before the end of a year the script must start, for its cut-off to fall within that year."""
_BUDGET = 8_000
LESSON = "提前一天打电话提醒，再请志愿者接送，来的老人多了不少。"


def play(stage: Stage) -> None:
    """Simulate a year whose only project is the tea party, under the simplified procedure."""
    today = stage.clock.at.astimezone(ZONE).date()
    friday = today + timedelta(weeks=4, days=4 - today.weekday())
    batch = SmallBatch(stage, friday, SMALL_IDEAS[:1])
    batch.money = batches.build_money_rules(_BUDGET)
    batch.open_year()
    batch.collect_proposals()
    batch.decide()
    (code,) = batch.proposals
    work = small_purchase.settle(stage, code)
    proposing.see_through(stage, f"{code}-E3")
    banking.open_paying_account(stage)
    banking.bring_statement(stage)
    evaluating.evaluate(stage, [work], {code: LESSON}, caller="worker2")  # worker1 ran it and is recused
    stage.pass_days(3)
    batches.close_year(stage, batch.base)

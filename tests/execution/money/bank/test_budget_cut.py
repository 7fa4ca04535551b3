"""A budget cut need not pass through the bank, but can be matched if it does."""

import pytest

from builders.bank import Bank, Entry, csv_of
from micro_projects.execution.money.bank.differences.queries import comparison
from micro_projects.execution.money.bank.statements import ledger_queries
from micro_projects.execution.money.funds.top_ups import actions
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
CUT = Money.yuan(3_000)


def test_a_cut_is_a_difference_only_while_the_bank_shows_it_unmatched(bank: Bank) -> None:
    bank.to_execution().with_account()
    before = comparison(bank.cycle)
    with begin_write() as now:
        cut = actions.record(bank.as_("finance"), bank.cycle, CUT, "压减通知", "收入下降", now, is_cut=True)
        actions.confirm(bank.as_("district"), bank.cycle, cut, now)
    assert comparison(bank.cycle) == before
    bank.imported(
        csv_of([Entry(bank.now.astimezone(ZONE).date(), -CUT, text="退回财政")], Money.yuan(90_000))
    )
    assert comparison(bank.cycle).sum == before.sum + CUT
    matchable = ledger_queries.movements(bank.place.path)
    assert [movement.amount for movement in matchable if movement.act == "cut"] == [-CUT]

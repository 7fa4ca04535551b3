"""Which money a cash book counts."""

from datetime import date

import pytest

from micro_projects.execution.money.funds.cashbook.rules import Entry, build_cashbook
from micro_projects.kernel.money import Money


def entry(month, kind, yuan):
    return Entry(date(2027, month, 15), kind, Money.yuan(yuan))


YEAR = [entry(12, "cut", -480), entry(5, "payment", -120), entry(3, "open", 600)]


def test_without_instalments_the_balance_is_what_is_left_of_the_grant():
    may = build_cashbook(YEAR, date(2027, 5, 1), date(2027, 6, 1))
    assert not may.is_cash
    assert (may.opening, may.receipts, may.payments, may.closing) == tuple(
        map(Money.yuan, (600, 0, 120, 480))
    )


@pytest.mark.parametrize(("received", "sent_back"), [(600, 480), (360, 240), (120, 0), (100, 0)])
def test_a_cut_sends_back_only_money_that_had_arrived(received, sent_back):
    book = build_cashbook([*YEAR, entry(3, "instalment", received)])
    assert book.receipts == Money.yuan(received)
    assert book.payments == Money.yuan(120 + sent_back)


def test_a_quiet_month_carries_its_balance():
    july = build_cashbook([*YEAR, entry(3, "instalment", 360)], date(2027, 7, 1), date(2027, 8, 1))
    assert (july.opening, july.lines, july.closing) == (Money.yuan(240), [], Money.yuan(240))

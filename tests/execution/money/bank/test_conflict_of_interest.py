"""Staff linked to a contractor cannot enable or conceal a second payment to it."""

from __future__ import annotations

import pytest
from execution.contractors.test_conflict_of_interest import make_shareholder
from execution.on_screen.payments.test_returned_advance import end_contract_after_advance

from builders.bank import NUMBERS, Bank, Entry, csv_of, name, refused
from builders.project_pages import ProjectPages
from builders.projects import link_to_bidder
from builders.visitors import Visits
from micro_projects.execution.money.bank import queries
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.statements import match_actions
from micro_projects.execution.money.bank.statements import queries as statement_queries
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.terms import takes_office

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def paid(bank: Bank) -> Bank:
    """An advance is released, and there is a second finance officer."""
    takes_office(bank.paid_advance().founded, "worker2", "finance", "FT-LH")
    return bank


@pytest.mark.each_database
@pytest.mark.parametrize("tie", [link_to_bidder, make_shareholder])
def test_conflicted_officer_cannot_mark_payment_unpaid(paid: Bank, tie) -> None:
    tie(paid, "worker2")
    order, visits = paid.ordered(1), Visits(paid.app, paid.clock)
    with begin_write() as now:
        order_actions.send_order(paid.as_("worker2"), paid.place, order, now)
    at, fields = "/c/FT-LH/bank/orders/1/not-paid", {"payments": [f"{paid.code}-P1"], "reason": "户名不符"}
    assert read_refusal(visits.sends("worker2", at, 403, **fields)) == "tied_to_firm"
    assert not queries.to_order(paid.place.path)
    visits.sends("finance", at, **fields)


def test_conflicted_officer_cannot_cancel_downloaded_order(paid: Bank) -> None:
    link_to_bidder(paid, "worker2")
    order, by = paid.ordered(1), paid.as_("worker2")
    with begin_write() as now:
        order_actions.call_off(by, paid.place, order, "选错了", now)
    order = paid.ordered(1)
    with begin_write() as now:
        order_actions.take_file(by, paid.place, order, "csv", now)
    with refused("tied_to_firm"), begin_write() as now:
        order_actions.call_off(by, paid.place, order, "没有交给银行", now)
    with begin_write() as now:
        order_actions.call_off(paid.as_("finance"), paid.place, order, "没有交给银行", now)


@pytest.mark.each_database
def test_conflicted_officer_cannot_match_or_unmatch_payment(paid: Bank) -> None:
    link_to_bidder(paid, "worker2")
    lines = [
        Entry(paid.today(), Money.yuan(-4_000), text=f"{paid.code}-P1"),
        Entry(paid.today(), Money.yuan(-5), text="手续费"),
    ]
    paid.imported(csv_of(lines, Money.yuan(9_000)))
    rows = [statement_queries.line(paid.place.id, 1, n).line for n in (1, 2)]
    line, fee = sorted(rows, key=lambda row: row.amount)
    by, other = paid.as_("worker2"), paid.as_("finance")
    with begin_write() as now:
        match_actions.settle(by, paid.place, paid.account, fee, "bank_error", "多扣的", now)
        match_actions.undo_match(by, paid.place, fee, "看错了", now)
    with refused("tied_to_firm"), begin_write() as now:
        match_actions.undo_match(by, paid.place, line, "不是这一笔", now)
    with begin_write() as now:
        match_actions.undo_match(other, paid.place, line, "不是这一笔", now)
    (key,) = [movement.key for movement in match_actions.open_movements(paid.account) if movement.payment_id]
    with refused("tied_to_firm"), begin_write() as now:
        match_actions.settle(by, paid.place, paid.account, line, key, "是这一笔", now)
    with begin_write() as now:
        match_actions.settle(other, paid.place, paid.account, line, key, "是这一笔", now)


@pytest.mark.each_database
@pytest.mark.parametrize(("how", "tie"), [("replaced", link_to_bidder), ("terminated", make_shareholder)])
def test_conflicted_officer_cannot_match_repayment(bank: Bank, how: str, tie) -> None:
    pages, visits = ProjectPages(bank), Visits(bank.app, bank.clock)
    end_contract_after_advance(bank, pages, how, 4_000)
    takes_office(bank.with_account().founded, "worker2", "finance", "FT-LH")
    tie(bank, "worker2")
    bank.sent_by_hand()
    pages.press("finance", "/reclaim")
    (back,) = [
        movement for movement in match_actions.open_movements(bank.account) if movement.act == "reclaim"
    ]
    bank.imported(csv_of([Entry(bank.today(), back.amount, "某人")], Money.yuan(9_000)))
    at = "/c/FT-LH/bank/statements/1/1"
    assert read_refusal(visits.sends("worker2", at, 403, what=back.key, reason="是这一笔")) == "tied_to_firm"
    visits.sends("finance", at, what=back.key, reason="是这一笔")
    with refused("tied_to_firm"), begin_write() as now:
        line = statement_queries.line(bank.place.id, 1, 1).line
        match_actions.undo_match(bank.as_("worker2"), bank.place, line, "不是这一笔", now)


@pytest.mark.each_database
@pytest.mark.parametrize("tie", [link_to_bidder, make_shareholder])
def test_conflicted_officer_cannot_explain_contractor_line(paid: Bank, tie) -> None:
    tie(paid, "worker2")
    theirs = [{"who": name(1)}, {"number": NUMBERS[1]}, {"text": f"{paid.code}-P1"}]
    lines = [
        Entry(paid.today(), Money.yuan(-70), **entry_fields) for entry_fields in (*theirs, {"who": name(2)})
    ]
    paid.imported(csv_of(lines, Money.yuan(9_000)))
    visits, fields = Visits(paid.app, paid.clock), {"what": "other_money", "reason": "别的事"}
    for n in (1, 2, 3):
        visits.sends("worker2", f"/c/FT-LH/bank/statements/1/{n}", 403, **fields)
        visits.sends("finance", f"/c/FT-LH/bank/statements/1/{n}", **fields)
    visits.sends("worker2", "/c/FT-LH/bank/statements/1/4", **fields)

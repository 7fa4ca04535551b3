"""What the database refuses of counter-entries, whoever writes them."""

from __future__ import annotations

import pytest
from execution.bank import test_refunds
from execution.funds import test_strikes
from execution.funds.test_pledges import agreed, arrived
from execution.funds.test_strikes import newest, press, struck
from execution.funds.test_top_up import confirm, recorded

from makers.bank import Bank, Entry, csv_of
from makers.project_pages import ProjectPages
from micro_projects.execution.bank import queries as bank_queries
from micro_projects.execution.bank.models import PaymentOrder
from micro_projects.execution.bank.orders import actions as order_actions
from micro_projects.execution.funds import queries as ledger
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support.plain_sql import refused, sql

pytestmark = [pytest.mark.founded, pytest.mark.integration, pytest.mark.database_specific]
bank = test_strikes.bank


@pytest.mark.each_database
def test_the_database_takes_only_a_whole_counter_entry_of_two_people(bank: Bank) -> None:
    confirm(bank, recorded(bank))
    back = (
        "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, voucher_id, at) SELECT "
        "cycle_id, number + 9, credit_id, debit_id, amount - :less, 'strike', subject_id, id, at FROM posting "
        "WHERE act = 'top_up'"
    )
    press(bank, "finance", "new")
    refused("posting_struck", back, less=0)
    alone = "UPDATE strike SET confirmed = TRUE, decided_by = proposed_by, decided_at = proposed_at"
    refused("two_people", alone)
    refused("strike_fixed", "UPDATE strike SET last_number = last_number + 1")
    refused("strike_fixed", "UPDATE strike SET contract_id = 1")
    press(bank, "district", "confirm")
    refused("posting_struck", back, less=1)
    refused("uq_posting|UNIQUE", back, less=0)
    columns = (
        "cycle_id, last_number, amount, reason, proposed_by, proposed_at, decided_by, decided_at, confirmed"
    )
    refused("strike_starts", f"INSERT INTO strike (number, {columns}) SELECT 1, {columns} FROM strike")


def by_plain_sql(bank: Bank, first: int, last: int) -> None:
    """A confirmed counter-entry of these postings that no act wrote."""
    person_ids = {"one": bank.as_("finance").id, "other": bank.as_("officer").id}
    insert_sql = (
        "INSERT INTO strike (cycle_id, number, last_number, amount, reason, proposed_by, proposed_at) "
        "SELECT cycle_id, number, :last, amount, 'x', :one, at FROM posting WHERE number = :first"
    )
    sql(insert_sql, **person_ids, first=first, last=last)
    sql("UPDATE strike SET confirmed = TRUE, decided_by = :other, decided_at = proposed_at", **person_ids)


BACK = (
    "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, voucher_id, at) SELECT "
    "cycle_id, 999, credit_id, debit_id, amount, 'strike', subject_id, id, at FROM posting WHERE number = :number"
)


@pytest.mark.each_database
def test_the_database_lets_no_counter_entry_reach_beyond_its_entry(bank: Bank) -> None:
    confirm(bank, recorded(bank))
    by_plain_sql(bank, 1, 99)
    refused("posting_struck", BACK, number=ledger.next_number(bank.cycle_id) - 1)


@pytest.mark.each_database
def test_the_database_matches_no_line_to_what_was_struck_or_to_its_counter_entry(bank: Bank) -> None:
    bank.born().with_account()
    arrived(bank, agreed(bank, 500), 500)
    struck(bank)
    lines = [Entry(bank.today(), Money.yuan(yuan), "某人") for yuan in (500, -500)]
    bank.imported(csv_of(lines, Money.yuan(9_000)))
    match = (
        "INSERT INTO bank_match (line_id, posting_id, ground, by_id, by_hand, reason, at, undone_reason) "
        "SELECT l.id, p.id, '', s.by_id, TRUE, 'x', s.at, '' FROM bank_line l, bank_statement s, posting p "
        "WHERE l.amount = :fen AND p.act = :act"
    )
    refused("bank_match_standing", match, fen=50_000, act="contribute")
    refused("bank_match_standing", match, fen=-50_000, act="strike")


@pytest.mark.each_database
@pytest.mark.parametrize("used", ["", "contract", "terminate"])
def test_the_database_strikes_no_contribution_that_was_used(bank: Bank, used: str) -> None:
    bank.born().registered().procuring().quoted().awarded()
    arrived(bank, agreed(bank, 500), 500)
    number = newest(bank)
    if used == "contract":
        bank.contracted()
    elif used:
        bank.terminating()
        ProjectPages(bank).press("officer", "/terminate")
    by_plain_sql(bank, number, number)
    if used:
        refused("posting_struck", BACK, number=number)
    else:
        sql(BACK, number=number)


def paid_back(bank: Bank) -> int:
    """A replaced firm's advance, of which a pharmacy has a share, is recorded as back: its first posting."""
    bank.born().registered()
    arrived(bank, agreed(bank, 2_000), 2_000)
    bank.procuring().quoted(contractor1=16_000).awarded().contracted().executing()
    bank.paid("advance", 4_000).replaced().with_account()
    ProjectPages(bank).press("finance", "/reclaim")
    test_refunds.enter(bank)
    test_refunds.confirm(bank)
    return newest(bank)


def order(bank: Bank, which: int) -> None:
    """One of the refunds: the first is of the signing, the last of the repayment."""
    with begin_write() as now:
        refunds = [line.code for line in bank_queries.to_order(bank.place.path) if "-R" in line.code]
        order_actions.make_order(bank.as_("finance"), bank.place, [refunds[which]], now)


@pytest.mark.each_database
def test_the_database_strikes_no_share_while_it_is_ordered(bank: Bank) -> None:
    first = paid_back(bank)
    order(bank, -1)
    by_plain_sql(bank, first, first + 1)
    refused("posting_struck", BACK, number=first + 1)
    with begin_write() as now:
        payment_order = db.session.query(PaymentOrder).one()
        order_actions.call_off(bank.as_("finance"), bank.place, payment_order, "列错了", now)
    sql(BACK, number=first + 1)


@pytest.mark.each_database
def test_the_database_orders_no_share_that_was_struck(bank: Bank) -> None:
    paid_back(bank)
    order(bank, 0)
    struck(bank)
    ordered = (
        "INSERT INTO ordered_payment (order_id, refund_id, account_id, amount) "
        "SELECT o.order_id, m.id, o.account_id, m.amount FROM ordered_payment o, pledge_move m "
        "WHERE m.id = (SELECT MAX(id) FROM pledge_move WHERE act = 'reclaim')"
    )
    refused("ordered_refund_owed", ordered)
    ProjectPages(bank).press("finance", "/reclaim")
    sql(ordered)


@pytest.mark.each_database
def test_the_database_lets_an_advance_be_owed_again_only_once_that_very_repayment_is_posted_back(
    bank: Bank,
) -> None:
    again = "UPDATE advance_owed SET returned_at = NULL, recorded_by = NULL"
    paid_back(bank)
    refused("advance_owed_fixed", again)
    struck(bank)
    bank.pass_days(1)
    ProjectPages(bank).press("finance", "/reclaim")
    refused("advance_owed_fixed", again)
    press(bank, "finance", "new")
    decided = "UPDATE strike SET confirmed = TRUE, decided_by = :who, decided_at = proposed_at"
    sql(f"{decided} WHERE decided_at IS NULL", who=bank.as_("officer").id)
    refused("advance_owed_fixed", again)
    sql(BACK, number=newest(bank))
    refused("advance_owed_fixed", "UPDATE advance_owed SET returned_at = since")
    sql(again)

"""Triggers protect income reversals from direct SQL."""

from __future__ import annotations

import pytest
from execution.money.bank import test_refunds
from execution.money.funds import test_income_reversals
from execution.money.funds.test_income_reversals import (
    get_latest_income_number,
    reverse_latest_income,
    submit_reversal_step,
)
from execution.money.funds.test_pledges import record_contribution, record_pledge
from execution.money.funds.test_top_up import confirm, record_top_up

from builders.bank import Bank, Entry, csv_of
from builders.project_pages import ProjectPages
from micro_projects.execution.money.bank import queries as bank_queries
from micro_projects.execution.money.bank.models import PaymentOrder
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support.plain_sql import assert_sql_rejected, sql

pytestmark = [pytest.mark.founded, pytest.mark.integration]
bank = test_income_reversals.bank


@pytest.mark.each_database
def test_income_reversal_requires_full_amount_and_two_people(bank: Bank) -> None:
    confirm(bank, record_top_up(bank))
    back = (
        "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, voucher_id, at) SELECT "
        "cycle_id, number + 9, credit_id, debit_id, amount - :less, 'strike', subject_id, id, at FROM posting "
        "WHERE act = 'top_up'"
    )
    submit_reversal_step(bank, "finance", "new")
    assert_sql_rejected("posting_struck", back, less=0)
    alone = "UPDATE strike SET confirmed = TRUE, decided_by = proposed_by, decided_at = proposed_at"
    assert_sql_rejected("two_people", alone)
    assert_sql_rejected("strike_fixed", "UPDATE strike SET last_number = last_number + 1")
    assert_sql_rejected("strike_fixed", "UPDATE strike SET contract_id = 1")
    submit_reversal_step(bank, "district", "confirm")
    assert_sql_rejected("posting_struck", back, less=1)
    assert_sql_rejected("uq_posting|UNIQUE", back, less=0)
    columns = (
        "cycle_id, last_number, amount, reason, proposed_by, proposed_at, decided_by, decided_at, confirmed"
    )
    assert_sql_rejected(
        "strike_starts", f"INSERT INTO strike (number, {columns}) SELECT 1, {columns} FROM strike"
    )


def insert_confirmed_reversal(bank: Bank, first: int, last: int) -> None:
    """A confirmed counter-entry of these postings that no act wrote."""
    person_ids = {"one": bank.as_("finance").id, "other": bank.as_("officer").id}
    insert_sql = (
        "INSERT INTO strike (cycle_id, number, last_number, amount, reason, proposed_by, proposed_at) "
        "SELECT cycle_id, number, :last, amount, 'x', :one, at FROM posting WHERE number = :first"
    )
    sql(insert_sql, **person_ids, first=first, last=last)
    sql("UPDATE strike SET confirmed = TRUE, decided_by = :other, decided_at = proposed_at", **person_ids)


INSERT_REVERSAL_POSTING = (
    "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, voucher_id, at) SELECT "
    "cycle_id, 999, credit_id, debit_id, amount, 'strike', subject_id, id, at FROM posting WHERE number = :number"
)


@pytest.mark.each_database
def test_income_reversal_cannot_cover_postings_of_other_entries(bank: Bank) -> None:
    confirm(bank, record_top_up(bank))
    insert_confirmed_reversal(bank, 1, 99)
    assert_sql_rejected(
        "posting_struck", INSERT_REVERSAL_POSTING, number=funds_queries.next_number(bank.cycle_id) - 1
    )


@pytest.mark.each_database
def test_bank_line_cannot_match_reversed_income_or_its_reversal(bank: Bank) -> None:
    bank.born().with_account()
    record_contribution(bank, record_pledge(bank, 500), 500)
    reverse_latest_income(bank)
    lines = [Entry(bank.today(), Money.yuan(yuan), "某人") for yuan in (500, -500)]
    bank.imported(csv_of(lines, Money.yuan(9_000)))
    match = (
        "INSERT INTO bank_match (line_id, posting_id, ground, by_id, by_hand, reason, at, undone_reason) "
        "SELECT l.id, p.id, '', s.by_id, TRUE, 'x', s.at, '' FROM bank_line l, bank_statement s, posting p "
        "WHERE l.amount = :fen AND p.act = :act"
    )
    assert_sql_rejected("bank_match_standing", match, fen=50_000, act="contribute")
    assert_sql_rejected("bank_match_standing", match, fen=-50_000, act="strike")


@pytest.mark.each_database
@pytest.mark.parametrize("used", ["", "contract", "terminate"])
def test_used_contribution_cannot_be_reversed(bank: Bank, used: str) -> None:
    bank.born().registered().procuring().quoted().awarded()
    record_contribution(bank, record_pledge(bank, 500), 500)
    number = get_latest_income_number(bank)
    if used == "contract":
        bank.contracted()
    elif used:
        bank.terminating()
        ProjectPages(bank).press("officer", "/terminate")
    insert_confirmed_reversal(bank, number, number)
    if used:
        assert_sql_rejected("posting_struck", INSERT_REVERSAL_POSTING, number=number)
    else:
        sql(INSERT_REVERSAL_POSTING, number=number)


def prepare_repaid_advance(bank: Bank) -> int:
    """A replaced firm's advance, of which a pharmacy has a share, is recorded as back: its first posting."""
    bank.born().registered()
    record_contribution(bank, record_pledge(bank, 2_000), 2_000)
    bank.procuring().quoted(contractor1=16_000).awarded().contracted().executing()
    bank.paid("advance", 4_000).replaced().with_account().terminating()
    ProjectPages(bank).press("officer", "/terminate")
    bank.sent_by_hand()
    ProjectPages(bank).press("finance", "/reclaim")
    test_refunds.enter_refund_account(bank)
    test_refunds.confirm_refund_account(bank)
    return get_latest_income_number(bank)


def order_refund(bank: Bank, which: int) -> None:
    """One of the refunds: the first is of the signing, the last of the repayment."""
    with begin_write() as now:
        refunds = [line.code for line in bank_queries.to_order(bank.place.path) if "-R" in line.code]
        order_actions.make_order(bank.as_("finance"), bank.place, [refunds[which]], now)


@pytest.mark.each_database
def test_contributor_share_cannot_be_reversed_while_ordered(bank: Bank) -> None:
    first = prepare_repaid_advance(bank)
    order_refund(bank, -1)
    insert_confirmed_reversal(bank, first, first + 1)
    assert_sql_rejected("posting_struck", INSERT_REVERSAL_POSTING, number=first + 1)
    with begin_write() as now:
        payment_order = db.session.query(PaymentOrder).one()
        order_actions.call_off(bank.as_("finance"), bank.place, payment_order, "列错了", now)
    sql(INSERT_REVERSAL_POSTING, number=first + 1)


@pytest.mark.each_database
def test_reversed_contributor_share_cannot_be_ordered(bank: Bank) -> None:
    prepare_repaid_advance(bank)
    order_refund(bank, 0)
    reverse_latest_income(bank)
    ordered = (
        "INSERT INTO ordered_payment (order_id, refund_id, account_id, amount) "
        "SELECT o.order_id, m.id, o.account_id, m.amount FROM ordered_payment o, pledge_move m "
        "WHERE m.id = (SELECT MAX(id) FROM pledge_move WHERE act = 'reclaim')"
    )
    assert_sql_rejected("ordered_refund_owed", ordered)
    ProjectPages(bank).press("finance", "/reclaim")
    sql(ordered)


@pytest.mark.each_database
def test_advance_is_owed_again_only_after_repayment_reversal_is_posted(
    bank: Bank,
) -> None:
    again = "UPDATE advance_owed SET returned_at = NULL, recorded_by = NULL"
    prepare_repaid_advance(bank)
    assert_sql_rejected("advance_owed_fixed", again)
    reverse_latest_income(bank)
    bank.pass_days(1)
    ProjectPages(bank).press("finance", "/reclaim")
    assert_sql_rejected("advance_owed_fixed", again)
    submit_reversal_step(bank, "finance", "new")
    decided = "UPDATE strike SET confirmed = TRUE, decided_by = :who, decided_at = proposed_at"
    sql(f"{decided} WHERE decided_at IS NULL", who=bank.as_("officer").id)
    assert_sql_rejected("advance_owed_fixed", again)
    sql(INSERT_REVERSAL_POSTING, number=get_latest_income_number(bank))
    assert_sql_rejected("advance_owed_fixed", "UPDATE advance_owed SET returned_at = since")
    sql(again)

"""Triggers protect payee accounts, payment orders and statements from direct SQL."""

from __future__ import annotations

import pytest

from builders.bank import Bank, Entry, csv_of, name
from micro_projects.kernel.money import Money
from support.plain_sql import assert_sql_rejected, sql

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


def test_payee_account_cannot_be_changed_by_sql(bank: Bank) -> None:
    bank.to_execution().confirmed()
    assert_sql_rejected("payee_account_fixed", "UPDATE payee_account SET sealed = :other", other=b"x")
    assert_sql_rejected("payee_account_fixed", "UPDATE payee_account SET checked_by = 1")
    assert_sql_rejected("payee_account_no_delete", "DELETE FROM payee_account")
    bank.entered(number="755900000000099999")
    assert_sql_rejected(
        "confirmed|UNIQUE|uq_firm", "UPDATE payee_account SET state = 'confirmed' WHERE state = 'entered'"
    )
    assert_sql_rejected(
        "called_back", "UPDATE payee_account SET checked_by = person_id WHERE state = 'entered'"
    )


ORDERED = (
    "INSERT INTO ordered_payment (order_id, payment_id, account_id, amount) "
    "SELECT o.id, r.id, a.id, :amount FROM payment_order o, payment_request r, payee_account a "
    "WHERE a.contractor_id = (SELECT MIN(id) FROM contractor) AND a.state = :state AND r.number = :number"
)


def test_ordered_payment_is_unique_and_immutable(bank: Bank) -> None:
    bank.paid_advance().ordered(1)
    assert_sql_rejected("uq_ordered|UNIQUE", ORDERED, amount=400_000, state="confirmed", number=1)
    assert_sql_rejected(
        "ordered_payment_fixed", "UPDATE ordered_payment SET dropped_at = '2026-04-20 01:00:00'"
    )
    assert_sql_rejected("ordered_payment_no_delete", "DELETE FROM ordered_payment")
    assert_sql_rejected("reason", "UPDATE payment_order SET state = 'called_off'")


def test_ordered_payment_requires_owed_amount_and_confirmed_account(bank: Bank) -> None:
    bank.paid_advance().verified(1).paid("milestone", 3_000, 1)
    bank.ordered(1)
    assert_sql_rejected("ordered_payment_owed", ORDERED, amount=300_000, state="confirmed", number=2)
    bank.entered(number="755900000000099999")
    assert_sql_rejected("ordered_payment_owed", ORDERED, amount=291_000, state="entered", number=2)


def test_bank_lines_are_immutable(bank: Bank) -> None:
    bank.with_account()
    bank.imported(csv_of([Entry(bank.today(), Money(-5), "甲")], Money.yuan(9)))
    assert_sql_rejected("bank_line_no_update", "UPDATE bank_line SET amount = -6")
    assert_sql_rejected("bank_line_no_delete", "DELETE FROM bank_line")
    assert_sql_rejected("bank_statement_adds_up", "UPDATE bank_statement SET closing = closing + 1")
    more = (
        "INSERT INTO bank_line (statement_id, account_id, number, mark, booked_on, amount, sealed, codes) "
        "SELECT statement_id, account_id, 9, :mark, booked_on, -5, sealed, '' FROM bank_line"
    )
    assert_sql_rejected("bank_line_of_open_statement", more, mark=b"m")


MATCH = (
    "INSERT INTO bank_match (line_id, posting_id, ground, by_id, by_hand, reason, at, undone_reason) "
    "SELECT l.id, (SELECT MAX(p.id) FROM posting p WHERE p.act = :act), :ground, s.by_id, :by_hand, '', s.at, '' "
    "FROM bank_line l JOIN bank_statement s ON s.id = l.statement_id"
)


def test_bank_match_must_equal_line_amount_and_be_unique(bank: Bank) -> None:
    bank.paid_advance()
    bank.imported(csv_of([Entry(bank.today(), Money(-399_999), name(1))], Money.yuan(9_000)))
    assert_sql_rejected("bank_match_equal", MATCH, act="pay", ground="", by_hand=False)
    assert_sql_rejected("bank_match_equal", MATCH, act="contract", ground="", by_hand=False)
    assert_sql_rejected("what", MATCH, act="none", ground="", by_hand=False)
    assert_sql_rejected("reason", MATCH, act="none", ground="fee", by_hand=True)
    sql(MATCH, act="none", ground="fee", by_hand=False)
    assert_sql_rejected("bank_match_alone", MATCH, act="none", ground="fee", by_hand=False)
    assert_sql_rejected("bank_match_fixed", "UPDATE bank_match SET ground = 'interest'")


def test_receipt_requires_matched_bank_line(bank: Bank) -> None:
    bank.paid_advance()
    assert_sql_rejected(
        "payment_receipt_shown",
        "INSERT INTO payment_receipt (payment_id, by_id, at) SELECT id, requested_by, requested_at FROM payment_request",
    )

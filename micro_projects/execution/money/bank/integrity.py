"""Consistency checks for invariant 8: the totals of statements, matches and payment orders."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from sqlalchemy import case, func, or_, select
from sqlalchemy.orm import aliased

from micro_projects.db.types import to_money
from micro_projects.execution.money.bank.models import (
    BankLine,
    BankMatch,
    BankStatement,
    OrderedPayment,
    PaymentOrder,
)
from micro_projects.execution.money.bank.rules import OUTSIDE
from micro_projects.execution.money.bank.statements.ledger_queries import amount_at_bank
from micro_projects.execution.money.bank.statements.returned_payment_queries import PART_BACK
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.on_screen.sending.integrity import check_sending
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding

CHECK = "8 bank"


def statements() -> Iterator[Finding]:
    """Yield a finding for each statement that is incomplete or whose lines do not add up to its closing balance."""
    lines = func.coalesce(func.sum(BankLine.amount), 0)
    query = (
        select(BankStatement.id, BankStatement.whole, lines, _build_balance_change())
        .outerjoin(BankLine, BankLine.statement_id == BankStatement.id)
        .group_by(BankStatement.id)
    )
    for statement, is_complete, summed, difference in db.session.execute(query):
        if not is_complete or to_money(summed) != to_money(difference):
            yield Finding(
                CHECK,
                f"bank statement {statement}: its lines are incomplete or do not add up to its closing balance",
            )


def _build_balance_change() -> Any:
    """Return the SQL expression for a statement's balance change, excluding lines imported earlier."""
    return BankStatement.closing - BankStatement.opening - BankStatement.repeated


def matches() -> Iterator[Finding]:
    """Report lines that differ from the signed sum of their matched postings, returned ones included."""
    debit = aliased(LedgerAccount)
    return_match = aliased(BankMatch)
    returns = select(return_match.at).where(return_match.sent_back, return_match.undone_at.is_(None))
    signed = case((debit.kind.in_(OUTSIDE), -Posting.amount), else_=amount_at_bank())
    query = (
        select(BankLine.id, BankLine.amount, func.sum(signed))
        .join(BankMatch, BankMatch.line_id == BankLine.id)
        .join(Posting, Posting.id == BankMatch.posting_id)
        .join(debit, debit.id == Posting.debit_id)
        .where(BankMatch.undone_at.is_(None) | (PART_BACK & BankMatch.undone_at.in_(returns)))
        .group_by(BankLine.id, BankLine.amount)
    )
    for line, amount, summed in db.session.execute(query):
        if to_money(amount) != to_money(summed):
            yield Finding(CHECK, f"bank line {line}: its amount differs from the matched postings")


def orders() -> Iterator[Finding]:
    is_counted = or_(OrderedPayment.dropped_at.is_(None), OrderedPayment.unpaid != "")
    query = (
        select(PaymentOrder.id, PaymentOrder.total, func.coalesce(func.sum(OrderedPayment.amount), 0))
        .outerjoin(OrderedPayment, OrderedPayment.order_id == PaymentOrder.id)
        .where(or_(PaymentOrder.state == "called_off", is_counted))
        .group_by(PaymentOrder.id, PaymentOrder.total)
    )
    for order, total, summed in db.session.execute(query):
        if to_money(total) != to_money(summed):
            yield Finding(CHECK, f"payment order {order}: its payments do not add up to its total")


CHECKS = (statements, matches, orders, check_sending)

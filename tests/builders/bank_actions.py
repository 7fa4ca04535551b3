"""Attempts at every bank action in the current state; see `money_actions`."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from builders.bank import NUMBERS, OWN, Entry, csv_of
from builders.money_actions import WHY, Attempt, payment, pick
from builders.projects import Works, credit
from micro_projects.execution.money.bank import queries, refusals
from micro_projects.execution.money.bank.accounts import actions as account_actions
from micro_projects.execution.money.bank.accounts.encryption import AccountDetails
from micro_projects.execution.money.bank.comparison.actions import record_comparison
from micro_projects.execution.money.bank.models import PayingAccount
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.orders import receipt_actions
from micro_projects.execution.money.bank.rules import payment_code
from micro_projects.execution.money.bank.statements import actions as statement_actions
from micro_projects.execution.money.bank.statements import (
    match_actions,
    review_actions,
    review_queries,
    upload_parsing,
)
from micro_projects.execution.money.bank.statements import queries as statement_queries
from micro_projects.execution.money.funds.pledges import queries as pledge_queries
from micro_projects.execution.project import parties
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require_found


def get_paying_account(w: Works) -> PayingAccount:
    """Return the community's paying account."""
    return require_found(queries.paying_account(w.founded.place().id), refusals.NO_PAYING_ACCOUNT)


def enter_payee_account(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Enter the bank account of the actor's company."""
    details = AccountDetails(NUMBERS[1], "建设银行深圳青禾支行")
    account_actions.enter_account(by, parties.get_represented_contractor(by).name, details, now)


def enter_refund(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Enter the account to which a contribution is refunded."""
    pledge = pick([row.pledge for row in pledge_queries.of_project(w.project.id)], n)
    details = AccountDetails(NUMBERS[1], "建设银行深圳青禾支行", holder=pledge.name)
    account_actions.enter_refund_account(by, w.project.subject, pledge, details, now)


def confirm_payee_account(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Confirm a contractor's account after calling them back."""
    contractor = queries.contractor_in_finance_area(credit(1), by)
    account = pick(list(queries.live_accounts(contractor=contractor.firm.id).values()), n)
    account_actions.confirm_account(by, contractor, account, NUMBERS[1], "0000-1", now)


def open_account(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Register the paying account; a large `n` changes banks."""
    number = OWN if n < 3 else str(int(OWN) + n)
    details = AccountDetails(number, "工商银行深圳莲花支行", "102584000002")
    account_actions.open_account(by, w.founded.place(), "莲花社区居委会", details, now)


def order(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Create a payment order."""
    code = payment_code(w.code, payment(w, n).number)
    order_actions.make_order(by, w.founded.place(), [code], now)


def on_order(do: Any, *more: str) -> Attempt:
    """Build an attempt at an action on a payment order."""

    def attempt(w: Works, by: Actor, now: datetime, n: int) -> None:
        place = w.founded.place()
        do(by, place, pick([payment_order for payment_order, _ in queries.orders(place.id)], n), *more, now)

    return attempt


def not_paid(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Record that the bank rejected a payment of the newest order."""
    place = w.founded.place()
    newest_order = pick([payment_order for payment_order, _ in queries.orders(place.id)], 0)
    order_actions.not_paid(
        by, place, newest_order, [pick(queries.in_order(newest_order.id), n).code], WHY, now
    )


def import_statement(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Import a statement that shows the newest payment."""
    line = Entry(w.today(), -payment(w, n).amount, text=payment_code(w.code, payment(w, n).number))
    data, account = csv_of([line], Money.yuan(90_000)), get_paying_account(w)
    ready = upload_parsing.prepare(account, data, upload_parsing.read(data, w.today(), None, None).statements)
    statement_actions.import_statement(by, w.founded.place(), account, ready, now)


def on_line(do: Any, *more: str, whose: bool = True) -> Attempt:
    """Build an attempt at an action on a line of the newest statement."""

    def attempt(w: Works, by: Actor, now: datetime, n: int) -> None:
        place, account = w.founded.place(), get_paying_account(w)
        statement = pick(statement_queries.statements(place.id), 0)
        line = pick(statement_queries.lines_of(statement.id), n).line
        do(by, place, *([account] if whose else []), line, *more, now)

    return attempt


def review(w: Works, by: Actor, now: datetime, n: int) -> None:
    """A second person confirms an explanation."""
    place = w.founded.place()
    review_actions.confirm_explanations(
        by, place, [pick(review_queries.list_pending(place.id), n).review.id], now
    )


ACTS: dict[str, tuple[Attempt, ...]] = {
    "bank.open_account": (open_account,),
    "bank.enter_account": (enter_payee_account,),
    "bank.enter_refund_account": (enter_refund,),
    "bank.check_account": (confirm_payee_account,),
    "bank.order": (order,),
    "bank.take_file": (on_order(order_actions.take_file, "csv"),),
    "bank.send_order": (on_order(order_actions.send_order),),
    "bank.import_statement": (import_statement,),
    "bank.match": (
        lambda w, by, now, n: match_actions.match_lines(by, w.founded.place(), get_paying_account(w), now),
    ),
    "bank.settle": (on_line(match_actions.settle, "fee", WHY),),
    "bank.review": (review,),
    "bank.confirm_receipt": (
        lambda w, by, now, n: receipt_actions.confirm_receipt(by, w.project, payment(w, n), now),
    ),
    "bank.compare": (lambda w, by, now, n: record_comparison(by, w.cycle, [], [], "0" * 64, now),),
    "bank.not_paid": (not_paid,),
    "bank.undo_match": (on_line(match_actions.undo_match, WHY, whose=False),),
    "bank.call_off_order": (on_order(order_actions.call_off, WHY),),
}
"""The attempts, by permission name."""
LOOKS = {"bank.look", "bank.voucher", "bank.read_lines"}

"""Queries that prevent re-ordering or reversing a payment that may already be paid or in transit."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import date, datetime

from sqlalchemy import and_, or_, select

from micro_projects.community.people import queries as people_queries
from micro_projects.community.places.models import Place
from micro_projects.execution.money.bank import queries, rules
from micro_projects.execution.money.bank.differences.queries import coverage
from micro_projects.execution.money.bank.models import (
    BankLine,
    BankMatch,
    OrderedPayment,
    PayingAccount,
    PaymentOrder,
    PaymentReceipt,
)
from micro_projects.execution.money.bank.orders import double_payment_rules
from micro_projects.execution.money.bank.orders.double_payment_rules import (
    Attempts,
    BlockedActions,
    BookedLine,
)
from micro_projects.execution.money.bank.statements import ledger_queries, returned_payment_queries
from micro_projects.execution.money.bank.statements import queries as statement_queries
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE

Codes = Mapping[int, str]
"""Payment or refund codes, by id."""


def not_to_reverse(path: str, payments: Codes) -> set[str]:
    """Return the codes of those `payments` (id -> code) that must not be reversed in the ledger: they were sent to
    the bank again after being reported unpaid, so the contractor may have or get the money.
    """
    return {
        code for code, blocks in _compute_blocked_actions(path, payments, {}).items() if blocks.not_to_reverse
    }


def not_to_order(place: Place, lines: Collection[queries.UnorderedPayment]) -> set[str]:
    """Return the codes of the payments and refunds in `lines` that must not be sent to the bank: an unreconciled
    statement line may show them paid, or receipt was confirmed.

    A statement can be ahead of the ledger, for example after a restore. A confirmed payment can be paid again only
    after a reversal, which needs two people.
    """
    if not lines:
        return set()
    sums = {line.code: -line.amount for line in lines}
    accounts = [account.id for account in queries.accounts(place.id)]
    rows = statement_queries.undecided_of(accounts, of=set(sums.values()))
    on_statement = {
        code for row in rows for code in row.line.codes.split() if sums.get(code) == row.line.amount
    }
    payments = {line.id: line.code for line in lines if not line.is_refund}
    refunds = {line.id: line.code for line in lines if line.is_refund}
    doubted = returned_payment_queries.in_doubt(accounts) if refunds else set()
    in_transit = {
        code
        for code, blocks in _compute_blocked_actions(place.path, payments, refunds).items()
        if blocks.not_to_order
    }
    received = {payments[key] for key in confirmed(list(payments))}
    return (
        on_statement | in_transit | received | {code for refund, code in refunds.items() if refund in doubted}
    )


def may_be_paid(path: str, code: str, payment: PaymentRequest) -> bool:
    """Return whether the payee confirmed the payment, or an unreconciled statement line may show it."""
    accounts = select(PayingAccount.id).where(
        PayingAccount.path.in_(people_queries.list_ancestor_paths(path))
    )
    rows = statement_queries.undecided_of(
        db.session.scalars(accounts).all(), of={payment.withheld - payment.amount}
    )
    blocks = _compute_blocked_actions(path, {payment.id: code}, {}).get(code)
    return (
        any(not row.line.codes or code in row.line.codes.split() for row in rows)
        or bool(blocks and blocks.not_to_order)
        or bool(confirmed([payment.id]))
    )


def confirmed(payments: Collection[int]) -> Sequence[int]:
    """Return those of the payment ids whose receipt the contractor has confirmed."""
    query = select(PaymentReceipt.payment_id).where(PaymentReceipt.payment_id.in_(payments))
    return db.session.scalars(query).all() if payments else []


def confirmed_in(lines: Collection[queries.OrderLine]) -> set[str]:
    codes = {line.ordered.payment_id: line.code for line in lines if line.ordered.payment_id}
    return {codes[key] for key in confirmed(list(codes))}


def may_have_come_back(path: str, back: BankLine) -> dict[str, returned_payment_queries.OutgoingLine]:
    """Return, by payment or order code, the outgoing bank lines that the incoming line `back` may be a return of.

    Excludes payments whose receipt was confirmed and that would then be paid again.
    """
    candidates = returned_payment_queries.find_return_candidates(path, back)
    received = statement_queries.payment_codes(
        confirmed([key for outgoing in candidates.values() for key in outgoing.payments])
    )
    codes = {key: rules.payment_code(*code_parts) for key, code_parts in received.items()}
    blocked_codes = {
        code for code, blocks in _compute_blocked_actions(path, codes, {}).items() if blocks.not_to_call_back
    }
    arrived = {key for key, code in codes.items() if code in blocked_codes}
    return {code: outgoing for code, outgoing in candidates.items() if arrived.isdisjoint(outgoing.payments)}


def _compute_blocked_actions(path: str, payments: Codes, refunds: Codes) -> dict[str, BlockedActions]:
    """Return by code whether statement lines block re-ordering, reversing or recording a return."""
    attempts = _load_attempts(payments, refunds) if payments or refunds else []
    covered = coverage(path, min(attempt.since for attempt in attempts)) if attempts else None
    lines = _load_related_lines(path, attempts) if covered else []
    until = (covered.gap_after or covered.until) if covered else date.min
    return {
        attempt.code: double_payment_rules.find_blocked_actions(attempt, lines, until) for attempt in attempts
    }


def _load_attempts(payments: Codes, refunds: Codes) -> list[Attempts]:
    """Load the order history of those payments and refunds whose first order was reported unpaid."""
    query = (
        select(OrderedPayment, PaymentOrder, Place.code, PaymentRequest.project_id, PaymentReceipt.at)
        .join(PaymentOrder, PaymentOrder.id == OrderedPayment.order_id)
        .join(Place, Place.id == PaymentOrder.place_id)
        .outerjoin(PaymentRequest, PaymentRequest.id == OrderedPayment.payment_id)
        .outerjoin(PaymentReceipt, PaymentReceipt.payment_id == OrderedPayment.payment_id)
        .where(or_(OrderedPayment.payment_id.in_(payments), OrderedPayment.refund_id.in_(refunds)))
        .where(PaymentOrder.state != "called_off")
        .order_by(OrderedPayment.id)
    )
    orders_by_code: dict[str, list[tuple[OrderedPayment, PaymentOrder, str]]] = {}
    projects: dict[str, int] = {}
    received_codes: set[str] = set()
    for ordered, order, place, project_id, received_at in db.session.execute(query):
        code = payments[ordered.payment_id] if ordered.payment_id else refunds[ordered.refund_id or 0]
        orders_by_code.setdefault(code, []).append((ordered, order, rules.order_code(place, order.number)))
        if project_id and ordered.dropped_at:
            projects[code] = project_id
        if received_at is not None:
            received_codes.add(code)
    contractor_names = ledger_queries.load_contractor_indexes(set(projects.values()))
    attempts = []
    for code, rows in orders_by_code.items():
        (first, oldest, _) = rows[0]
        (last, newest, _) = rows[-1]
        if first.dropped_at is None:
            continue
        handed_on = newest.state_since.astimezone(ZONE).date() if newest.state == "sent" else None
        due_on = None if last.dropped_at else double_payment_rules.due_on(handed_on)
        since = oldest.made_at.astimezone(ZONE).date()
        totals = {name: attempt_order.total for _, attempt_order, name in rows}
        names = contractor_names.get(projects.get(code, 0), frozenset())
        attempts.append(
            Attempts(
                code, first.payment_id, first.amount, since, totals, due_on, names, code in received_codes
            )
        )
    return attempts


def _load_related_lines(path: str, attempts: Sequence[Attempts]) -> list[BookedLine]:
    """Load the bank lines that could relate to these payment attempts, with their reconciliation results."""
    sums = {amount for attempt in attempts for amount in (attempt.amount, *attempt.orders.values())}
    accounts = select(PayingAccount.id).where(
        PayingAccount.path.in_(people_queries.list_ancestor_paths(path))
    )
    query = (
        select(BankLine, BankMatch, Posting.voucher_id)
        .outerjoin(BankMatch, BankMatch.line_id == BankLine.id)
        .outerjoin(Posting, and_(Posting.id == BankMatch.posting_id, Posting.act.in_(queries.PAID_OUT)))
        .where(
            BankLine.account_id.in_(accounts),
            BankLine.booked_on >= min(attempt.since for attempt in attempts),
            or_(
                BankLine.amount.in_([*sums, *(-amount for amount in sums)]),
                BankLine.codes != "",
                Posting.id.is_not(None),
            ),
        )
    )
    return _to_booked_lines(db.session.execute(query).all())


def _to_booked_lines(rows: Sequence[tuple[BankLine, BankMatch | None, int | None]]) -> list[BookedLine]:
    """Convert (bank line, reconciliation match, payment id) rows to `BookedLine` records: each line, whether it is
    reconciled and which payments it covers.

    Lines explained as unrelated money are dropped. Lines offset against each other count only for the payments
    whose match that undid.
    """
    active_matches: dict[BankLine, BankMatch] = {}
    paid: dict[BankLine, set[int]] = {}
    undone: dict[datetime, set[int]] = {}
    for line, match, payment in rows:
        paid.setdefault(line, set())
        if match is None:
            continue
        if match.undone_at is None:
            active_matches[line] = match
        elif payment:
            undone.setdefault(match.undone_at, set()).add(payment)
        if payment and (match.undone_at is None or match.sent_back):
            paid[line].add(payment)
    booked_lines = []
    for line, payment_ids in paid.items():
        match = active_matches.get(line)
        comparable = statement_queries.to_matchable(line)
        if match is None or match.said == "bank_error":
            booked_lines.append(BookedLine(comparable, match is not None, None))
        elif match.sent_back:
            booked_lines.append(
                BookedLine(comparable, True, frozenset(payment_ids | undone.get(match.at, set())))
            )
        elif not match.ground:
            booked_lines.append(BookedLine(comparable, True, frozenset(payment_ids)))
    return booked_lines

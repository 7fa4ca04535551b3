"""Queries about payments and refunds that the bank may have returned."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date
from typing import NamedTuple

from sqlalchemy import (
    BigInteger,
    ColumnElement,
    Executable,
    Select,
    and_,
    exists,
    or_,
    select,
    type_coerce,
)
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import starts_with
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.money.bank import rules
from micro_projects.execution.money.bank.models import (
    BankLine,
    BankMatch,
    BankStatement,
    OrderedPayment,
    PaymentOrder,
)
from micro_projects.execution.money.bank.queries import PAID_OUT
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import AdvanceOwed, PaymentRequest
from micro_projects.execution.on_screen.payments.queries import unearned_fen
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.formatting import ZONE

PART_BACK = and_(BankMatch.sent_back, BankMatch.posting_id.is_not(None))
"""The SQL condition that a `BankMatch` is for an item paid within an order's lump sum and returned on its own."""


class ReleasedPayment(NamedTuple):
    """A payment released in the ledger, which the bank could return."""

    id: int
    project: str
    number: int
    amount: Money
    project_id: int

    @property
    def code(self) -> str:
        """The end-to-end reference sent to the bank."""
        return rules.payment_code(self.project, self.number)


def sent_out(path: str, amounts: Collection[Money]) -> Sequence[ReleasedPayment]:
    """Return released payments of these amounts, except reversed ones and advances to repay in full."""
    return (
        [
            ReleasedPayment(*row)
            for row in db.session.execute(*_select_returnable_payments(path, list(amounts)))
        ]
        if amounts
        else []
    )


@built_once
def _select_returnable_payments(path: str, amounts: Sequence[Money]) -> Executable:
    debit = get_alias(LedgerAccount, "debit")
    reversal = get_alias(Posting, "back")
    is_reclaimed = or_(
        exists().where(
            AdvanceOwed.contract_id == PaymentRequest.contract_id,
            Contract.id == AdvanceOwed.contract_id,
            unearned_fen() >= type_coerce(PaymentRequest.amount, BigInteger),
            AdvanceOwed.since >= PaymentRequest.requested_at,
        ),
        exists().where(
            Termination.project_id == PaymentRequest.project_id, Termination.reclaim >= PaymentRequest.amount
        )
        & exists().where(Contract.id == PaymentRequest.contract_id, Contract.ended_at.is_(None)),
    )
    return (
        select(
            PaymentRequest.id,
            SubjectRow.code,
            PaymentRequest.number,
            Posting.amount,
            PaymentRequest.project_id,
        )
        .join(Posting, and_(Posting.voucher_id == PaymentRequest.id, Posting.act.in_(PAID_OUT)))
        .join(debit, and_(debit.id == Posting.debit_id, debit.kind == "paid"))
        .join(SubjectRow, SubjectRow.id == PaymentRequest.project_id)
        .where(
            starts_with(SubjectRow.path, path),
            Posting.amount.in_(amounts),
            ~exists().where(reversal.act == "reverse", reversal.voucher_id == PaymentRequest.id),
            ~and_(PaymentRequest.kind == "advance", is_reclaimed),
        )
    )


class PaidRefund(NamedTuple):
    """A refund that the bank paid to a contributor, with its statement line."""

    match: BankMatch
    line: BankLine
    ordered: OrderedPayment | None
    pledge: Pledge
    project: str
    title: str
    posting: int

    @property
    def code(self) -> str:
        """The end-to-end reference sent to the bank."""
        return rules.refund_code(self.project, self.posting)


def refunds_out(path: str, amount: Money) -> Sequence[PaidRefund]:
    """Return up to ten refunds of this amount that are matched to a bank line, in and below an area, newest first."""
    return [PaidRefund(*row) for row in db.session.execute(*_select_paid_refunds(path, amount))]


@built_once
def _select_paid_refunds(path: str, amount: Money) -> Executable:
    debit = aliased(LedgerAccount)
    ordered = and_(OrderedPayment.refund_id == PledgeMove.id, OrderedPayment.dropped_at.is_(None))
    refund_ids = select(PledgeMove.id).where(PledgeMove.act != "contribute", PledgeMove.amount == amount)
    return (
        select(BankMatch, BankLine, OrderedPayment, Pledge, SubjectRow.code, Project.title, Posting.number)
        .join(BankLine, BankLine.id == BankMatch.line_id)
        .join(Posting, Posting.id == BankMatch.posting_id)
        .join(debit, and_(debit.id == Posting.debit_id, debit.kind == "contributed"))
        .join(PledgeMove, and_(PledgeMove.id == Posting.voucher_id, PledgeMove.act == Posting.act))
        .join(Pledge, Pledge.id == PledgeMove.pledge_id)
        .join(Project, Project.id == Pledge.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .outerjoin(OrderedPayment, ordered)
        .where(
            starts_with(SubjectRow.path, path),
            BankMatch.undone_at.is_(None),
            PledgeMove.id.in_(refund_ids.correlate(None)),  # filter before scanning all matches
        )
        .order_by(BankLine.booked_on.desc(), BankMatch.id.desc())
        .limit(10)
    )


def refunds_waiting(matches: Sequence[BankMatch]) -> Sequence[tuple[Pledge, str, str, Money]]:
    """Return (pledge, project code, title, amount) for the refunds that are in no active order."""
    debit = get_alias(LedgerAccount, "debit")
    ordered = exists().where(OrderedPayment.refund_id == PledgeMove.id, OrderedPayment.dropped_at.is_(None))
    query = (
        select(Pledge, SubjectRow.code, Project.title, Posting.amount)
        .select_from(Posting)
        .join(debit, and_(debit.id == Posting.debit_id, debit.kind == "contributed"))
        .join(PledgeMove, and_(PledgeMove.id == Posting.voucher_id, PledgeMove.act == Posting.act))
        .join(Pledge, Pledge.id == PledgeMove.pledge_id)
        .join(Project, Project.id == Pledge.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(Posting.id.in_([match.posting_id for match in matches]), ~ordered)
        .order_by(Posting.id)
    )
    return [(row[0], row[1], row[2], row[3]) for row in db.session.execute(query)]


def went_out_with(back: BankLine) -> tuple[BankMatch, BankLine] | None:
    """Return the (match, outgoing line) of the payment that `back` returns, if reported unpaid."""
    return _find_outgoing_lines([back.returned_id], back).get(back.returned_id) if back.returned_id else None


class OutgoingLine(NamedTuple):
    """An outgoing bank line, with the matches and payment ids that an incoming line may be returning."""

    line: BankLine
    matches: list[BankMatch]
    payments: list[int]


def find_return_candidates(path: str, back: BankLine) -> dict[str, OutgoingLine]:
    """Return, by code, the payments and orders reported unpaid that `back` could be returning."""
    if back.returned_id is not None or back.amount < ZERO:
        return {}
    named_codes = {code for code in back.codes.split() if not rules.is_order_code(code)}
    codes = {
        payment.id: payment.code
        for payment in sent_out(path, [back.amount])
        if not named_codes or payment.code in named_codes
    }
    outgoing = _find_outgoing_lines(list(codes), back) if codes else {}
    single_payments = {
        codes[key]: OutgoingLine(line, [match], [key]) for key, (match, line) in outgoing.items()
    }
    return single_payments | _find_returned_orders(path, back)


def _find_returned_orders(path: str, return_line: BankLine) -> dict[str, OutgoingLine]:
    """Return, by code, the lump-sum orders whose payments reported unpaid add up to `return_line`."""
    parts: dict[tuple[str, BankLine], list[tuple[OrderedPayment, BankMatch]]] = {}
    statement = _select_unpaid_but_matched(
        path, return_line.amount, -return_line.amount, return_line.booked_on
    )
    for place, number, ordered, match, line in db.session.execute(*statement):
        parts.setdefault((rules.order_code(place, number), line), []).append((ordered, match))
    return {
        code: OutgoingLine(
            line,
            [item_match for _, item_match in pairs],
            [item.payment_id for item, _ in pairs if item.payment_id],
        )
        for (code, line), pairs in parts.items()
        if len(pairs) > 1
        and Money.sum(item.amount for item, _ in pairs) == return_line.amount
        and all(code in bank_line.codes.split() for bank_line in (line, return_line) if bank_line.codes)
    }


@built_once
def _select_unpaid_but_matched(path: str, came: Money, went: Money, on: date) -> Executable:
    """Build the query for payments and refunds reported unpaid yet matched to an outgoing bank line, which an
    incoming amount `came` may be returning.

    `went` is that amount negated and `on` the latest booking date. Rows are (area code, order number, ordered
    payment, match, line).
    """
    # A voucher's id is unique, and indexed, only together with its act.
    books_payment = and_(Posting.act.in_(PAID_OUT), Posting.voucher_id == OrderedPayment.payment_id)
    books_refund = and_(Posting.act == PledgeMove.act, Posting.voucher_id == PledgeMove.id)
    return (
        select(Place.code, PaymentOrder.number, OrderedPayment, BankMatch, BankLine)
        .select_from(Place)
        .join(PaymentOrder, PaymentOrder.place_id == Place.id)
        .join(OrderedPayment, OrderedPayment.order_id == PaymentOrder.id)
        .outerjoin(PledgeMove, PledgeMove.id == OrderedPayment.refund_id)
        .join(Posting, or_(books_payment, books_refund))
        .join(BankMatch, and_(BankMatch.posting_id == Posting.id, BankMatch.undone_at.is_(None)))
        .join(BankLine, BankLine.id == BankMatch.line_id)
        .where(Place.path == path, PaymentOrder.state.in_(("sent", "turned_down")))
        .where(PaymentOrder.total >= came, OrderedPayment.dropped_at.is_not(None))
        .where(BankLine.amount <= went, BankLine.booked_on <= on)
        .order_by(PaymentOrder.number)
    )


def is_manual_return() -> ColumnElement[bool]:
    """Return the SQL condition that an incoming `BankLine` has no reference and is a return only because finance
    said so.

    It still holds once the line is matched to a reversal, which that decision may have enabled.
    """
    return_match = get_alias(BankMatch, "called back")
    active_match = get_alias(BankMatch, "instead")
    posting = get_alias(Posting, "instead of called back")
    reverses = (
        select(active_match.id)
        .join(posting, posting.id == active_match.posting_id)
        .where(posting.act == "reverse")
    )
    reverses = reverses.where(active_match.line_id == return_match.line_id, active_match.undone_at.is_(None))
    is_active = or_(and_(return_match.sent_back, return_match.undone_at.is_(None)), reverses.exists())
    is_back = exists().where(
        return_match.line_id == BankLine.id, return_match.ground == "bank_error", is_active
    )
    unmarked = and_(BankLine.amount > ZERO, BankLine.returned_id.is_(None), BankLine.codes == "")
    return and_(unmarked, is_back)


def _find_outgoing_lines(
    payments: Sequence[int], return_line: BankLine
) -> dict[int, tuple[BankMatch, BankLine]]:
    """Return (match, outgoing line) by id for payments reported unpaid but booked by `return_line`."""
    unpaid = exists().where(OrderedPayment.payment_id == PaymentRequest.id, OrderedPayment.unpaid != "")
    query = (
        select(PaymentRequest.id, BankMatch, BankLine)
        .select_from(BankMatch)
        .join(BankLine, BankLine.id == BankMatch.line_id)
        .join(Posting, Posting.id == BankMatch.posting_id)
        .join(PaymentRequest, PaymentRequest.id == Posting.voucher_id)
        .where(PaymentRequest.id.in_(payments), PaymentRequest.state == "released", unpaid)
        .where(
            Posting.act.in_(PAID_OUT),
            BankMatch.undone_at.is_(None),
            BankLine.booked_on <= return_line.booked_on,
        )
        .order_by(PaymentRequest.id)
    )
    return {key: (match, line) for key, match, line in db.session.execute(query)}


def was_paid_by_order(order: PaymentOrder, one: PaidRefund) -> bool:
    """Return whether a refund's bank line was produced by `order` rather than by an earlier attempt.

    It was not if the line predates the order, and may not have been if an earlier order was reported unpaid since.
    """
    assert one.ordered is not None
    known_at = db.session.get_one(BankStatement, one.line.statement_id).at
    if known_at < order.made_at or one.line.booked_on < order.made_at.astimezone(ZONE).date():
        return False
    earlier = select(OrderedPayment.id).where(
        OrderedPayment.order_id.in_(select(PaymentOrder.id).where(PaymentOrder.place_id == order.place_id)),
        OrderedPayment.refund_id == one.ordered.refund_id,
        OrderedPayment.dropped_at >= midnight(one.line.booked_on, ZONE),
        exists().where(
            AuditEntry.subject_id == OrderedPayment.order_id,
            AuditEntry.act == "bank.not_paid",
            AuditEntry.at == OrderedPayment.dropped_at,
        ),
    )
    return db.session.scalar(earlier.limit(1)) is None


def in_doubt(accounts: Collection[int]) -> set[int | None]:
    """Return the ids of refunds whose return was undone and whose outgoing line is unreconciled."""
    return set(db.session.scalars(*_select_doubtful_refunds(list(accounts))))


@built_once
def _select_doubtful_refunds(accounts: Sequence[int]) -> Select[int | None]:
    return_match = aliased(BankMatch)
    active_match = aliased(BankMatch)
    lines = select(BankLine.id).where(
        BankLine.account_id.in_(accounts),
        ~exists().where(active_match.line_id == BankLine.id, active_match.undone_at.is_(None)),
    )
    return (
        select(Posting.voucher_id)
        .select_from(BankMatch)
        .join(Posting, Posting.id == BankMatch.posting_id)
        .join(return_match, and_(return_match.line_id == BankMatch.line_id, return_match.sent_back))
        .where(
            BankMatch.line_id.in_(lines),
            or_(return_match.id == BankMatch.id, return_match.at == BankMatch.undone_at),
        )
        .where(Posting.act.not_in(PAID_OUT))
    )


def matches_saved_together(match: BankMatch) -> Sequence[BankMatch]:
    """Return the active records saved with `match` to offset an outgoing line against its return."""
    query = select(BankMatch).where(
        BankMatch.sent_back, BankMatch.at == match.at, BankMatch.undone_at.is_(None)
    )
    return db.session.scalars(query).all()


def undone_together(said: Sequence[BankMatch]) -> Sequence[BankMatch]:
    """Return the matches that must be undone with these.

    A line that paid a whole order as one sum is undone together with all its returns.
    """
    first = said[0]
    is_active = BankMatch.undone_at.is_(None)
    line: int | None = first.line_id
    if first.sent_back:
        line = db.session.scalar(select(BankMatch.line_id).where(PART_BACK, BankMatch.undone_at == first.at))
        if line is None:
            return matches_saved_together(first)
    return_times = db.session.scalars(
        select(BankMatch.undone_at).where(BankMatch.line_id == line, PART_BACK)
    ).all()
    if not return_times:
        return said
    is_return = and_(BankMatch.sent_back, BankMatch.at.in_(return_times))
    return db.session.scalars(
        select(BankMatch).where(is_active, or_(BankMatch.line_id == line, is_return))
    ).all()


def paid_by(matches: Sequence[BankMatch]) -> Sequence[int]:
    """Return the ids of the payments that these matches show as paid, reversed or returned."""
    query = select(PaymentRequest.id).join(Posting, Posting.voucher_id == PaymentRequest.id)
    return_times = {match.line_id: match.at for match in matches if match.sent_back}
    before = select(BankMatch.posting_id).where(
        BankMatch.line_id.in_([match.line_id for match in matches]),
        BankMatch.undone_at.in_(list(return_times.values())),
    )
    posting_ids = [
        *(match.posting_id for match in matches),
        *(db.session.scalars(before) if return_times else ()),
    ]
    postings = Posting.id.in_([posting_id for posting_id in posting_ids if posting_id])
    lines = BankLine.id.in_(return_times)
    returned = (
        select(PaymentRequest.id).join(BankLine, BankLine.returned_id == PaymentRequest.id).where(lines)
    )
    return db.session.scalars(
        query.where(postings, Posting.act.in_((*PAID_OUT, "reverse"))).union(returned)
    ).all()

"""Queries for bank accounts and payment orders."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, exists, false, func, null, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import PersonKey
from micro_projects.community.places.models import Place
from micro_projects.community.places.queries import subjects_below
from micro_projects.db.expressions import in_or_below, inline_literal, starts_with
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank.accounts.queries import select_engaged_contractors, usable
from micro_projects.execution.money.bank.models import (
    BankMatch,
    BankStatement,
    OrderedPayment,
    PayeeAccount,
    PayingAccount,
    PaymentOrder,
)
from micro_projects.execution.money.bank.refusals import NO_SUCH
from micro_projects.execution.money.bank.rules import payment_code, refund_code
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.income_reversals.filter_queries import is_not_reversed
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.on_screen.payments.models import PAYEE_CODE, PaymentRequest
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.execution.on_screen.sending import refund_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require_found

PAID_OUT = ("pay", "release_retention")
"""The ledger posting types that pay a contractor."""
LIVE = ("entered", "confirmed")
SHOWN = exists().where(BankMatch.posting_id == Posting.id, BankMatch.undone_at.is_(None))
"""The SQL condition that a `Posting` is matched to a bank line."""

# Payee accounts


def live_accounts(*, contractor: int | None = None, pledge: int | None = None) -> dict[str, PayeeAccount]:
    """Return the confirmed and pending accounts of a contractor or pledge, keyed by state."""
    owner_filter = PayeeAccount.pledge_id == pledge if pledge else PayeeAccount.contractor_id == contractor
    query = select(PayeeAccount).where(owner_filter, PayeeAccount.state.in_(LIVE))
    return {account.state: account for account in db.session.scalars(query)}


def last_called(contractor_id: int) -> str:
    """Return the phone number last used to verify the contractor's account, or an empty string."""
    query = (
        select(PayeeAccount.called)
        .where(PayeeAccount.contractor_id == contractor_id, PayeeAccount.called != "")
        .order_by(PayeeAccount.id.desc())
        .limit(1)
    )
    return db.session.scalar(query) or ""


def is_used_elsewhere(account: PayeeAccount) -> bool:
    other = get_alias(PayeeAccount, "other")
    query = select(other.id).where(
        other.number_index == account.number_index,
        other.state == inline_literal("confirmed"),
        other.contractor_id != account.contractor_id,
    )
    return db.session.scalar(query.limit(1)) is not None


class ContractorInArea(NamedTuple):
    """A contractor and one of the actor's finance areas in which it works."""

    firm: Contractor
    place_id: int
    path: str


def contractor_in_finance_area(credit_code: str, by: Actor) -> ContractorInArea:
    """Return the contractor and an area where it works and `by` does finance."""
    engagements = select_engaged_contractors(in_places(by))
    query = (
        select(Contractor, engagements.c.place_id, engagements.c.path)
        .join(engagements, engagements.c.contractor_id == Contractor.id)
        .where(Contractor.credit_code == credit_code)
        .limit(1)
    )
    return ContractorInArea(*require_found(db.session.execute(query).first(), NO_SUCH))


def in_places(by: Actor) -> ColumnElement[bool]:
    """Return the SQL condition that a subject is in one of the actor's finance areas."""
    return in_or_below(SubjectRow.path, by.paths("finance"))


# Paying accounts


def paying_account(place_id: int) -> PayingAccount | None:
    query = select(PayingAccount).where(PayingAccount.place_id == place_id, PayingAccount.closed_at.is_(None))
    return db.session.scalar(query)


def accounts(place_id: int) -> Sequence[PayingAccount]:
    query = select(PayingAccount).where(PayingAccount.place_id == place_id)
    return db.session.scalars(query.order_by(PayingAccount.id.desc())).all()


def is_closed(account_id: int) -> bool:
    """Return whether the paying account has been replaced."""
    return db.session.get_one(PayingAccount, account_id).closed_at is not None


def account_over(path: str) -> tuple[PayingAccount, str, str] | None:
    """Return (open account, area code, area name) for the nearest paying account at or above `path`, or None."""
    query = (
        select(PayingAccount, Place.code, Place.name)
        .join(Place, Place.id == PayingAccount.place_id)
        .where(
            PayingAccount.path.in_(people_queries.list_ancestor_paths(path)),
            PayingAccount.closed_at.is_(None),
        )
        .order_by(func.length(PayingAccount.path).desc())
        .limit(1)
    )
    row = db.session.execute(query).first()
    return (row[0], row[1], row[2]) if row else None


def overlapping(place: Place) -> str | None:
    """Return the name of an ancestor or descendant area of `place` that has an open paying bank account, or None."""
    overlaps = or_(
        PayingAccount.path.in_(people_queries.list_ancestor_paths(place.path)),
        PayingAccount.path.startswith(place.path, autoescape=True),
    )
    query = (
        select(Place.name)
        .join(PayingAccount, PayingAccount.place_id == Place.id)
        .where(overlaps, PayingAccount.closed_at.is_(None), PayingAccount.place_id != place.id)
    )
    return db.session.scalar(query.limit(1))


# Payment orders


class UnorderedPayment(NamedTuple):
    """A released payment or a refund that is not in an order yet."""

    id: int
    """The id of the payment request or, for a refund, of the pledge movement."""
    project: str
    title: str
    number: int
    """The payment's number within its project, or the refund's posting number."""
    payee: str
    payee_code: str | int
    """The contractor's credit code, or the pledge number."""
    amount: Money
    due_at: datetime | None
    """None if there is no deadline."""
    account_id: int | None
    """The payee's confirmed account, or None."""
    tail: str | None
    changing: bool
    """Whether a change of account awaits verification."""
    is_frozen: bool
    """Whether a court or an audit has frozen the project's money."""
    is_refund: bool = False
    is_held: bool = False
    """Whether the contractor has left, or the payment is being withdrawn."""

    @property
    def code(self) -> str:
        """The reference code that identifies this payment or refund in bank files and statements."""
        return (refund_code if self.is_refund else payment_code)(self.project, self.number)

    @property
    def is_ready(self) -> bool:
        """Whether the payee has a confirmed account and the money is neither frozen nor on hold."""
        return self.account_id is not None and not self.is_frozen and not self.is_held


def left_to_order(*only: ColumnElement[bool]) -> Select[*tuple[Any, ...]]:
    """Build the query for released contractor payments that are not reversed, on a bank statement or in an active
    payment order; `only` adds filters.

    Its rows fill `UnorderedPayment`: the payment with its project, payee, amount, due date and bank account.
    """
    account = aliased(PayeeAccount)
    pending_account = aliased(PayeeAccount)
    reversal = aliased(Posting)
    debit = aliased(LedgerAccount)
    released = PaymentRequest.state == "released"
    ordered = (OrderedPayment.payment_id == PaymentRequest.id) & OrderedPayment.dropped_at.is_(None)
    # filter before joining the ledger
    unordered_ids = select(PaymentRequest.id).where(*only, ~exists().where(ordered))
    reversed_ = exists().where(reversal.act == "reverse", reversal.voucher_id == PaymentRequest.id)
    changes = exists().where(
        pending_account.contractor_id == Contractor.id, pending_account.state == inline_literal("entered")
    )
    return (
        select(
            PaymentRequest.id,
            SubjectRow.code,
            Project.title,
            PaymentRequest.number,
            Contractor.name,
            Contractor.credit_code,
            Posting.amount,
            PaymentRequest.due_at,
            account.id,
            account.tail,
            changes,
            freeze_queries.in_force(SubjectRow.id, SubjectRow.cycle_id),
        )
        .select_from(PaymentRequest)
        .join(Posting, (Posting.voucher_id == PaymentRequest.id) & Posting.act.in_(PAID_OUT))
        .join(debit, (debit.id == Posting.debit_id) & (debit.kind == "paid"))
        .join(Project, Project.id == PaymentRequest.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Contractor, Contractor.credit_code == PAYEE_CODE)
        .outerjoin(account, (account.contractor_id == Contractor.id) & usable(account, Contractor.name))
        .where(PaymentRequest.id.in_(unordered_ids.correlate(None)), released, ~reversed_, ~SHOWN)
        .where(~sending_queries.is_sent_by_hand())
        .order_by(PaymentRequest.due_at, PaymentRequest.id)
    )


def refunds_to_order() -> Select[*tuple[Any, ...]]:
    """Build the query for refunds to contributors that are not on a bank statement or in an active payment order.

    Its rows fill `UnorderedPayment`: the refund with its project, payee, amount and bank account.
    """
    account = aliased(PayeeAccount)
    pending_account = aliased(PayeeAccount)
    debit = aliased(LedgerAccount)
    ordered = exists().where(OrderedPayment.refund_id == PledgeMove.id, OrderedPayment.dropped_at.is_(None))
    changes = exists().where(
        pending_account.pledge_id == Pledge.id, pending_account.state == inline_literal("entered")
    )
    refund_ids = (
        select(PledgeMove.id)
        .where(PledgeMove.act != "contribute", ~ordered, ~refund_queries.is_sent_by_hand())
        .correlate(None)
    )
    return (
        select(
            PledgeMove.id,
            SubjectRow.code,
            Project.title,
            Posting.number,
            Pledge.name,
            Pledge.number,
            Posting.amount,
            null(),
            account.id,
            account.tail,
            changes,
            freeze_queries.in_force(SubjectRow.id, SubjectRow.cycle_id),
        )
        .select_from(PledgeMove)
        .join(Pledge, Pledge.id == PledgeMove.pledge_id)
        .join(Posting, (Posting.voucher_id == PledgeMove.id) & (Posting.act == PledgeMove.act))
        .join(debit, (debit.id == Posting.debit_id) & (debit.kind == "contributed"))
        .join(Project, Project.id == Pledge.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .outerjoin(account, (account.pledge_id == Pledge.id) & usable(account, Pledge.name))
        .where(PledgeMove.id.in_(refund_ids), ~SHOWN, is_not_reversed())  # filter before joining the ledger
        .order_by(PledgeMove.id)
    )


def pledge_of(refund_id: int | None) -> Pledge:
    query = select(Pledge).join(PledgeMove, PledgeMove.pledge_id == Pledge.id)
    return db.session.scalars(query.where(PledgeMove.id == refund_id)).one()


MOST_IN_ORDER = 200
"""The maximum number of payments offered for one order."""


def to_order(path: str) -> Sequence[UnorderedPayment]:
    """Return the payments (earliest due first) and then the refunds that are not yet in an order."""
    payments = db.session.execute(*_select_unordered_payments(path))
    refunds = db.session.execute(*_select_unordered_refunds(path))
    return [
        *(UnorderedPayment(*row) for row in payments),
        *(UnorderedPayment(*row)._replace(is_refund=True) for row in refunds),
    ]


@built_once
def _select_unordered_payments(path: str) -> Executable:
    return left_to_order(PaymentRequest.project_id.in_(subjects_below("project", [path]))).add_columns(
        false(), sending_queries.is_stopped()
    )


@built_once
def _select_unordered_refunds(path: str) -> Executable:
    return refunds_to_order().where(starts_with(SubjectRow.path, path))


def next_number(model: type[PaymentOrder | BankStatement], place_id: int) -> int:
    return (db.session.scalar(select(func.max(model.number)).where(model.place_id == place_id)) or 0) + 1


def orders(place_id: int, before: int = 0, limit: int = 31) -> Sequence[tuple[PaymentOrder, int]]:
    """Return a page of an area's (order, number of payments), newest first, starting below order number `before`."""
    size = (
        select(func.count()).where(OrderedPayment.order_id == PaymentOrder.id).correlate(PaymentOrder)
    ).scalar_subquery()
    query = select(PaymentOrder, size).where(PaymentOrder.place_id == place_id)
    if before:
        query = query.where(PaymentOrder.number < before)
    rows = db.session.execute(query.order_by(PaymentOrder.number.desc()).limit(limit))
    return [(row[0], row[1]) for row in rows]


def order(place_id: int, number: int) -> PaymentOrder:
    query = select(PaymentOrder).where(PaymentOrder.place_id == place_id, PaymentOrder.number == number)
    return require_found(db.session.scalar(query), NO_SUCH)


class OrderLine(NamedTuple):
    """A payment or refund in an order, with its payee account and current status."""

    ordered: OrderedPayment
    project: str
    title: str
    number: int
    payee: str
    account: PayeeAccount
    wrapped: bytes | None
    is_reversed: bool
    is_shown: bool
    """Whether a statement shows it as paid."""
    is_frozen: bool
    is_held: bool = False

    @property
    def code(self) -> str:
        """The reference code that identifies this payment or refund in bank files and statements."""
        return (refund_code if self.ordered.refund_id else payment_code)(self.project, self.number)

    @property
    def is_out(self) -> bool:
        """Whether this payment is still part of its bank payment order: neither cancelled nor reported unpaid."""
        return self.ordered.dropped_at is None

    @property
    def still_holds(self) -> bool:
        """Whether the payee's account is usable and the payment is not reversed, paid or frozen."""
        usable = self.account.state == "confirmed" and self.account.holder == self.payee
        stopped = self.is_reversed or self.is_shown or self.is_frozen or self.is_held
        return usable and self.wrapped is not None and not stopped


def in_order(order_id: int) -> Sequence[OrderLine]:
    rows = [
        *db.session.execute(*_select_order_payments(order_id)),
        *db.session.execute(*_select_order_refunds(order_id)),
    ]
    return sorted((OrderLine(*row) for row in rows), key=lambda line: line.ordered.id)


@built_once
def _select_order_payments(order_id: int) -> Select[*tuple[Any, ...]]:
    is_reversed = exists().where(Posting.act == "reverse", Posting.voucher_id == OrderedPayment.payment_id)
    is_matched = exists().where(
        Posting.act.in_(PAID_OUT),
        Posting.voucher_id == OrderedPayment.payment_id,
        BankMatch.posting_id == Posting.id,
        BankMatch.undone_at.is_(None),
    )
    return (
        select(
            OrderedPayment,
            SubjectRow.code,
            Project.title,
            PaymentRequest.number,
            Contractor.name,
            PayeeAccount,
            PersonKey.wrapped,
            is_reversed,
            is_matched,
            freeze_queries.in_force(SubjectRow.id, SubjectRow.cycle_id),
            sending_queries.is_stopped(),
        )
        .join(PaymentRequest, PaymentRequest.id == OrderedPayment.payment_id)
        .join(Project, Project.id == PaymentRequest.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(PayeeAccount, PayeeAccount.id == OrderedPayment.account_id)
        .join(Contractor, Contractor.id == PayeeAccount.contractor_id)
        .outerjoin(PersonKey, PersonKey.person_id == PayeeAccount.person_id)
        .where(OrderedPayment.order_id == order_id)
    )


@built_once
def _select_order_refunds(order_id: int) -> Select[*tuple[Any, ...]]:
    debit = aliased(LedgerAccount)
    return (
        select(
            OrderedPayment,
            SubjectRow.code,
            Project.title,
            Posting.number,
            Pledge.name,
            PayeeAccount,
            PersonKey.wrapped,
            false(),
            SHOWN,
            freeze_queries.in_force(SubjectRow.id, SubjectRow.cycle_id),
        )
        .join(PledgeMove, PledgeMove.id == OrderedPayment.refund_id)
        .join(Posting, (Posting.voucher_id == PledgeMove.id) & (Posting.act == PledgeMove.act))
        .join(debit, (debit.id == Posting.debit_id) & (debit.kind == "contributed"))
        .join(Pledge, Pledge.id == PledgeMove.pledge_id)
        .join(Project, Project.id == Pledge.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(PayeeAccount, PayeeAccount.id == OrderedPayment.account_id)
        .outerjoin(PersonKey, PersonKey.person_id == PayeeAccount.person_id)
        .where(OrderedPayment.order_id == order_id)
    )

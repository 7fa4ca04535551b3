"""Which released payments were sent, and which are on hold.

A payment is sent once finance records that it paid, its order is with the bank, or a statement shows it. The SQL
expressions here refer to the enclosing query's `PaymentRequest`.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import date, datetime
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Select, and_, case, exists, func, or_, select, type_coerce
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.execution.money.bank.models import BankLine, BankMatch, OrderedPayment, PaymentOrder
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PaymentRequest, Reversal
from micro_projects.execution.on_screen.sending.models import Sending
from micro_projects.execution.on_screen.sending.rules import Outstanding, SendingDetails
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import ZONE

NET_AMOUNT = type_coerce(PaymentRequest.amount - PaymentRequest.withheld, PaymentRequest.amount.type)
"""What the payee receives."""


def _has_record(*conditions: ColumnElement[bool]) -> ColumnElement[bool]:
    return exists().where(Sending.payment_id == PaymentRequest.id, *conditions).correlate_except(Sending)


def _select_from_order(column: Any, state: str) -> ColumnElement[Any]:
    return (
        select(column)
        .join_from(OrderedPayment, PaymentOrder)
        .where(OrderedPayment.payment_id == PaymentRequest.id, OrderedPayment.dropped_at.is_(None))
        .where(PaymentOrder.state.concat("") == state)  # start from the payment, not from all such orders
        .correlate_except(OrderedPayment, PaymentOrder)
        .scalar_subquery()
    )


def _select_booking_day() -> ColumnElement[date]:
    return (
        select(func.min(BankLine.booked_on))
        .select_from(Posting)
        .join(BankMatch, and_(BankMatch.posting_id == Posting.id, BankMatch.undone_at.is_(None)))
        .join(BankLine, BankLine.id == BankMatch.line_id)
        .where(Posting.voucher_id == PaymentRequest.id, Posting.act.in_(("pay", "release_retention")))
        .correlate_except(Posting, BankMatch, BankLine)
        .scalar_subquery()
    )


@cache
def has_bank_evidence() -> ColumnElement[bool]:
    """Return the SQL condition that the payment's order is with the bank, or a statement shows it."""
    return or_(_select_from_order(PaymentOrder.id, "sent").is_not(None), _select_booking_day().is_not(None))


@cache
def is_sent_by_hand() -> ColumnElement[bool]:
    """Return the SQL condition that finance recorded paying it without a payment order."""
    return _has_record(Sending.method != "bank")


@cache
def select_state() -> ColumnElement[str]:
    """Return a released payment's key in `rules.STATES`."""
    return case(
        (is_sent_by_hand() | has_bank_evidence(), "sent"), (_has_record(), "unsent"), else_="unrecorded"
    )


@cache
def select_hold_start() -> ColumnElement[datetime]:
    """Return when the payee's contract ended, if the payment was released before and has not been cleared since."""
    ended_at = func.coalesce(Contract.ended_at, case((Project.state == "terminated", Project.state_since)))
    return (
        select(ended_at)
        .join_from(Contract, Project, Project.id == Contract.project_id)
        .where(Contract.id == PaymentRequest.contract_id, PaymentRequest.released_at <= ended_at)
        .where(PaymentRequest.mending_id.is_(None), ~_has_record(Sending.cleared_by.is_not(None)))
        .correlate_except(Contract, Project)
        .scalar_subquery()
    )


@cache
def is_being_withdrawn() -> ColumnElement[bool]:
    """Return the SQL condition that a second person has yet to confirm that the payment was never sent."""
    pending = (Reversal.decided_at.is_(None), Reversal.cause == "unsent")
    return exists().where(Reversal.request_id == PaymentRequest.id, *pending).correlate_except(Reversal)


def is_stopped() -> ColumnElement[bool]:
    """Return the SQL condition that the payment must not go to the bank: it is on hold or being withdrawn."""
    return select_hold_start().is_not(None) | is_being_withdrawn()


class SendingStatus(NamedTuple):
    state: str
    method: str | None
    sent_on: date | None
    hold_start: datetime | None
    is_being_withdrawn: bool
    open_order_id: int | None
    """Its order, if that has not been handed to the bank."""

    @property
    def is_held(self) -> bool:
        """Whether it is on hold because the contractor has left."""
        return self.state != "sent" and self.hold_start is not None

    @property
    def is_with_bank(self) -> bool:
        """Whether an order or a statement, rather than finance's own record, shows it as sent."""
        return self.state == "sent" and self.method in (None, "bank")


@cache
def list_status_columns() -> tuple[ColumnElement[Any], ...]:
    method, sent_on = (
        select(column).where(Sending.payment_id == PaymentRequest.id).scalar_subquery()
        for column in (Sending.method, Sending.sent_on)
    )
    open_order_id = _select_from_order(PaymentOrder.id, "made")
    return select_state(), method, sent_on, select_hold_start(), is_being_withdrawn(), open_order_id


def load_statuses(project_id: int) -> dict[int, SendingStatus]:
    query = select(PaymentRequest.id, *list_status_columns()).where(
        PaymentRequest.project_id == project_id, PaymentRequest.state == "released"
    )
    return {row[0]: SendingStatus(*row[1:]) for row in db.session.execute(query)}


def list_outstanding_columns(at: datetime | None = None) -> list[ColumnElement[Money]]:
    """Return the columns that fill an `Outstanding` for the enclosing query's `Project`, now or at the time `at`."""
    state = select_state()
    stands = PaymentRequest.state == "released"
    if at is not None:
        state = case((_has_record(Sending.sent_on > at.astimezone(ZONE).date()), "unsent"), else_=state)
        stands = (PaymentRequest.released_at <= at) & (stands | (PaymentRequest.state_since > at))
    unsent, unrecorded = (
        select(func.coalesce(func.sum(NET_AMOUNT), 0))
        .where(PaymentRequest.project_id == Project.id, stands, state == wanted)
        .correlate(Project)
        .scalar_subquery()
        for wanted in ("unsent", "unrecorded")
    )
    debit = aliased(LedgerAccount)
    paid_elsewhere = (
        select(func.coalesce(func.sum(Posting.amount), 0))
        .join(debit, debit.id == Posting.debit_id)
        .where(debit.owner_id == Project.id, debit.kind == "paid", Posting.act.concat("") == "opening")
        .correlate(Project)
        .scalar_subquery()
    )
    return [
        unsent.label("unsent"),
        type_coerce(unrecorded + paid_elsewhere, Posting.amount.type).label("unrecorded"),
    ]


def load_outstanding(
    project_ids: Collection[int] | Select[int], at: datetime | None = None
) -> dict[int, Outstanding]:
    query = select(Project.id, *list_outstanding_columns(at)).where(Project.id.in_(project_ids))
    return {project_id: Outstanding(*amounts) for project_id, *amounts in db.session.execute(query)}


def list_undisclosed(*conditions: ColumnElement[bool]) -> list[tuple[PaymentRequest, SendingDetails | None]]:
    """Return the payments whose bank evidence differs from what was disclosed, each with what it now shows."""
    query = (
        select(PaymentRequest, _select_booking_day(), _select_from_order(PaymentOrder.state_since, "sent"))
        .where(*conditions, PaymentRequest.state == "released", ~is_sent_by_hand())
        .where(case((_has_record(Sending.method == "bank"), ~has_bank_evidence()), else_=has_bank_evidence()))
        .order_by(PaymentRequest.id)
    )
    changes = []
    for payment, booked_on, handed_at in db.session.execute(query):
        sent_on = handed_at.astimezone(ZONE).date() if handed_at else booked_on
        changes.append((payment, SendingDetails("bank", sent_on) if sent_on else None))
    return changes


def has_no_record() -> ColumnElement[bool]:
    """Return the SQL condition that nothing about the payment's sending was ever disclosed."""
    return ~_has_record()


def was_file_downloaded(order_id: int) -> bool:
    """Return whether an order's file was ever downloaded, in which case the bank may have it."""
    downloads = select(AuditEntry.id).where(
        AuditEntry.subject_id == order_id, AuditEntry.act == "bank.take_file"
    )
    return db.session.scalar(downloads.limit(1)) is not None


def find_first_request_time(payment: PaymentRequest) -> datetime:
    """Return when the money was first requested: a reversal for a wrong amount does not undo the transfer."""
    query = (
        select(func.min(PaymentRequest.requested_at))
        .filter_by(contract_id=payment.contract_id, kind=payment.kind, milestone_id=payment.milestone_id)
        .join(Reversal, Reversal.request_id == PaymentRequest.id)
        .where(Reversal.cause == "amount", Reversal.confirmed.is_(True))
        .where(PaymentRequest.number < payment.number)
    )
    return db.session.scalar(query) or payment.requested_at

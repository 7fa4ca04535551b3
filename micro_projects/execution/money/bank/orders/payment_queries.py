"""Queries for the bank status of a payment or refund: ordered, sent, booked, returned or received."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from sqlalchemy import Executable, and_, exists, func, select
from sqlalchemy.orm import aliased

from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank.models import (
    BankLine,
    BankMatch,
    BankStatement,
    OrderedPayment,
    PayeeAccount,
    PayingAccount,
    PaymentOrder,
    PaymentReceipt,
)
from micro_projects.execution.money.bank.queries import LIVE, PAID_OUT
from micro_projects.execution.money.funds.income_reversals.filter_queries import is_not_reversed
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PAYEE_CODE, PaymentRequest
from micro_projects.execution.on_screen.payments.queries import unearned_fen
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.execution.on_screen.sending.models import RefundSending
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import ZONE


class PaymentBankStatus(NamedTuple):
    amount: Money
    firm: str
    firm_person: int
    order: str | None
    """The state of its payment order, if any."""
    booked_on: date | None
    """The day the bank paid it."""
    payer: str | None
    came_back_on: date | None
    is_reversed: bool
    received_at: datetime | None
    imported_at: datetime | None = None
    """When its statement was imported. The bank may date the line on the next working day."""
    was_unpaid: bool = False
    """Whether an earlier order for it was reported unpaid."""
    is_unearned: bool = False
    """Whether it is an advance that verified work has not fully earned."""
    sending: sending_queries.SendingStatus | None = None

    @property
    def is_received(self) -> bool:
        """Whether receipt was confirmed no earlier than the day of payment or of the statement's import."""
        if self.received_at is None or self.booked_on is None:
            return False
        was_there = self.imported_at is not None and self.imported_at <= self.received_at
        return was_there or self.booked_on <= self.received_at.astimezone(ZONE).date()


def bank_status(payment_id: int) -> PaymentBankStatus | None:
    """Return a payment's bank status, or None if the ledger has not paid it out."""
    row: Sequence[Any] | None = db.session.execute(*_select_bank_status(payment_id)).first()
    split = -len(sending_queries.SendingStatus._fields)
    return (
        PaymentBankStatus._make((*row[:split], sending_queries.SendingStatus(*row[split:]))) if row else None
    )


@built_once
def _select_bank_status(payment_id: int) -> Executable:
    debit = aliased(LedgerAccount)
    reversal = aliased(Posting)
    ordered = and_(OrderedPayment.payment_id == PaymentRequest.id, OrderedPayment.dropped_at.is_(None))
    match = aliased(BankMatch)
    matched_posting = aliased(Posting)
    other_match = (  # finance reconciled the line as something else
        select(match.id)
        .outerjoin(matched_posting, matched_posting.id == match.posting_id)
        .where(match.line_id == BankLine.id, match.undone_at.is_(None))
        .where(
            matched_posting.act.is_distinct_from("reverse")
            | (matched_posting.voucher_id != BankLine.returned_id)
        )
        .correlate(BankLine)
    )
    returned: Any = select(func.max(BankLine.booked_on)).where(
        BankLine.returned_id == PaymentRequest.id, ~other_match.exists()
    )
    line = aliased(BankLine)
    earlier = aliased(OrderedPayment)
    return (
        select(
            Posting.amount,
            Contractor.name,
            Contractor.person_id,
            PaymentOrder.state,
            line.booked_on,
            PayingAccount.holder,
            returned.correlate(PaymentRequest).scalar_subquery(),
            exists().where(reversal.act == "reverse", reversal.voucher_id == PaymentRequest.id),
            PaymentReceipt.at,
            BankStatement.at,
            exists().where(earlier.payment_id == PaymentRequest.id, earlier.unpaid != ""),
            (PaymentRequest.kind == "advance") & (unearned_fen() > 0),
            *sending_queries.list_status_columns(),
        )
        .select_from(PaymentRequest)
        .join(Contract, Contract.id == PaymentRequest.contract_id)
        .join(Posting, and_(Posting.voucher_id == PaymentRequest.id, Posting.act.in_(PAID_OUT)))
        .join(debit, and_(debit.id == Posting.debit_id, debit.kind == "paid"))
        .join(Contractor, Contractor.credit_code == PAYEE_CODE)
        .outerjoin(OrderedPayment, ordered)
        .outerjoin(PaymentOrder, PaymentOrder.id == OrderedPayment.order_id)
        .outerjoin(BankMatch, and_(BankMatch.posting_id == Posting.id, BankMatch.undone_at.is_(None)))
        .outerjoin(line, line.id == BankMatch.line_id)
        .outerjoin(BankStatement, BankStatement.id == line.statement_id)
        .outerjoin(PayingAccount, PayingAccount.id == line.account_id)
        .outerjoin(PaymentReceipt, PaymentReceipt.payment_id == PaymentRequest.id)
        .where(PaymentRequest.id == payment_id)
    )


class RefundBankStatus(NamedTuple):
    pledge: int
    """The pledge's number within the project."""
    amount: Money
    account: str | None
    """The state of the contributor's account: ``confirmed``, ``entered`` or None."""
    order: str | None
    booked_on: date | None
    """The day the bank paid it."""
    by_hand: RefundSending | None = None


def refund_bank_statuses(project_id: int) -> Sequence[RefundBankStatus]:
    debit = get_alias(LedgerAccount, "debit")
    account = get_alias(PayeeAccount, "account")
    state = select(func.min(account.state)).where(account.pledge_id == Pledge.id, account.state.in_(LIVE))
    ordered = and_(OrderedPayment.refund_id == PledgeMove.id, OrderedPayment.dropped_at.is_(None))
    query = (
        select(
            Pledge.number,
            Posting.amount,
            state.correlate(Pledge).scalar_subquery(),
            PaymentOrder.state,
            BankLine.booked_on,
            RefundSending,
        )
        .select_from(PledgeMove)
        .join(Pledge, Pledge.id == PledgeMove.pledge_id)
        .join(Posting, and_(Posting.voucher_id == PledgeMove.id, Posting.act == PledgeMove.act))
        .join(debit, and_(debit.id == Posting.debit_id, debit.kind == "contributed"))
        .outerjoin(OrderedPayment, ordered)
        .outerjoin(PaymentOrder, PaymentOrder.id == OrderedPayment.order_id)
        .outerjoin(BankMatch, and_(BankMatch.posting_id == Posting.id, BankMatch.undone_at.is_(None)))
        .outerjoin(BankLine, BankLine.id == BankMatch.line_id)
        .outerjoin(RefundSending, RefundSending.refund_id == PledgeMove.id)
        .where(Pledge.project_id == project_id, is_not_reversed())
        .order_by(PledgeMove.id)
    )
    return [RefundBankStatus(*row) for row in db.session.execute(query)]

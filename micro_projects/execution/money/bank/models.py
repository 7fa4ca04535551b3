"""Database models for bank accounts, payment orders and receipts. Statements are in ``statements.models``.

Account numbers are encrypted: a payee's under the data key of the person who entered it, a paying account's under
its own key. Comparisons use blind indexes.
"""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.indexes import index_not_null
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.execution.money.bank.rules import ORDER, PAYEE_ACCOUNT
from micro_projects.execution.money.bank.statements.models import BankLine, BankMatch, BankRule, BankStatement
from micro_projects.execution.money.funds.income_reversals.models import unstruck
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


def _build_partial_unique_index(name: str, *columns: str, where: str) -> Index:
    return Index(name, *columns, unique=True, sqlite_where=text(where), postgresql_where=text(where))


class PayeeAccount(HasState, Base):
    """A contractor's or contributor's bank account (收款账户), usable once finance has verified it by phone."""

    __tablename__ = "payee_account"
    __table_args__ = (
        index_not_null("ix_payee_account_pledge_id", "pledge_id"),
        index_not_null("ix_payee_account_contractor_id", "contractor_id"),
        _build_partial_unique_index(
            "uq_payee_account_confirmed", "contractor_id", where="state = 'confirmed'"
        ),
        _build_partial_unique_index("uq_payee_account_entered", "contractor_id", where="state = 'entered'"),
        _build_partial_unique_index(
            "uq_payee_account_pledge_confirmed", "pledge_id", where="state = 'confirmed'"
        ),
        _build_partial_unique_index(
            "uq_payee_account_pledge_entered", "pledge_id", where="state = 'entered'"
        ),
        # Contractors never share an account, but a contributor may use one for several pledges.
        _build_partial_unique_index(
            "uq_payee_account_number",
            "number_index",
            where="state = 'confirmed' AND contractor_id IS NOT NULL",
        ),
        CheckConstraint("(contractor_id IS NULL) <> (pledge_id IS NULL)", name="payee"),
        CheckConstraint("checked_by IS NULL OR checked_by <> person_id", name="called_back"),
        CheckConstraint(
            "state <> 'confirmed' OR (checked_by IS NOT NULL AND checked_at IS NOT NULL AND called <> '')",
            name="confirmed",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    contractor_id: Mapped[int | None] = mapped_column(ForeignKey("contractor.id"))
    pledge_id: Mapped[int | None] = mapped_column(ForeignKey("pledge.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    """The person who entered it, under whose key it is encrypted."""
    holder: Mapped[str]
    """The contractor's registered name at entry, which the bank checks, or the contributor's public name."""
    sealed: Mapped[bytes]
    """Encrypted `encryption.AccountDetails`: bank, CNAPS code, account number and a contributor's name at the bank."""
    number_index: Mapped[bytes]
    tail: Mapped[str]
    """The last four digits, the only part displayed unless finance asks for the whole number."""
    entered_at: Mapped[datetime]
    checked_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    checked_at: Mapped[datetime | None]
    called: Mapped[str] = mapped_column(default="")
    """The contractor's phone number that finance called or, for a contributor, the agreement containing it."""
    reason: Mapped[str] = mapped_column(default="")
    """The reason for rejection."""


class PayingAccount(Base):
    """The account from which the projects of an area and its sub-areas are paid (付款账户)."""

    __tablename__ = "paying_account"
    __table_args__ = (
        _build_partial_unique_index("uq_paying_account_open", "place_id", where="closed_at IS NULL"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    path: Mapped[str] = mapped_column(index=True)
    holder: Mapped[str]
    wrapped: Mapped[bytes]
    sealed: Mapped[bytes]
    tail: Mapped[str]
    opened_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    opened_at: Mapped[datetime]
    closed_at: Mapped[datetime | None]


class PaymentOrder(HasState, Base):
    """A batch of released payments sent to the bank together (付款单)."""

    __tablename__ = "payment_order"
    __table_args__ = (
        UniqueConstraint("place_id", "number"),
        CheckConstraint("total > 0", name="total"),
        CheckConstraint("state <> 'called_off' OR reason <> ''", name="reason"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    account_id: Mapped[int] = mapped_column(ForeignKey("paying_account.id"), index=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    number: Mapped[int]
    """The sequence number within the area."""
    total: Mapped[Money]
    made_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    made_at: Mapped[datetime]
    reason: Mapped[str] = mapped_column(default="")
    """The reason for cancellation."""


class OrderedPayment(Base):
    """A payment or refund to the account confirmed at the time; it is in at most one active order."""

    __tablename__ = "ordered_payment"
    __table_args__ = (
        _build_partial_unique_index("uq_ordered_payment_once", "payment_id", where="dropped_at IS NULL"),
        _build_partial_unique_index(
            "uq_ordered_payment_refund_once", "refund_id", where="dropped_at IS NULL"
        ),
        Index("ix_ordered_payment_payment_id", "payment_id"),
        UniqueConstraint("order_id", "payment_id"),
        UniqueConstraint("order_id", "refund_id"),
        CheckConstraint("(payment_id IS NULL) <> (refund_id IS NULL)", name="what"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    order_id: Mapped[int] = mapped_column(ForeignKey("payment_order.id"))
    payment_id: Mapped[int | None] = mapped_column(ForeignKey("payment_request.id"))
    refund_id: Mapped[int | None] = mapped_column(ForeignKey("pledge_move.id"))
    """The refund to a contributor, if this is not a payment."""
    account_id: Mapped[int] = mapped_column(ForeignKey("payee_account.id"))
    amount: Mapped[Money]
    dropped_at: Mapped[datetime | None]
    """When the order was cancelled or the payment was reported unpaid."""
    unpaid: Mapped[str] = mapped_column(default="", server_default="")
    """The reason the bank did not pay it despite receiving the order."""


class PaymentReceipt(Base):
    """A contractor's confirmation that a payment arrived (收据)."""

    __tablename__ = "payment_receipt"

    payment_id: Mapped[int] = mapped_column(ForeignKey("payment_request.id"), primary_key=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


enforce_transitions("payee_account", PAYEE_ACCOUNT)
enforce_transitions("payment_order", ORDER)
for table in ("payee_account", "paying_account", "payment_order", "ordered_payment"):
    never_deleted(table)
append_only("payment_receipt")
add_check_trigger(
    "payee_account_fixed",
    "payee_account",
    when="UPDATE",
    sqlite_if=(
        "COALESCE(NEW.contractor_id, 0) <> COALESCE(OLD.contractor_id, 0) "
        "OR COALESCE(NEW.pledge_id, 0) <> COALESCE(OLD.pledge_id, 0) OR NEW.person_id <> OLD.person_id "
        "OR NEW.holder <> OLD.holder "
        "OR NEW.sealed <> OLD.sealed OR NEW.number_index <> OLD.number_index OR NEW.tail <> OLD.tail "
        "OR (OLD.checked_by IS NOT NULL AND (NEW.checked_by <> OLD.checked_by OR NEW.called <> OLD.called))"
    ),
)
add_check_trigger(
    "paying_account_fixed",
    "paying_account",
    when="UPDATE",
    sqlite_if=(
        "OLD.closed_at IS NOT NULL OR NEW.place_id <> OLD.place_id OR NEW.path <> OLD.path "
        "OR NEW.holder <> OLD.holder OR NEW.sealed <> OLD.sealed OR NEW.tail <> OLD.tail"
    ),
)
# X7: only unreversed ledger payments can be ordered, for the exact amount, to the contractor's confirmed
# account.
add_check_trigger(
    "ordered_payment_owed",
    "ordered_payment",
    when="INSERT",
    sqlite_if=(
        "NEW.payment_id IS NOT NULL AND (NEW.amount <> (SELECT COALESCE(SUM(p.amount), 0) FROM posting p "
        "JOIN ledger_account d ON d.id = p.debit_id "
        "WHERE p.voucher_id = NEW.payment_id AND p.act IN ('pay', 'release_retention') AND d.kind = 'paid') "
        "OR EXISTS (SELECT 1 FROM posting p WHERE p.voucher_id = NEW.payment_id AND p.act = 'reverse') "
        "OR EXISTS (SELECT 1 FROM payment_request r JOIN subject s ON s.id = r.project_id "
        "JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) "
        "WHERE r.id = NEW.payment_id AND f.state IN ('frozen', 'thaw_asked')) "
        "OR NOT EXISTS (SELECT 1 FROM payee_account a JOIN contractor c ON c.id = a.contractor_id "
        "JOIN payment_request r ON COALESCE(r.direct_payee, r.invoice_issuer) = c.credit_code "
        "WHERE a.id = NEW.account_id AND a.state = 'confirmed' AND r.id = NEW.payment_id))"
    ),
)
# A refund must match the ledger amount and go to the account confirmed for that pledge.
add_check_trigger(
    "ordered_refund_owed",
    "ordered_payment",
    when="INSERT",
    sqlite_if=(
        "NEW.refund_id IS NOT NULL AND (NOT EXISTS (SELECT 1 FROM posting p "  # noqa: S608  # nosec B608 - ours
        "JOIN ledger_account d ON d.id = p.debit_id JOIN pledge_move m ON m.id = p.voucher_id "
        "JOIN payee_account a ON a.pledge_id = m.pledge_id WHERE m.id = NEW.refund_id AND d.kind = 'contributed' "
        "AND p.amount = NEW.amount AND a.id = NEW.account_id AND a.state = 'confirmed' "
        f"AND p.act = m.act AND {unstruck('m')}) "
        "OR EXISTS (SELECT 1 FROM pledge_move m JOIN pledge g ON g.id = m.pledge_id "
        "JOIN subject s ON s.id = g.project_id JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) "
        "WHERE m.id = NEW.refund_id AND f.state IN ('frozen', 'thaw_asked')))"
    ),
)
add_check_trigger(
    "ordered_payment_fixed",
    "ordered_payment",
    when="UPDATE",
    sqlite_if=(
        "OLD.dropped_at IS NOT NULL OR NEW.dropped_at IS NULL OR NEW.order_id <> OLD.order_id "
        "OR COALESCE(NEW.payment_id, 0) <> COALESCE(OLD.payment_id, 0) "
        "OR COALESCE(NEW.refund_id, 0) <> COALESCE(OLD.refund_id, 0) OR NEW.account_id <> OLD.account_id "
        "OR NEW.amount <> OLD.amount "
        "OR NOT EXISTS (SELECT 1 FROM payment_order o WHERE o.id = NEW.order_id "
        "AND (o.state = 'called_off' OR (o.state IN ('sent', 'turned_down') AND NEW.unpaid <> '')))"
    ),
)

add_check_trigger(
    "payment_receipt_shown",
    "payment_receipt",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM bank_match m JOIN posting p ON p.id = m.posting_id "
        "WHERE p.voucher_id = NEW.payment_id AND p.act IN ('pay', 'release_retention') AND m.undone_at IS NULL)"
    ),
)

__all__ = [
    "BankLine",
    "BankMatch",
    "BankRule",
    "BankStatement",
    "OrderedPayment",
    "PayeeAccount",
    "PayingAccount",
    "PaymentOrder",
    "PaymentReceipt",
]

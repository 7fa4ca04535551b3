"""The record of how and when a released payment was sent."""

from __future__ import annotations

from datetime import date

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.extensions import Base


class Sending(Base):
    """A payment's sending (付出), as last disclosed. Payments from before it was recorded have no row."""

    __tablename__ = "payment_sending"
    __table_args__ = (
        CheckConstraint("method IN ('bank','transfer','cash','wechat')", name="method"),
        CheckConstraint("(method IS NULL) = (sent_on IS NULL)", name="sent"),
    )

    payment_id: Mapped[int] = mapped_column(ForeignKey("payment_request.id"), primary_key=True)
    method: Mapped[str | None]
    """A key of `rules.METHODS`; None while it is unsent."""
    sent_on: Mapped[date | None]
    cleared_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """Who released it or lifted its hold after the contract had ended."""


class RefundSending(Base):
    """A refund to a contributor that finance paid without a payment order."""

    __tablename__ = "refund_sending"
    __table_args__ = (CheckConstraint("method IN ('transfer','cash','wechat')", name="method"),)

    refund_id: Mapped[int] = mapped_column(ForeignKey("pledge_move.id"), primary_key=True)
    method: Mapped[str]
    sent_on: Mapped[date]


append_only("refund_sending")
# A refund goes by hand or through the bank, never both.
add_check_trigger(
    "refund_sending_unordered",
    "refund_sending",
    when="INSERT",
    sqlite_if="EXISTS (SELECT 1 FROM ordered_payment o WHERE o.refund_id = NEW.refund_id AND o.dropped_at IS NULL)",
)
add_check_trigger(
    "ordered_refund_unsent",
    "ordered_payment",
    when="INSERT",
    sqlite_if="EXISTS (SELECT 1 FROM refund_sending s WHERE s.refund_id = NEW.refund_id)",
)
never_deleted("payment_sending")
add_check_trigger(
    "payment_sending_released",
    "payment_sending",
    when="INSERT",
    sqlite_if="NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.payment_id AND r.state = 'released')",
)
# Otherwise one person could have a payment made twice.
add_check_trigger(
    "payment_sending_fixed",
    "payment_sending",
    when="UPDATE",
    sqlite_if="NEW.payment_id <> OLD.payment_id OR (OLD.method <> 'bank' AND COALESCE(NEW.method, 'bank') = 'bank')",
)
# X7: a payment that was made by hand or is on hold cannot go to the bank.
add_check_trigger(
    "ordered_payment_sendable",
    "ordered_payment",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM payment_request r JOIN contract c ON c.id = r.contract_id "
        "JOIN project j ON j.id = r.project_id LEFT JOIN payment_sending s ON s.payment_id = r.id "
        "WHERE r.id = NEW.payment_id AND (s.method <> 'bank' OR (s.cleared_by IS NULL AND r.mending_id IS NULL "
        "AND r.released_at <= COALESCE(c.ended_at, CASE WHEN j.state = 'terminated' THEN j.state_since END))))"
    ),
)
# X7: a payment that was sent cannot be withdrawn as never sent.
add_check_trigger(
    "payment_reversal_unsent",
    "payment_reversal",
    when="UPDATE",
    sqlite_if=(
        "NEW.confirmed AND NEW.cause = 'unsent' AND (EXISTS (SELECT 1 FROM payment_sending s "
        "WHERE s.payment_id = NEW.request_id AND s.method IS NOT NULL) OR EXISTS (SELECT 1 FROM ordered_payment p "
        "JOIN payment_order o ON o.id = p.order_id WHERE p.payment_id = NEW.request_id AND p.dropped_at IS NULL "
        "AND o.state = 'sent'))"
    ),
)

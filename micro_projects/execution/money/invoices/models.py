"""Models for invoice details. The invoice number and issuer are stored on the payment request."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import CheckConstraint, ForeignKey, func, select
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class InvoiceCorrection(Base):
    """A correction to a manually entered invoice's date and tax. The newest one applies."""

    __tablename__ = "invoice_correction"
    __table_args__ = (CheckConstraint("tax >= 0", name="tax"), CheckConstraint("reason <> ''", name="reason"))

    id: Mapped[int] = mapped_column(primary_key=True)
    payment_id: Mapped[int] = mapped_column(ForeignKey("invoice.payment_id"), index=True)
    issued_on: Mapped[date]
    tax: Mapped[Money]
    reason: Mapped[str]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


def _select_latest_correction(column: Any, payment_id: Any) -> Any:
    query = (
        select(column).where(InvoiceCorrection.payment_id == payment_id).correlate_except(InvoiceCorrection)
    )
    return query.order_by(InvoiceCorrection.id.desc()).limit(1).scalar_subquery()


class Invoice(Base):
    """The invoice of one payment request, parsed from a file or entered by hand."""

    __tablename__ = "invoice"
    __table_args__ = (CheckConstraint("total > 0 AND tax >= 0 AND tax < total", name="sums"),)

    payment_id: Mapped[int] = mapped_column(ForeignKey("payment_request.id"), primary_key=True)
    issued_on: Mapped[date] = mapped_column()
    seller: Mapped[str]
    """The seller's name as printed on the invoice."""
    buyer: Mapped[str | None]
    """The buyer's name in any file read of this invoice. NULL if none was, or before schema 0051."""
    buyer_code: Mapped[str | None]
    total: Mapped[Money]
    """The total including tax."""
    tax: Mapped[Money] = mapped_column()
    is_read: Mapped[bool]
    """True if parsed from an electronic invoice, False if entered by hand."""
    at: Mapped[datetime]
    corrected_because: Mapped[str | None] = column_property(
        _select_latest_correction(InvoiceCorrection.reason, payment_id)
    )
    right_day: Mapped[date] = column_property(
        func.coalesce(_select_latest_correction(InvoiceCorrection.issued_on, payment_id), issued_on)
    )
    """`issued_on` after the latest correction."""
    right_tax: Mapped[Money] = column_property(
        func.coalesce(_select_latest_correction(InvoiceCorrection.tax, payment_id), tax)
    )


append_only("invoice")
append_only("invoice_correction")
# Only manually entered invoices can be corrected, and the tax must stay below the total.
add_check_trigger(
    "invoice_correction_typed",
    "invoice_correction",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM invoice i WHERE i.payment_id = NEW.payment_id "
        "AND NOT i.is_read AND NEW.tax < i.total)"
    ),
)

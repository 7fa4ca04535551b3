"""What an invoice says beside its number and issuer, which stand with the request it is for."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import CheckConstraint, ForeignKey, func, select
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class InvoiceCorrection(Base):
    """The day and the tax of an invoice that was typed, typed anew with a reason. The newest holds."""

    __tablename__ = "invoice_correction"
    __table_args__ = (CheckConstraint("tax >= 0", name="tax"), CheckConstraint("reason <> ''", name="reason"))

    id: Mapped[int] = mapped_column(primary_key=True)
    payment_id: Mapped[int] = mapped_column(ForeignKey("invoice.payment_id"), index=True)
    issued_on: Mapped[date]
    tax: Mapped[Money]
    reason: Mapped[str]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


def _newest(column: Any, payment_id: Any) -> Any:
    query = (
        select(column).where(InvoiceCorrection.payment_id == payment_id).correlate_except(InvoiceCorrection)
    )
    return query.order_by(InvoiceCorrection.id.desc()).limit(1).scalar_subquery()


class Invoice(Base):
    """An invoice behind one payment request, as it was read or typed."""

    __tablename__ = "invoice"
    __table_args__ = (CheckConstraint("total > 0 AND tax >= 0 AND tax < total", name="sums"),)

    payment_id: Mapped[int] = mapped_column(ForeignKey("payment_request.id"), primary_key=True)
    issued_on: Mapped[date] = mapped_column()
    seller: Mapped[str]
    """The seller's name as the invoice writes it."""
    buyer: Mapped[str | None]
    """The buyer's name on an electronic invoice. NULL for typed invoices and those stored before schema 0051."""
    buyer_code: Mapped[str | None]
    total: Mapped[Money]
    """What is to be paid, tax included."""
    tax: Mapped[Money] = mapped_column()
    is_read: Mapped[bool]
    """Whether the program read it from the electronic invoice; else somebody typed it."""
    at: Mapped[datetime]
    corrected_because: Mapped[str | None] = column_property(_newest(InvoiceCorrection.reason, payment_id))
    right_day: Mapped[date] = column_property(
        func.coalesce(_newest(InvoiceCorrection.issued_on, payment_id), issued_on)
    )
    """`issued_on` as it was corrected last."""
    right_tax: Mapped[Money] = column_property(func.coalesce(_newest(InvoiceCorrection.tax, payment_id), tax))


append_only("invoice")
append_only("invoice_correction")
# A correction is held to what its invoice was: the tax is below the sum. What was read from a file is not typed over.
add_check_trigger(
    "invoice_correction_typed",
    "invoice_correction",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM invoice i WHERE i.payment_id = NEW.payment_id "
        "AND NOT i.is_read AND NEW.tax < i.total)"
    ),
)

"""The receipts behind a reimbursement."""

from datetime import date

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.triggers import add_check_trigger, build_uncorrected_sql, never_deleted
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class PurchaseReceipt(Base):
    """A shop's invoice or receipt (票据). A reimbursement pays its receipts up to the project's money."""

    __tablename__ = "purchase_receipt"
    __table_args__ = (CheckConstraint("amount > 0", name="amount"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    payment_id: Mapped[int] = mapped_column(ForeignKey("payment_request.id"), index=True)
    seller: Mapped[str] = mapped_column()
    title: Mapped[str] = mapped_column()
    """What was bought."""
    number: Mapped[str] = mapped_column(index=True)
    """Normalised like an invoice number; empty if the receipt has none."""
    issued_on: Mapped[date] = mapped_column(index=True)
    amount: Mapped[Money]
    """The receipt's own total, which may be more than is reimbursed."""
    share: Mapped[Money | None]
    """The part that falls to this project; None if all of it does."""
    source: Mapped[str] = mapped_column(server_default="typed")
    """``file`` if the invoice was read, ``qr`` if only its QR code was, otherwise ``typed``."""
    seller_code: Mapped[str] = mapped_column(server_default="")
    buyer: Mapped[str] = mapped_column(server_default="")
    """Read from this or an earlier file of the invoice. Not public: it may be an individual."""
    items: Mapped[str] = mapped_column(server_default="")
    """The names of the invoice's items, one per line."""
    differences: Mapped[str] = mapped_column(server_default="")
    """JSON of what the invoice says where something else was typed, by field; empty if they agree."""
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"))
    seller_told: Mapped[str] = column_property(
        redacted_columns.redact_column(seller, "project", project_id, "project.receipts", "said")
    )
    title_told: Mapped[str] = column_property(
        redacted_columns.redact_column(title, "project", project_id, "project.receipts", "said")
    )

    @property
    def charged(self) -> Money:
        """The part of the receipt that falls to this project."""
        return self.share or self.amount


never_deleted("purchase_receipt")
add_check_trigger(
    "purchase_receipt_no_update",
    "purchase_receipt",
    when="UPDATE",
    sqlite_if="NEW.amount <> OLD.amount OR NEW.payment_id <> OLD.payment_id OR NEW.project_id <> OLD.project_id OR "
    "COALESCE(NEW.share, 0) <> COALESCE(OLD.share, 0) OR "
    + build_uncorrected_sql("receipt", "OLD.id", clerical=True),
)

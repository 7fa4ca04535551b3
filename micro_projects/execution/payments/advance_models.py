"""The model for unearned advances that replaced contractors must repay (X3)."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class AdvanceOwed(Base):
    """The unearned advance of an ended contract; outstanding until `returned_at` is set."""

    __tablename__ = "advance_owed"
    __table_args__ = (
        CheckConstraint("amount > 0", name="amount"),
        CheckConstraint("(returned_at IS NULL) = (recorded_by IS NULL)", name="returned"),
    )

    contract_id: Mapped[int] = mapped_column(ForeignKey("contract.id"), primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), index=True)
    amount: Mapped[Money]
    """The amount first demanded; later reversals reduce it (see `advance_actions.owed_back`)."""
    since: Mapped[datetime]
    due_at: Mapped[datetime]
    returned_at: Mapped[datetime | None]
    recorded_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))


never_deleted("advance_owed")
# A repaid advance can become owed again only if that repayment entry is reversed.
add_check_trigger(
    "advance_owed_fixed",
    "advance_owed",
    when="UPDATE",
    sqlite_if=(
        "NEW.amount <> OLD.amount OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id "
        "OR (OLD.returned_at IS NOT NULL AND (NEW.returned_at IS NOT NULL OR NOT EXISTS (SELECT 1 FROM strike s "
        "JOIN posting p ON p.cycle_id = s.cycle_id AND p.number = s.number "
        "JOIN posting k ON k.act = 'strike' AND k.voucher_id = p.id WHERE s.contract_id = OLD.contract_id "
        "AND p.act = 'reclaim' AND p.subject_id = OLD.project_id AND p.at = OLD.returned_at)))"
    ),
)
# X3: an advance is owed only under an ended contract, and never more than was paid.
add_check_trigger(
    "advance_owed_paid",
    "advance_owed",
    when="INSERT",
    sqlite_if=(
        "NEW.amount > (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r "
        "JOIN contract c ON c.id = r.contract_id WHERE c.id = NEW.contract_id "
        "AND c.ended_at IS NOT NULL AND r.kind = 'advance' AND r.state = 'released')"
    ),
)

"""Models for repayments and write-offs of an unearned advance."""

from __future__ import annotations

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class Repayment(Base):
    """All or part of an unearned advance that came back. Older repayments, always in full, have no row."""

    __tablename__ = "advance_repayment"
    __table_args__ = (CheckConstraint("amount > 0", name="amount"),)

    posting_id: Mapped[int] = mapped_column(ForeignKey("posting.id"), primary_key=True)
    """The first of its postings; contributors' shares follow."""
    contract_id: Mapped[int] = mapped_column(ForeignKey("contract.id"), index=True)
    amount: Mapped[Money]
    received_on: Mapped[date | None] = mapped_column(default=None)
    """The real day, if one was typed."""


class WriteOff(Base):
    """A decision by two people to stop pursuing a debt (核销). The money stays in the ledger as paid."""

    __tablename__ = "debt_write_off"
    __table_args__ = (
        CheckConstraint("amount > 0", name="amount"),
        CheckConstraint("reason <> ''", name="reason"),
        CheckConstraint("decided_by <> proposed_by OR NOT confirmed", name="two_people"),
        CheckConstraint(
            "(decided_at IS NULL) = (confirmed IS NULL) AND (decided_at IS NULL) = (decided_by IS NULL)",
            name="decided",
        ),
        Index(
            "uq_debt_write_off_open",
            "contract_id",
            unique=True,
            sqlite_where=text("decided_at IS NULL"),
            postgresql_where=text("decided_at IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    contract_id: Mapped[int] = mapped_column(ForeignKey("contract.id"), index=True)
    amount: Mapped[Money]
    reason: Mapped[str]
    proposed_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    proposed_at: Mapped[datetime]
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None]
    confirmed: Mapped[bool | None]
    """None until decided; False if it was rejected, or the debt changed first."""


append_only("advance_repayment")
never_deleted("debt_write_off")
# Invariant 8: no more comes back than was advanced and not earned.
add_check_trigger(
    "advance_repayment_within",
    "advance_repayment",
    when="INSERT",
    sqlite_if=(
        "NEW.amount + (SELECT COALESCE(SUM(b.amount), 0) FROM advance_repayment b "
        "WHERE b.contract_id = NEW.contract_id "
        "AND NOT EXISTS (SELECT 1 FROM posting k WHERE k.act = 'strike' AND k.voucher_id = b.posting_id)) "
        "> (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id "
        "AND r.kind = 'advance' AND r.state = 'released') - (SELECT c.advance * (SELECT COALESCE(SUM(m.weight), 0) "
        "FROM milestone m WHERE m.contract_id = c.id AND m.state = 'verified') / 100 "
        "FROM contract c WHERE c.id = NEW.contract_id)"
    ),
)
add_check_trigger(
    "debt_write_off_starts", "debt_write_off", when="INSERT", sqlite_if="NEW.decided_at IS NOT NULL"
)
add_check_trigger(
    "debt_write_off_fixed",
    "debt_write_off",
    when="UPDATE",
    sqlite_if=(
        "OLD.decided_at IS NOT NULL OR NEW.contract_id <> OLD.contract_id OR NEW.amount <> OLD.amount "
        "OR NEW.reason <> OLD.reason OR NEW.proposed_by <> OLD.proposed_by"
    ),
)
# Invariant 8: repaid or unallocated money is added only to a project whose contractor was replaced.
add_check_trigger(
    "posting_refill",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act IN ('reclaim', 'supplement') "
        "AND (SELECT kind FROM ledger_account WHERE id = NEW.debit_id) = 'committed' "
        "AND (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) IN ('paid', 'pool') "
        "AND NOT EXISTS (SELECT 1 FROM contract c WHERE c.project_id = NEW.subject_id AND c.ended_at IS NOT NULL)"
    ),
)

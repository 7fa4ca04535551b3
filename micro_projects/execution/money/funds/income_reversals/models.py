"""The model and triggers for reversals of income entries. Only confirmed reversals have postings."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, text
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class IncomeReversal(Base):
    """A reversal (冲销) of an income entry. Each of its postings has the reversed posting as its voucher."""

    __tablename__ = "strike"
    __table_args__ = (
        CheckConstraint("amount > 0", name="amount"),
        CheckConstraint("reason <> ''", name="reason"),
        CheckConstraint("decided_by <> proposed_by OR NOT confirmed", name="two_people"),
        CheckConstraint(
            "(decided_at IS NULL) = (confirmed IS NULL) AND (decided_at IS NULL) = (decided_by IS NULL)",
            name="decided",
        ),
        Index("ix_strike_cycle_id_number", "cycle_id", "number"),
        Index(
            "ix_strike_open",
            "cycle_id",
            sqlite_where=text("decided_at IS NULL"),
            postgresql_where=text("decided_at IS NULL"),
        ),
        Index(
            "uq_strike_once",
            "cycle_id",
            "number",
            unique=True,
            sqlite_where=text("confirmed IS NULL OR confirmed"),
            postgresql_where=text("confirmed IS NULL OR confirmed"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"))
    number: Mapped[int]
    """The number of the entry's first posting."""
    last_number: Mapped[int]
    amount: Mapped[Money]
    """The amount recorded as received."""
    contract_id: Mapped[int | None] = mapped_column(ForeignKey("contract.id"), index=True)
    """For a repaid advance, the contract it was paid under."""
    reason: Mapped[str] = mapped_column()
    proposed_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    proposed_at: Mapped[datetime]
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None] = mapped_column()
    confirmed: Mapped[bool | None]
    """None until decided; False leaves the entry valid."""
    decided_reason: Mapped[str | None]
    reason_told: Mapped[str] = column_property(
        redacted_columns.redact_column_among(reason, "money.strike", LogEntry.issued_at == decided_at)
    )


def unstruck(move: str) -> str:
    """Return trigger SQL testing that the pledge movement with table alias `move` has not been reversed."""
    return (
        "NOT EXISTS (SELECT 1 FROM posting q "  # noqa: S608  # nosec B608 - ours
        "JOIN posting k ON k.act IN ('strike', 'cover') AND k.voucher_id = q.id "
        f"WHERE q.act = {move}.act AND q.voucher_id = {move}.id)"
    )


never_deleted("strike")
add_check_trigger("strike_starts", "strike", when="INSERT", sqlite_if="NEW.decided_at IS NOT NULL")
add_check_trigger(
    "strike_fixed",
    "strike",
    when="UPDATE",
    sqlite_if=(
        "OLD.decided_at IS NOT NULL OR NEW.cycle_id <> OLD.cycle_id OR NEW.number <> OLD.number "
        "OR NEW.last_number <> OLD.last_number OR NEW.amount <> OLD.amount OR NEW.reason <> OLD.reason "
        "OR NEW.proposed_by <> OLD.proposed_by OR NEW.proposed_at <> OLD.proposed_at "
        "OR COALESCE(NEW.contract_id, 0) <> COALESCE(OLD.contract_id, 0)"
    ),
)
# A reversal posting must exactly mirror a posting of its confirmed entry. It cannot undo money matched to a
# bank line or included in a payment order, nor a contribution already used to compute a contract or refund.
# A repayment that its project no longer holds comes from the pool, as far as `posting_within_approval` allows.
add_check_trigger(
    "posting_struck",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act = 'strike' AND NOT EXISTS (SELECT 1 FROM posting p JOIN strike s ON s.cycle_id = p.cycle_id "
        "AND p.number BETWEEN s.number AND s.last_number "
        "JOIN posting f ON f.cycle_id = s.cycle_id AND f.number = s.number "
        "WHERE p.id = NEW.voucher_id AND s.confirmed AND ((f.act IN ('contribute', 'top_up', 'gift', 'cut', 'remit') "
        "AND p.id = f.id) OR (f.act = 'reclaim' AND p.act IN ('reclaim', 'return', 'unspent') AND p.at = f.at)) "
        "AND p.subject_id = NEW.subject_id "
        "AND p.amount = NEW.amount AND p.credit_id = NEW.debit_id AND (p.debit_id = NEW.credit_id "
        "OR (p.act = 'reclaim' AND (SELECT kind FROM ledger_account WHERE id = p.debit_id) = 'committed' "
        "AND (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'pool' "
        "AND NOT EXISTS (SELECT 1 FROM posting k WHERE k.act = 'strike' AND k.voucher_id = p.id))) "
        "AND NOT EXISTS (SELECT 1 FROM bank_match m WHERE m.posting_id = p.id AND m.undone_at IS NULL) "
        "AND NOT EXISTS (SELECT 1 FROM ordered_payment o WHERE p.act = 'reclaim' AND o.refund_id = p.voucher_id "
        "AND o.dropped_at IS NULL) AND NOT EXISTS (SELECT 1 FROM posting l WHERE p.act = 'contribute' "
        "AND l.subject_id = p.subject_id AND l.id > p.id AND l.act IN ('contract', 'reduce', 'settle', 'terminate')))"
    ),
)
# Reversed postings and their reversals never went through the bank, so no bank line may be matched to them.
add_check_trigger(
    "bank_match_standing",
    "bank_match",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM posting k WHERE k.id = NEW.posting_id AND k.act = 'strike') "
        "OR EXISTS (SELECT 1 FROM posting k WHERE k.act = 'strike' AND k.voucher_id = NEW.posting_id)"
    ),
)
# Invariant 8: without a supplement, a project takes from the pool no more than it has given back.
add_check_trigger(
    "posting_within_approval",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act IN ('strike', 'correct', 'cover') AND NEW.subject_id <> NEW.cycle_id "
        "AND (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'pool' "
        "AND NEW.amount > (SELECT COALESCE(SUM(CASE WHEN p.debit_id = NEW.credit_id THEN p.amount "
        "WHEN p.credit_id = NEW.credit_id AND p.act IN ('strike', 'correct', 'cover') THEN -p.amount ELSE 0 END), 0) "
        "FROM posting p WHERE p.subject_id = NEW.subject_id)"
    ),
)

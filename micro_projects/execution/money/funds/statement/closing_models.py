"""The model for closed months and years, and triggers that guard closed periods and carry-overs."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, ForeignKeyConstraint, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only
from micro_projects.extensions import Base


class Closing(Base):
    """A closed month or year of a cycle's ledger (结账), linked to its statement in the public log."""

    __tablename__ = "closing"
    __table_args__ = (
        ForeignKeyConstraint(["log_id", "index"], ["log_entry.log_id", "log_entry.index"]),
        UniqueConstraint("cycle_id", "kind", "starts_at"),
        Index(
            "uq_closing_year",
            "cycle_id",
            unique=True,
            sqlite_where=text("kind = 'year'"),
            postgresql_where=text("kind = 'year'"),
        ),
        CheckConstraint("kind IN ('month','year')", name="kind"),
        CheckConstraint("ends_at >= starts_at", name="dates"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"))
    kind: Mapped[str]
    starts_at: Mapped[datetime]
    ends_at: Mapped[datetime]
    """The exclusive end of the period."""
    log_id: Mapped[int]
    index: Mapped[int]


append_only("closing")
add_check_trigger(
    "posting_closed",
    "posting",
    when="INSERT",
    sqlite_if="EXISTS (SELECT 1 FROM closing c WHERE c.cycle_id = NEW.cycle_id AND NEW.at < c.ends_at)",
)
# A carry-over must be received once, in full, by a later cycle of the same community.
add_check_trigger(
    "posting_brought",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act = 'bring' AND (EXISTS (SELECT 1 FROM posting p "
        "WHERE p.act = 'bring' AND p.voucher_id = NEW.voucher_id) "
        "OR NOT EXISTS (SELECT 1 FROM ledger_account a JOIN cycle c ON c.id = a.cycle_id "
        "JOIN subject s ON s.id = c.id JOIN cycle n ON n.id = NEW.cycle_id JOIN subject t ON t.id = n.id "
        "WHERE a.cycle_id = NEW.voucher_id AND a.kind = 'carried' AND a.balance = NEW.amount "
        "AND t.place_id = s.place_id AND n.year > c.year))"
    ),
)

"""The model and triggers for instalments."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.disclosure.corrections.models import build_fixed_sql
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class Instalment(Base):
    """A part of the year's grant that has reached the community (拨款到账)."""

    __tablename__ = "instalment"
    __table_args__ = (
        UniqueConstraint("cycle_id", "number"),
        CheckConstraint("amount > 0", name="amount"),
        CheckConstraint("decided_by <> recorded_by OR NOT confirmed", name="two_people"),
        CheckConstraint(
            "(decided_at IS NULL) = (confirmed IS NULL) AND (decided_at IS NULL) = (decided_by IS NULL)",
            name="decided",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"))
    """The year's first batch, which stands for the year as in its account."""
    number: Mapped[int]
    """Sequential within the year, from 1."""
    amount: Mapped[Money]
    happened_on: Mapped[date]
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"))
    """The scan, which is not public."""
    recorded_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    recorded_at: Mapped[datetime]
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None]
    confirmed: Mapped[bool | None]
    """None until decided; False if it was sent back, and so never public."""
    is_withdrawn: Mapped[bool] = mapped_column(default=False)


never_deleted("instalment")
add_check_trigger("instalment_starts", "instalment", when="INSERT", sqlite_if="NEW.decided_at IS NOT NULL")
_CORRECTED = build_fixed_sql("instalment", {"instalment": "OLD.id"}, "", "amount happened_on is_withdrawn")
add_check_trigger(
    "instalment_fixed",
    "instalment",
    when="UPDATE",
    sqlite_if=(
        f"(OLD.decided_at IS NOT NULL AND {_CORRECTED}) OR (OLD.decided_at IS NULL AND (NEW.amount <> OLD.amount "
        "OR NEW.happened_on <> OLD.happened_on OR NEW.cycle_id <> OLD.cycle_id OR NEW.file_id <> OLD.file_id "
        "OR NEW.recorded_by <> OLD.recorded_by OR NEW.recorded_at <> OLD.recorded_at))"
    ),
)

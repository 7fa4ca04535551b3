"""The table of corrections."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.indexes import index_where
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base


class Correction(Base):
    """A correction (更正). Once it is decided, its prose is kept only in the log, where it can be redacted."""

    __tablename__ = "correction"
    __table_args__ = (
        UniqueConstraint("code", "number"),
        CheckConstraint("NOT accepted OR decided_by IS NOT NULL", name="decided"),
        CheckConstraint("NOT accepted OR is_clerical OR decided_by <> requested_by", name="two_people"),
        index_where("ix_correction_open", "decided_at IS NULL", "place_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str]
    """The code of the notice, proposal, project, session or batch."""
    number: Mapped[int]
    kind: Mapped[str]
    record_id: Mapped[int]
    record_number: Mapped[int]
    subject_id: Mapped[int] = mapped_column(ForeignKey("subject.id"), index=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    changes: Mapped[str]
    """JSON: each changed field's [old, new] by name."""
    reason: Mapped[str]
    is_clerical: Mapped[bool]
    confirmers: Mapped[str]
    """The roles that may confirm it, separated by spaces."""
    barred: Mapped[str]
    """The ids of the people who may not, separated by spaces."""
    requested_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    requested_at: Mapped[datetime]
    due_at: Mapped[datetime]
    accepted: Mapped[bool] = mapped_column(default=False)
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None]
    """Set last: between `accepted` and this, triggers let the record change (`db.triggers.build_uncorrected_sql`)."""
    log_id: Mapped[int | None] = mapped_column(ForeignKey("log.id"))
    log_index: Mapped[int | None]

    @property
    def confirming_roles(self) -> frozenset[str]:
        return frozenset(self.confirmers.split())

    @property
    def barred_ids(self) -> frozenset[int]:
        return frozenset(map(int, self.barred.split()))


never_deleted("correction")
add_check_trigger(
    "correction_fixed",
    "correction",
    when="UPDATE",
    sqlite_if="OLD.decided_at IS NOT NULL OR NEW.requested_by <> OLD.requested_by OR NEW.kind <> OLD.kind "
    "OR NEW.record_id <> OLD.record_id OR NEW.is_clerical <> OLD.is_clerical "
    "OR (NEW.changes <> OLD.changes AND NEW.decided_at IS NULL)",
)

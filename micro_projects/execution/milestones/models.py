"""The photos and documents of a milestone: added one after the other, handed in together, then as they are for ever."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import guard, never_deleted
from micro_projects.extensions import Base


class EvidenceFile(Base):
    """One photo or document (佐证附件). Not handed in yet, only the contractor and the offices see it."""

    __tablename__ = "evidence_file"
    __table_args__ = (
        CheckConstraint("(lon IS NULL) = (lat IS NULL)", name="spot"),
        CheckConstraint("evidence_id IS NULL OR withdrawn_at IS NULL", name="handed_in"),
    )

    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), primary_key=True)
    milestone_id: Mapped[int] = mapped_column(ForeignKey("milestone.id"), index=True)
    evidence_id: Mapped[int | None] = mapped_column(ForeignKey("evidence.id"), index=True)
    """With which showing it was handed in."""
    taken_at: Mapped[datetime | None]
    """As the photo itself says; none when it says nothing."""
    lon: Mapped[int | None]
    """Millionths of a degree; only when whoever added it ticked that."""
    lat: Mapped[int | None]
    withdrawn_at: Mapped[datetime | None]
    """Taken out again before it was handed in."""


never_deleted("evidence_file")
guard(
    "evidence_file_fixed",
    "evidence_file",
    when="UPDATE",
    sqlite_if=(
        "OLD.evidence_id IS NOT NULL OR OLD.withdrawn_at IS NOT NULL OR NEW.file_id <> OLD.file_id "
        "OR NEW.milestone_id <> OLD.milestone_id OR COALESCE(NEW.lon, 0) <> COALESCE(OLD.lon, 0) "
        "OR COALESCE(NEW.lat, 0) <> COALESCE(OLD.lat, 0) "
        "OR (NEW.taken_at IS NULL) <> (OLD.taken_at IS NULL) OR NEW.taken_at <> OLD.taken_at"
    ),
)

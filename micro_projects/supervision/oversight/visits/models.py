"""Database models for site visits."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint, false
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.text_copies import CorrectedInPlace, declare_part
from micro_projects.db.triggers import add_check_trigger, append_only
from micro_projects.db.user_text import UserText
from micro_projects.disclosure.corrections.models import correct_only
from micro_projects.disclosure.masks.rules import PLACEHOLDERS
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.project.updates.rules import STATUSES
from micro_projects.extensions import Base


class Inspection(CorrectedInPlace, Base):
    """A supervisor's site visit (查看), or an update: one sentence, perhaps with a photo."""

    __tablename__ = "inspection"
    __table_args__ = (UniqueConstraint("project_id", "number"),)
    CORRECTED_AS = ("update",)

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str] = mapped_column(unique=True)
    """Such as ``FT-LH-2026-001-V1``."""
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    number: Mapped[int]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime] = mapped_column()
    visited_on: Mapped[date]
    shows: Mapped[str] = mapped_column(server_default="")
    """A key of `rules.STAGES` for an update, which checks nothing; empty for a visit with a checklist."""
    by_staff: Mapped[bool] = mapped_column(server_default=false())
    status: Mapped[str] = mapped_column(server_default="")
    """Whether an update says that work `started`, `paused`, `resumed` or `finished`; otherwise empty."""
    resumes_on: Mapped[date | None] = mapped_column(default=None)
    finishes_on: Mapped[date | None] = mapped_column(default=None)
    """Estimates, which bind nobody."""
    fault_id: Mapped[int | None] = mapped_column(ForeignKey("subject.id"), index=True, default=None)
    """The reported fault whose repair it confirms."""
    text: Mapped[UserText] = mapped_column()
    told: Mapped[str] = column_property(
        redacted_columns.redact_column(text, "project", project_id, "inspection", "visit", at=at),
        deferred=True,
    )
    """The text for display, with redaction applied."""

    @property
    def is_hidden(self) -> bool:
        return self.told in PLACEHOLDERS

    @property
    def status_label(self) -> str:
        return STATUSES.get(self.status, "")


class InspectionItem(Base):
    __tablename__ = "inspection_item"
    __table_args__ = (CheckConstraint("found IN ('yes','no','unseen')", name="found"),)

    inspection_id: Mapped[int] = mapped_column(ForeignKey("inspection.id"), primary_key=True)
    item: Mapped[str] = mapped_column(primary_key=True)
    """A key of `rules.CHECKS`."""
    found: Mapped[str]


class InspectionPhoto(Base):
    __tablename__ = "inspection_photo"

    inspection_id: Mapped[int] = mapped_column(ForeignKey("inspection.id"), primary_key=True)
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), primary_key=True)


declare_part(InspectionPhoto.inspection_id)


for table in ("inspection_item", "inspection_photo"):
    append_only(table)
correct_only("inspection", {"update": "OLD.id"}, "text", "visited_on status resumes_on finishes_on")
# Only the project's serving supervisors can record a visit; the staff only post updates.
add_check_trigger(
    "inspection_by_supervisor",
    "inspection",
    when="INSERT",
    sqlite_if=(
        "NOT (NEW.by_staff AND NEW.shows <> '') "
        "AND NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.project_id = NEW.project_id "
        "AND s.person_id = NEW.by_id AND s.state = 'serving')"
    ),
)

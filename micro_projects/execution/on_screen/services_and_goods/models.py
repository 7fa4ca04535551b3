"""The sessions held and the goods delivered under a milestone."""

from datetime import date

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.text_copies import declare_copy
from micro_projects.db.triggers import add_check_trigger, build_uncorrected_sql, never_deleted
from micro_projects.db.user_text import CopiedText
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.activities.models import Activity
from micro_projects.extensions import Base


class DeliveryLine(Base):
    """A session with its attendance, or an item with its count. Only a milestone's latest submission counts."""

    __tablename__ = "delivery_line"
    __table_args__ = (CheckConstraint("quantity > 0", name="quantity"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), index=True)
    evidence_id: Mapped[int] = mapped_column(ForeignKey("evidence.id"))
    delivered_on: Mapped[date]
    title: Mapped[CopiedText] = mapped_column()
    quantity: Mapped[int]
    sheet_file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    """A session's sign-in sheet, which is never public."""
    title_told: Mapped[str] = column_property(
        redacted_columns.redact_column(title, "project", project_id, "project.delivered", "said")
    )


declare_copy(DeliveryLine.title, key=DeliveryLine.project_id)
declare_copy(DeliveryLine.title, key=DeliveryLine.project_id, source=Activity.project_id)


never_deleted("delivery_line")
add_check_trigger(
    "delivery_line_no_update",
    "delivery_line",
    when="UPDATE",
    sqlite_if="NEW.project_id <> OLD.project_id OR NEW.evidence_id <> OLD.evidence_id OR NEW.title <> OLD.title "
    "OR NEW.delivered_on <> OLD.delivered_on OR COALESCE(NEW.sheet_file_id, 0) <> COALESCE(OLD.sheet_file_id, 0) OR "
    + build_uncorrected_sql("quantities", "OLD.project_id"),
)

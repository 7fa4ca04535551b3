"""The database model for supervisors' final reports."""

from datetime import datetime
from typing import Any

from sqlalchemy import CheckConstraint, ColumnElement, ForeignKey, column, select, table
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only
from micro_projects.db.user_text import UserText
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import Base


def _redact_report_part(text: Any, part: str, supervisor_id: Any, at: Any) -> ColumnElement[str]:
    seat = table("supervisor", column("id"), column("project_id"))  # avoids a circular import
    project_id = (
        select(seat.c.project_id).where(seat.c.id == supervisor_id).correlate_except(seat).scalar_subquery()
    )
    return redacted_columns.redact_column(text, "project", project_id, "supervision.report", part, at=at)


class SupervisorReport(Base):
    """A supervisor's immutable final report (监督小结)."""

    __tablename__ = "supervisor_report"
    __table_args__ = (CheckConstraint("looked <> '' AND good <> '' AND wrong <> ''", name="whole"),)

    supervisor_id: Mapped[int] = mapped_column(ForeignKey("supervisor.id"), primary_key=True)
    looked: Mapped[UserText] = mapped_column()
    """What they looked at."""
    good: Mapped[UserText] = mapped_column()
    wrong: Mapped[UserText] = mapped_column()
    """What was not good."""
    at: Mapped[datetime] = mapped_column()
    looked_told: Mapped[str] = column_property(_redact_report_part(looked, "looked", supervisor_id, at))
    good_told: Mapped[str] = column_property(_redact_report_part(good, "good", supervisor_id, at))
    wrong_told: Mapped[str] = column_property(_redact_report_part(wrong, "wrong", supervisor_id, at))


append_only("supervisor_report")
# Only someone who has served can write a report.
add_check_trigger(
    "supervisor_report_served",
    "supervisor_report",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.id = NEW.supervisor_id AND s.holding_id IS NOT NULL)"
    ),
)

"""The model for pauses of work, with their reasons and expected and actual ends (X5)."""

from datetime import date, datetime, time

from sqlalchemy import CheckConstraint, ForeignKey, Index, case, text
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.on_screen.settlement.models import reason_withheld
from micro_projects.extensions import Base
from micro_projects.web.formatting import ZONE


class Pause(Base):
    """A pause of a project's work (暂停). The current one has no `resumed_at`."""

    __tablename__ = "project_pause"
    __table_args__ = (
        Index("ix_project_pause_project_id", "project_id"),
        Index(
            "uq_project_pause_open",
            "project_id",
            unique=True,
            sqlite_where=text("resumed_at IS NULL"),
            postgresql_where=text("resumed_at IS NULL"),
        ),
        CheckConstraint("(resumed_at IS NULL) = (resumed_by IS NULL)", name="resumed"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    reason: Mapped[str] = mapped_column()
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime] = mapped_column()
    until_on: Mapped[date]
    """The expected resumption date; after it, the pause is overdue."""
    resumed_at: Mapped[datetime | None] = mapped_column()
    resumed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    resumed_reason: Mapped[str | None] = mapped_column()
    days: Mapped[int | None]
    """The number of days by which unfinished deadlines were extended."""
    paused_on: Mapped[date | None] = mapped_column(default=None)
    resumed_on: Mapped[date | None] = mapped_column(default=None)
    """The real days. Without one, the entry's own day counts."""
    reason_told: Mapped[str] = column_property(
        redacted_columns.redact_column(reason, "project", project_id, "project.suspend", "facts", at=at)
    )
    resumed_reason_told: Mapped[str | None] = column_property(
        case(
            (reason_withheld(resumed_reason, project_id), redacted_columns.WITHHELD),
            else_=redacted_columns.redact_column(
                resumed_reason, "project", project_id, "project.resume", "facts", at=resumed_at
            ),
        ),
        deferred=True,
    )

    @property
    def began_at(self) -> datetime:
        """When work stopped, and with it the contractor's delay."""
        return datetime.combine(self.paused_on, time(), ZONE) if self.paused_on else self.at


never_deleted("project_pause")
add_check_trigger(
    "project_pause_fixed",
    "project_pause",
    when="UPDATE",
    sqlite_if=(
        "OLD.resumed_at IS NOT NULL OR NEW.project_id <> OLD.project_id OR NEW.reason <> OLD.reason "
        "OR NEW.at <> OLD.at OR NEW.until_on <> OLD.until_on OR NEW.paused_on <> OLD.paused_on "
        "OR (NEW.paused_on IS NULL) <> (OLD.paused_on IS NULL)"
    ),
)
# X5: a project can be suspended only with an open pause row, and resumed only after that row is closed.
_LASTS = "EXISTS (SELECT 1 FROM project_pause s WHERE s.project_id = NEW.id AND s.resumed_at IS NULL)"
add_check_trigger(
    "project_suspended_because",
    "project",
    when="UPDATE",
    columns="state",
    sqlite_if=f"OLD.state = 'executing' AND NEW.state = 'suspended' AND NOT {_LASTS}",
)
add_check_trigger(
    "project_resumed_because",
    "project",
    when="UPDATE",
    columns="state",
    sqlite_if=f"OLD.state = 'suspended' AND NEW.state IN ('executing', 'procuring') AND {_LASTS}",
)

"""The tables of reports about missing or damaged printed notices."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.disclosure.boards.rules import WHAT
from micro_projects.extensions import Base

_DAMAGE_KINDS_SQL = ", ".join(f"'{kind}'" for kind in WHAT)


class DamageReport(Base):
    """A report that a posted notice is missing or damaged, pending until a worker confirms or dismisses it."""

    __tablename__ = "sheet_down"
    __table_args__ = (
        CheckConstraint(f"what IN ({_DAMAGE_KINDS_SQL})", name="what"),
        CheckConstraint(
            "(found IS NULL) = (seen_at IS NULL) AND (found IS NULL) = (seen_by IS NULL)", name="seen"
        ),
        CheckConstraint("seen_at IS NULL OR seen_at >= told_at", name="order"),
        Index(
            "uq_sheet_down_found",
            "report_id",
            unique=True,
            sqlite_where=text("found = 1"),
            postgresql_where=text("found"),
        ),
        Index(
            "uq_sheet_down_hint",
            "report_id",
            "told_by",
            unique=True,
            sqlite_where=text("found IS NULL"),
            postgresql_where=text("found IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    report_id: Mapped[int] = mapped_column(ForeignKey("posting_report.id"), index=True)
    """The posting report that identifies the printed copy."""
    what: Mapped[str]
    told_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    told_at: Mapped[datetime]
    """When it was reported. If confirmed, the copy counts as down from this time."""
    seen_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    seen_at: Mapped[datetime | None]
    found: Mapped[bool | None]
    """Whether the worker confirmed the report; None while it is pending."""


never_deleted("sheet_down")
add_check_trigger(
    "sheet_down_fixed",
    "sheet_down",
    when="UPDATE",
    sqlite_if=(
        "OLD.found IS NOT NULL OR NEW.report_id <> OLD.report_id OR NEW.what <> OLD.what "
        "OR NEW.told_by <> OLD.told_by OR NEW.told_at <> OLD.told_at"
    ),
)


class AbsenceReport(Base):
    """A report that a notice was on no board while no posting was registered. No earlier posting is then believed."""

    __tablename__ = "sheet_absent"

    notice_id: Mapped[int] = mapped_column(ForeignKey("notice.id"), primary_key=True)
    told_by: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    told_at: Mapped[datetime]


append_only("sheet_absent")

"""Models for acceptances, checklist items, their history and residents' feedback (X8)."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ColumnElement, ForeignKey, UniqueConstraint, false
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.text_copies import CorrectedInPlace, NeverSent
from micro_projects.db.triggers import (
    add_check_trigger,
    append_only,
    build_uncorrected_sql,
    enforce_transitions,
    never_deleted,
)
from micro_projects.db.user_text import UserText
from micro_projects.disclosure.corrections.models import correct_only
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.on_screen.acceptance.rules import ITEM
from micro_projects.extensions import Base


class Acceptance(Base):
    """One acceptance (验收): requested by the contractor, co-signed by a supervisor and confirmed by the officer."""

    __tablename__ = "acceptance"
    __table_args__ = (
        UniqueConstraint("project_id", "number"),
        CheckConstraint("because IN ('','substance','procedure')", name="because"),
        CheckConstraint("cosigned_by IS NULL OR cosigned_by <> requested_by", name="cosigner"),
        CheckConstraint(
            "confirmed_by IS NULL OR (cosigned_by IS NOT NULL AND confirmed_by <> cosigned_by "
            "AND confirmed_by <> requested_by)",
            name="confirmer",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    number: Mapped[int]
    because: Mapped[str]
    """Outcome of the upheld objection that caused this repeat acceptance; empty for the first."""
    text: Mapped[UserText]
    requested_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    requested_at: Mapped[datetime]
    before_file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    after_file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    failed_at: Mapped[datetime | None]
    """When the acceptance was first sent back for rectification."""
    cosigned_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    cosigned_at: Mapped[datetime | None]
    confirmed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    confirmed_at: Mapped[datetime | None]
    maintainer: Mapped[str | None]
    """The organisation that maintains the finished work (管养单位), or the custodian of goods; empty for a service."""
    signed_by: Mapped[str | None]
    """The person who signed the handover for the maintainer."""
    signed_on: Mapped[date | None]
    in_use_on: Mapped[date | None]
    accepted_on: Mapped[date | None] = mapped_column(default=None)
    """The real day of the confirmed acceptance, if one was typed."""
    participants_asked: Mapped[int | None] = mapped_column(default=None)
    """For a service: how many participants gave feedback."""
    participants_satisfied: Mapped[int | None] = mapped_column(default=None)

    @classmethod
    def did_not_pass(cls) -> ColumnElement[bool]:
        """Return a SQL condition for acceptances that needed rectification, after a failed item or an objection."""
        return cls.failed_at.is_not(None) | (cls.because == "substance")


class CheckItem(HasState, Base):
    """One item of an acceptance checklist (验收项), with its state."""

    __tablename__ = "check_item"
    __table_args__ = (UniqueConstraint("acceptance_id", "number"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    acceptance_id: Mapped[int] = mapped_column(ForeignKey("acceptance.id"))
    number: Mapped[int]
    text: Mapped[str]
    """A translatable message id, or a milestone's title."""
    pictured: Mapped[bool]
    """Whether a photo is required when the item fails and when it is rectified."""
    due_at: Mapped[datetime | None]
    """The contractor's deadline to rectify the item after it failed."""
    done_at: Mapped[datetime | None] = mapped_column(default=None)
    """The end of the day on which it was really last rectified, if that was before this was reported."""


class CheckItemEvent(CorrectedInPlace, Base):
    """A history entry of a checklist item: an inspection result or the contractor's rectification."""

    __tablename__ = "check_turn"
    __table_args__ = (
        CheckConstraint("kind IN ('passed','not_applicable','failed','answered')", name="kind"),
        CheckConstraint("kind NOT IN ('failed','answered') OR text <> ''", name="said"),
    )
    CORRECTED_AS = ("fault",)

    id: Mapped[int] = mapped_column(primary_key=True)
    item_id: Mapped[int] = mapped_column(ForeignKey("check_item.id"), index=True)
    kind: Mapped[str] = mapped_column()
    text: Mapped[UserText] = mapped_column()
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime] = mapped_column()
    checked_on: Mapped[date | None] = mapped_column(default=None)
    """The real day of an inspection, if one was typed."""
    text_told: Mapped[str] = column_property(
        redacted_columns.redact_column(
            text,
            "project",
            redacted_columns.select_by_id(
                Acceptance.project_id, redacted_columns.select_by_id(CheckItem.acceptance_id, item_id)
            ),
            "project.rectify",
            "said",
            kind == "failed",
            LogEntry.issued_at >= at,
        )
    )
    reason_told: Mapped[str] = column_property(
        redacted_columns.redact_column(
            text,
            "project",
            redacted_columns.select_by_id(
                Acceptance.project_id, redacted_columns.select_by_id(CheckItem.acceptance_id, item_id)
            ),
            "notice.E3",
            "said",
        )
    )
    """Why the item does not apply, as published in the acceptance notice."""


class Impression(NeverSent, Base):
    """A resident's feedback on the finished work in use (使用感受). It is not a vote."""

    __tablename__ = "impression"
    __table_args__ = (CheckConstraint("text <> ''", name="said"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), index=True)
    author_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    fault: Mapped[bool]
    """Whether the feedback reports a fault and therefore needs a reply."""
    text: Mapped[UserText]
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    at: Mapped[datetime]
    by_staff: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether a worker entered it in the resident's name."""


class ImpressionAnswer(Base):
    __tablename__ = "impression_answer"
    __table_args__ = (CheckConstraint("text <> ''", name="said"),)

    impression_id: Mapped[int] = mapped_column(ForeignKey("impression.id"), primary_key=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    text: Mapped[UserText]
    at: Mapped[datetime]


for table in ("acceptance", "check_item"):
    never_deleted(table)
for table in ("impression", "impression_answer"):
    append_only(table)
correct_only("check_turn", {"fault": "OLD.id"}, "text")
enforce_transitions("check_item", ITEM)
_SIGNED = (
    "project_id number because text requested_by requested_at failed_at cosigned_by cosigned_at confirmed_by "
    "confirmed_at maintainer signed_by signed_on in_use_on accepted_on participants_asked participants_satisfied"
).split()
# Once confirmed, only its photos change, and only by a correction.
add_check_trigger(
    "acceptance_fixed",
    "acceptance",
    when="UPDATE",
    sqlite_if=f"OLD.confirmed_at IS NOT NULL AND ({build_uncorrected_sql('photos', 'OLD.project_id')} OR "
    + " OR ".join(
        f"NEW.{name} <> OLD.{name} OR (NEW.{name} IS NULL) <> (OLD.{name} IS NULL)" for name in _SIGNED
    )
    + ")",
)
# X8: a checklist cannot be co-signed while an item is unchecked or awaits rectification.
add_check_trigger(
    "acceptance_looked_at",
    "acceptance",
    when="UPDATE",
    sqlite_if=(
        "NEW.cosigned_by IS NOT NULL AND EXISTS (SELECT 1 FROM check_item i WHERE i.acceptance_id = NEW.id "
        "AND i.state NOT IN ('passed','not_applicable'))"
    ),
)
add_check_trigger(
    "check_item_fixed",
    "check_item",
    when="UPDATE",
    sqlite_if=(
        "NEW.text <> OLD.text OR NEW.acceptance_id <> OLD.acceptance_id OR NEW.number <> OLD.number OR EXISTS "
        "(SELECT 1 FROM acceptance a WHERE a.id = OLD.acceptance_id AND a.confirmed_at IS NOT NULL)"
    ),
)
# A visible fault and its rectification each require a photo.
add_check_trigger(
    "check_turn_pictured",
    "check_turn",
    when="INSERT",
    sqlite_if=(
        "NEW.kind IN ('failed','answered') AND NEW.file_id IS NULL "
        "AND EXISTS (SELECT 1 FROM check_item i WHERE i.id = NEW.item_id AND i.pictured)"
    ),
)
# Invariant 9: whoever requested the acceptance or rectified an item may not inspect it.
add_check_trigger(
    "check_turn_apart",
    "check_turn",
    when="INSERT",
    sqlite_if=(
        "NEW.kind <> 'answered' AND (EXISTS (SELECT 1 FROM check_item i JOIN acceptance a ON a.id = i.acceptance_id "
        "WHERE i.id = NEW.item_id AND a.requested_by = NEW.by_id) OR EXISTS (SELECT 1 FROM check_turn t "
        "WHERE t.item_id = NEW.item_id AND t.kind = 'answered' AND t.by_id = NEW.by_id))"
    ),
)
add_check_trigger(
    "impression_heard",
    "impression",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM project p WHERE p.id = NEW.project_id "
        "AND p.state IN ('acceptance','rectifying','accepted'))"
    ),
)
add_check_trigger(
    "impression_answer_apart",
    "impression_answer",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM impression i WHERE i.id = NEW.impression_id AND i.author_id = NEW.by_id)"
    ),
)

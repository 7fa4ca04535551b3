"""Tables for site visits (现场踏勘): plans, sign-ups, reports and cancellations."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.text_copies import CorrectedInPlace, declare_part
from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.disclosure.corrections.models import correct_only
from micro_projects.extensions import Base
from micro_projects.web.formatting import ZONE


class SiteVisit(CorrectedInPlace, Base):
    """A site visit as announced, or as recorded afterwards. Its outcome is in `VisitReport` or `VisitCancelled`."""

    __tablename__ = "site_visit"
    __table_args__ = (
        Index("ix_site_visit_proposal_id_id", "proposal_id", "id"),
        CheckConstraint("report_due_at > starts_at", name="times"),
        CheckConstraint("meeting <> '' AND leader <> ''", name="said"),
    )
    CORRECTED_AS = ("visit",)

    id: Mapped[int] = mapped_column(primary_key=True)
    token: Mapped[str] = mapped_column(unique=True)
    """Identifier used in URLs."""
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"))
    starts_at: Mapped[datetime]
    meeting: Mapped[UserText]
    """The meeting point."""
    leader: Mapped[str]
    """Public name of the person leading the visit."""
    look_at: Mapped[UserText]
    """What is to be inspected; may be empty."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    report_due_at: Mapped[datetime] = mapped_column(index=True)
    """Deadline for the visit's report."""

    @property
    def was_announced(self) -> bool:
        return self.at < self.starts_at

    @property
    def planned_on(self) -> date:
        return self.starts_at.astimezone(ZONE).date()


class VisitJoin(Base):
    """A sign-up for a site visit. Withdrawing sets `left_at`; signing up again adds a new row."""

    __tablename__ = "site_visit_join"
    __table_args__ = (
        Index(
            "uq_site_visit_join_coming",
            "visit_id",
            "person_id",
            unique=True,
            sqlite_where=text("left_at IS NULL"),
            postgresql_where=text("left_at IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    visit_id: Mapped[int] = mapped_column(ForeignKey("site_visit.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    at: Mapped[datetime]
    left_at: Mapped[datetime | None]


class VisitReport(CorrectedInPlace, Base):
    """The published findings of a site visit, written once."""

    __tablename__ = "site_visit_report"
    __table_args__ = (CheckConstraint("found <> ''", name="said"),)
    CORRECTED_AS = ("visit",)

    visit_id: Mapped[int] = mapped_column(ForeignKey("site_visit.id"), primary_key=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    happened_on: Mapped[date | None]
    """The day of the visit; None in reports that took it to be the announced one."""
    found: Mapped[UserText]
    count: Mapped[int]
    """Number of participants, whether signed up or not."""


class VisitPresent(Base):
    """A participant in a site visit: a person who signed up, or someone else identified by name."""

    __tablename__ = "site_visit_present"
    __table_args__ = (CheckConstraint("(person_id IS NULL) = (name <> '')", name="who"),)

    visit_id: Mapped[int] = mapped_column(ForeignKey("site_visit_report.visit_id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    name: Mapped[str]


class VisitPhoto(Base):
    """A photo from a site visit. Its alt text is stored with the file."""

    __tablename__ = "site_visit_photo"

    visit_id: Mapped[int] = mapped_column(ForeignKey("site_visit_report.visit_id"), primary_key=True)
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), primary_key=True)


declare_part(VisitPhoto.visit_id)


class VisitCancelled(Base):
    __tablename__ = "site_visit_cancelled"
    __table_args__ = (CheckConstraint("reason <> ''", name="said"),)

    visit_id: Mapped[int] = mapped_column(ForeignKey("site_visit.id"), primary_key=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    reason: Mapped[str]


correct_only("site_visit", {"visit": "OLD.id"}, "meeting leader look_at")
correct_only("site_visit_report", {"visit": "OLD.visit_id"}, "found", "count happened_on")
for table in (
    "site_visit_present",
    "site_visit_photo",
    "site_visit_cancelled",
):
    append_only(table)
never_deleted("site_visit_join")
_VISIT = "SELECT 1 FROM site_visit v WHERE v.id = NEW.visit_id"
_CANCELLED = "EXISTS (SELECT 1 FROM site_visit_cancelled c WHERE c.visit_id = NEW.visit_id)"
_REPORTED = "EXISTS (SELECT 1 FROM site_visit_report r WHERE r.visit_id = NEW.visit_id)"
# A report cannot precede the visit, and a visit cannot be both reported and cancelled.
add_check_trigger(
    "site_visit_report_after",
    "site_visit_report",
    when="INSERT",
    sqlite_if=f"NOT EXISTS ({_VISIT} AND v.starts_at <= NEW.at) OR {_CANCELLED}",
)
add_check_trigger("site_visit_cancelled_open", "site_visit_cancelled", when="INSERT", sqlite_if=_REPORTED)
add_check_trigger(
    "site_visit_join_open",
    "site_visit_join",
    when="INSERT",
    sqlite_if=f"NOT EXISTS ({_VISIT} AND v.starts_at > NEW.at) OR {_CANCELLED}",
)
add_check_trigger(
    "site_visit_join_fixed",
    "site_visit_join",
    when="UPDATE",
    sqlite_if=(
        "OLD.left_at IS NOT NULL OR NEW.left_at IS NULL OR NEW.visit_id <> OLD.visit_id "
        "OR NEW.person_id <> OLD.person_id OR NEW.at <> OLD.at"
    ),
)
# Only someone who signed up can be recorded as a participant by person id.
add_check_trigger(
    "site_visit_present_joined",
    "site_visit_present",
    when="INSERT",
    sqlite_if=(
        "NEW.person_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM site_visit_join j "
        "WHERE j.visit_id = NEW.visit_id AND j.person_id = NEW.person_id)"
    ),
)
# A visit photo must be a public file of the visit's own proposal.
add_check_trigger(
    "site_visit_photo_of",
    "site_visit_photo",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM site_visit v JOIN file f ON f.subject_id = v.proposal_id "
        "WHERE v.id = NEW.visit_id AND f.id = NEW.file_id AND f.media = 'image/jpeg' AND f.public)"
    ),
)

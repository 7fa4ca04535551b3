"""Models for contractors (承接单位), their matching hashes, suspensions and changes of representative."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, case, false, text
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.triggers import add_check_trigger, enforce_transitions, never_deleted
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.on_screen.settlement.models import reason_withheld
from micro_projects.execution.project.machine import SUSPENSION
from micro_projects.extensions import Base


class Contractor(Base):
    """A company in the public register, represented by one person's account."""

    __tablename__ = "contractor"

    id: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), unique=True)
    name: Mapped[str]
    credit_code: Mapped[str] = mapped_column(unique=True)
    """The unified social credit code (统一社会信用代码); also used in URLs."""
    address: Mapped[str]
    phone: Mapped[str]
    owner: Mapped[str]
    """The legal representative (法定代表人); public, as in the national company register."""
    holders: Mapped[bytes | None]
    """Shareholders with 25% or more, one per line, encrypted with the representative's data key."""
    registered_at: Mapped[datetime]
    kind: Mapped[str] = mapped_column(default="company", server_default="company")
    """A key of `rules.KINDS`. A `staff` row is the payee of reimbursements and is not listed in the register."""
    on_paper: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether staff may enter its paper documents on its behalf."""


class ContractorMatchHash(Base):
    """A keyed hash of a contractor's current or former name, phone or address, for detecting related parties."""

    __tablename__ = "firm_mark"
    __table_args__ = (
        CheckConstraint("kind IN ('name','phone','address')", name="kind"),
        Index("ix_firm_mark_contractor_id", "contractor_id"),
        Index("ix_firm_mark_mark", "mark"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    contractor_id: Mapped[int] = mapped_column(ForeignKey("contractor.id"))
    kind: Mapped[str]
    mark: Mapped[bytes]
    since: Mapped[datetime]
    until: Mapped[datetime | None]


class Suspension(HasState, Base):
    """A contractor's suspension from quoting (暂停承接), imposed after public notice E7."""

    __tablename__ = "suspension"
    __table_args__ = (
        Index(
            "uq_suspension_once",
            "project_id",
            "contractor_id",
            "ground",
            unique=True,
            sqlite_where=text("state <> 'void'"),
            postgresql_where=text("state <> 'void'"),
        ),
        Index("ix_suspension_contractor_id_ends_at", "contractor_id", "ends_at"),
        CheckConstraint("state <> 'imposed' OR begins_at IS NOT NULL", name="begins"),
        CheckConstraint("(begins_at IS NULL) = (ends_at IS NULL) AND ends_at > begins_at", name="term"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    contractor_id: Mapped[int] = mapped_column(ForeignKey("contractor.id"))
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    ground: Mapped[str]
    """A key of `rules.GROUNDS`."""
    text: Mapped[str] = mapped_column()
    """The public description of what happened."""
    notice_id: Mapped[int] = mapped_column(ForeignKey("notice.id"))
    """The latest E7 notice of the suspension."""
    begins_at: Mapped[datetime | None]
    ends_at: Mapped[datetime | None]
    text_told: Mapped[str] = column_property(
        case(
            (reason_withheld(text, project_id), redacted_columns.WITHHELD),
            else_=redacted_columns.redact_column(text, "project", project_id, "notice.E7", "said"),
        )
    )
    awaits_review: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether an earlier release's scheduler started it and nobody has reviewed it. Until then it is not imposed."""
    review: Mapped[str] = mapped_column(default="", server_default="")
    """The district's public reason for lifting or keeping it."""
    review_told: Mapped[str] = column_property(
        redacted_columns.redact_column(review, "project", project_id, "project.suspension_decided", "said")
    )


class Hearing(Base):
    """A contractor's chance to answer before an officer decides on its suspension. It is not public."""

    __tablename__ = "suspension_hearing"
    __table_args__ = (UniqueConstraint("project_id", "number"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    number: Mapped[int]
    contractor_id: Mapped[int] = mapped_column(ForeignKey("contractor.id"))
    ground: Mapped[str]
    """A key of `rules.GROUNDS`."""
    opened_at: Mapped[datetime]
    answer: Mapped[str] = mapped_column(default="")
    decided_at: Mapped[datetime | None]


class RepresentativeChange(Base):
    """A change of a contractor's representative (更换经办人), proposed by an officer and decided by finance."""

    __tablename__ = "speaker_change"
    __table_args__ = (
        Index(
            "uq_speaker_change_open",
            "contractor_id",
            unique=True,
            sqlite_where=text("confirmed IS NULL"),
            postgresql_where=text("confirmed IS NULL"),
        ),
        CheckConstraint("reason <> ''", name="reason"),
        CheckConstraint(
            "confirmed IS NULL OR NOT confirmed OR (decided_by IS NOT NULL AND decided_by <> proposed_by)",
            name="two_people",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    contractor_id: Mapped[int] = mapped_column(ForeignKey("contractor.id"))
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    """The proposing officer's administrative area, whose finance staff decide."""
    path: Mapped[str]
    old_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    new_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    reason: Mapped[str]
    proposed_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    proposed_at: Mapped[datetime]
    confirmed: Mapped[bool | None]
    """None until decided."""
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None]


enforce_transitions("suspension", SUSPENSION)
for table in ("contractor", "firm_mark", "suspension", "suspension_hearing", "speaker_change"):
    never_deleted(table)
add_check_trigger(
    "suspension_fixed",
    "suspension",
    when="UPDATE",
    sqlite_if=(
        "OLD.state = 'void' OR NEW.contractor_id <> OLD.contractor_id OR NEW.project_id <> OLD.project_id "
        "OR NEW.ground <> OLD.ground OR NEW.text <> OLD.text OR (OLD.state = 'imposed' AND (NEW.begins_at IS NULL "
        "OR NEW.begins_at <> OLD.begins_at OR NEW.ends_at <> OLD.ends_at OR NEW.notice_id <> OLD.notice_id))"
    ),
)
# Invariant 2: a suspension cannot be imposed before its notice has taken effect.
add_check_trigger(
    "suspension_e7",
    "suspension",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'imposed' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id "
        "WHERE n.id = NEW.notice_id AND n.kind = 'E7' AND s.subject_id = NEW.project_id AND s.released_at IS NOT NULL)"
    ),
)
add_check_trigger(
    "firm_mark_fixed",
    "firm_mark",
    when="UPDATE",
    sqlite_if=(
        "OLD.until IS NOT NULL OR NEW.contractor_id <> OLD.contractor_id OR NEW.kind <> OLD.kind "
        "OR NEW.mark <> OLD.mark OR NEW.since <> OLD.since"
    ),
)
add_check_trigger(
    "speaker_change_fixed",
    "speaker_change",
    when="UPDATE",
    sqlite_if=(
        "OLD.confirmed IS NOT NULL OR NEW.contractor_id <> OLD.contractor_id OR NEW.old_id <> OLD.old_id "
        "OR NEW.new_id <> OLD.new_id OR NEW.reason <> OLD.reason OR NEW.proposed_by <> OLD.proposed_by"
    ),
)
# A contractor's representative can change only through a request confirmed by a second person.
add_check_trigger(
    "contractor_speaker",
    "contractor",
    when="UPDATE",
    columns="person_id",
    sqlite_if=(
        "NEW.person_id <> OLD.person_id AND NOT EXISTS (SELECT 1 FROM speaker_change s WHERE s.contractor_id = NEW.id "
        "AND s.old_id = OLD.person_id AND s.new_id = NEW.person_id AND s.confirmed)"
    ),
)

"""Database models for findings, answers, reviews and payment holds."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, false
from sqlalchemy.orm import Mapped, column_property, mapped_column, relationship

from micro_projects.community.audit_trail.models import HasState, IsSubject
from micro_projects.db.text_copies import CorrectedInPlace, declare_part
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.disclosure.corrections.models import build_fixed_sql
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money
from micro_projects.supervision.oversight.findings.rules import ANY_HANDLER
from micro_projects.supervision.oversight.machine import FINDING
from micro_projects.supervision.oversight.outside.models import OutsideInspection
from micro_projects.supervision.oversight.rules import HOLDS_EACH
from micro_projects.web.formatting import ZONE


class Finding(IsSubject, HasState, CorrectedInPlace, Base):
    """An issue (发现事项) that needs a written answer, raised on the site or in an outside notice to rectify."""

    __tablename__ = "finding"
    __table_args__ = (
        CheckConstraint("severity IN ('note','defect','serious','question')", name="severity"),
        CheckConstraint(
            "raised_as IN ('supervisor','auditor','affairs','objection','paper','outside')", name="raised_as"
        ),
        CheckConstraint("state <> 'answered' OR due_at IS NOT NULL OR raised_as = 'outside'", name="due"),
        Index("ix_finding_about_id_state", "about_id", "state"),
        Index("ix_finding_state_due_at", "state", "due_at"),
    )
    KIND = "finding"
    CORRECTED_AS = ("finding", "outside_inspection")

    about_id: Mapped[int] = mapped_column(ForeignKey("subject.id"))
    about_kind: Mapped[str] = mapped_column()
    about_code: Mapped[str]
    inspection_id: Mapped[int | None] = mapped_column(ForeignKey("inspection.id"))
    outside_id: Mapped[int | None] = mapped_column(ForeignKey("outside_inspection.id"), index=True)
    outside: Mapped[OutsideInspection | None] = relationship(lazy="selectin")
    """The inspection whose notice to rectify it is. `raised_by` then only confirmed the copy."""
    payment: Mapped[int | None]
    """The number of the payment concerned, if any. Finance is then asked to answer too."""
    severity: Mapped[str]
    text: Mapped[UserText] = mapped_column()
    told: Mapped[str] = column_property(
        redacted_columns.redact_column(text, about_kind, about_id, "finding.", "words"), deferred=True
    )
    """The text for display, with redaction applied."""
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    raised_by: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    raised_as: Mapped[str]
    raised_at: Mapped[datetime]
    answers: Mapped[int]
    """The number of written answers."""
    due_at: Mapped[datetime | None]
    """The deadline for the pending answer or review; None once closed, or if an outside office set none."""
    grace_until: Mapped[datetime | None]
    """Until when an answer that was given to an outside office may be typed, before it is shown as overdue."""
    overdue_at: Mapped[datetime | None]
    """When it was published as overdue."""
    escalate_at: Mapped[datetime | None]
    """When the district is next notified, while it is overdue."""
    amount: Mapped[Money | None]
    """The money involved (涉及金额)."""
    deadline_at: Mapped[datetime | None]
    """The deadline set when it was raised. Earlier releases did not store it."""
    addressees: Mapped[str] = mapped_column(server_default=ANY_HANDLER)
    """The offices that each answer, separated by spaces."""
    awaiting: Mapped[str] = mapped_column(server_default=ANY_HANDLER)
    """Those of them that have not answered in this round; all of them between rounds."""

    @property
    def raiser_id(self) -> int | None:
        """The person whose finding it is, and who therefore cannot answer it."""
        return None if self.outside_id else self.raised_by

    @property
    def raised_on(self) -> date:
        return self.outside.happened_on if self.outside else self.raised_at.astimezone(ZONE).date()

    @property
    def last_day(self) -> date | None:
        """The last day for the pending answer or review."""
        return (self.due_at - datetime.resolution).astimezone(ZONE).date() if self.due_at else None

    @property
    def late_from(self) -> datetime | None:
        return self.due_at and (self.grace_until or self.due_at)

    def is_late(self, now: datetime) -> bool:
        return self.late_from is not None and self.late_from <= now

    @property
    def offices(self) -> list[str]:
        return self.addressees.split()

    @property
    def office(self) -> str:
        """The addressee responsible for rectification."""
        return self.offices[0]

    @property
    def pending(self) -> list[str]:
        """The addressees whose answer is due."""
        return self.awaiting.split() if self.state == "raised" else []

    @property
    def rounds(self) -> int:
        """How many times all addressees have answered."""
        return self.answers // len(self.offices)

    @property
    def dropped(self) -> bool:
        """Whether it was withdrawn before any answer."""
        return self.state == "closed" and not self.answers

    @property
    def unreviewed(self) -> bool:
        """Whether the review of its answer is overdue, which lifts a hold and prevents a new one."""
        return self.state == "answered" and self.overdue_at is not None

    def compute_outstanding(self, recovered: Money) -> Money | None:
        """Return the money not recovered, also after closing; None if it is withdrawn or names no amount."""
        return self.amount - recovered if self.amount and not self.dropped else None


class FindingAnswer(Base):
    """A written answer to a finding (书面答复)."""

    __tablename__ = "finding_answer"

    finding_id: Mapped[int] = mapped_column(ForeignKey("finding.id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    text: Mapped[UserText]
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    office: Mapped[str] = mapped_column(server_default=ANY_HANDLER)
    """The addressee for which it was given."""
    by_superior: Mapped[bool] = mapped_column(server_default=false())
    """Whether an officer gave it because the addressee missed the deadline."""
    by_clerk: Mapped[bool] = mapped_column(server_default=false())
    """Whether staff entered it for a contractor that works on paper."""
    given_on: Mapped[date | None]
    """The day of an answer that was given on paper before it was entered."""

    @property
    def day(self) -> date:
        return self.given_on or self.at.astimezone(ZONE).date()


class FindingAttachment(Base):
    """A document attached to a finding or to one of its answers."""

    __tablename__ = "finding_attachment"

    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), primary_key=True)
    finding_id: Mapped[int] = mapped_column(ForeignKey("finding.id"), index=True)
    answer: Mapped[int]
    """The answer's number, or 0 for the finding itself."""


declare_part(FindingAttachment.finding_id)


class FindingReview(Base):
    """The review (复查) of an answer: accepted or sent back. Number 0 records a withdrawal before any answer."""

    __tablename__ = "finding_review"

    finding_id: Mapped[int] = mapped_column(ForeignKey("finding.id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    settled: Mapped[bool]
    text: Mapped[UserText]
    given_on: Mapped[date | None]
    """The day of the review, if it was entered later."""


class PaymentHold(Base):
    """A supervisor's hold on a project's next payment (X7). There is at most one per finding."""

    __tablename__ = "payment_hold"

    finding_id: Mapped[int] = mapped_column(ForeignKey("finding.id"), primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), index=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    lifted_at: Mapped[datetime | None]


enforce_transitions("finding", FINDING)
for table in ("finding", "payment_hold"):
    never_deleted(table)
for table in ("finding_answer", "finding_review", "finding_attachment"):
    append_only(table)
_CORRECTIONS = {"finding": "OLD.id", "outside_inspection": "OLD.outside_id"}
add_check_trigger(
    "finding_fixed",
    "finding",
    when="UPDATE",
    sqlite_if=(
        f"(NEW.text <> OLD.text AND {build_fixed_sql('finding', _CORRECTIONS, 'text')}) "
        "OR NEW.severity <> OLD.severity OR NEW.about_id <> OLD.about_id "
        "OR NEW.raised_by <> OLD.raised_by OR NEW.raised_at <> OLD.raised_at OR NEW.answers < OLD.answers"
    ),
)
add_check_trigger(
    "finding_terms_fixed",
    "finding",
    when="UPDATE",
    sqlite_if=(
        "COALESCE(NEW.amount, 0) <> COALESCE(OLD.amount, 0) OR NEW.addressees <> OLD.addressees "
        "OR COALESCE(NEW.outside_id, 0) <> COALESCE(OLD.outside_id, 0) "
        "OR (COALESCE(NEW.deadline_at, NEW.raised_at) <> COALESCE(OLD.deadline_at, OLD.raised_at) "
        "AND NOT EXISTS (SELECT 1 FROM correction k WHERE k.accepted AND k.decided_at IS NULL "
        "AND k.kind = 'outside_inspection' AND k.record_id = OLD.outside_id))"
    ),
)
# The person who raised a finding cannot answer it.
add_check_trigger(
    "finding_answer_other",
    "finding_answer",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM finding f WHERE f.id = NEW.finding_id AND f.raised_by = NEW.by_id "
        "AND f.outside_id IS NULL)"
    ),
)
add_check_trigger(
    "finding_answered",
    "finding",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'answered' AND OLD.state = 'raised' AND NOT EXISTS "
        "(SELECT 1 FROM finding_answer a WHERE a.finding_id = NEW.id AND a.number = OLD.answers + 1)"
    ),
)
# X7: a hold needs an open finding about the project and a serving supervisor.
add_check_trigger(
    "payment_hold_finding",
    "payment_hold",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM finding f WHERE f.id = NEW.finding_id AND f.about_id = NEW.project_id "
        "AND f.state <> 'closed') OR NOT EXISTS (SELECT 1 FROM supervisor s "
        "WHERE s.project_id = NEW.project_id AND s.person_id = NEW.by_id AND s.state = 'serving')"
    ),
)
# Limit holds per person and project, so that nobody can block payments indefinitely.
_HELD_BY = "(SELECT COUNT(*) FROM payment_hold h WHERE h.project_id = NEW.project_id AND h.by_id = NEW.by_id)"
add_check_trigger(
    "payment_hold_enough",
    "payment_hold",
    when="INSERT",
    sqlite_if=f"{_HELD_BY} >= {HOLDS_EACH}",
)
add_check_trigger(
    "payment_hold_once",
    "payment_hold",
    when="UPDATE",
    sqlite_if=(
        "OLD.lifted_at IS NOT NULL OR NEW.project_id <> OLD.project_id OR NEW.finding_id <> OLD.finding_id"
    ),
)

"""Database models for audits, samples, working papers, responses and follow-ups."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, ForeignKeyConstraint, Index, UniqueConstraint, or_
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import HasState, IsSubject
from micro_projects.db.indexes import index_where
from micro_projects.db.text_copies import Titled, declare_copy_where
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.db.user_text import CopiedText, UserText
from micro_projects.extensions import Base
from micro_projects.supervision.audits.machine import AUDIT


class Audit(IsSubject, HasState, Base):
    """An audit (审计) of one area and period. Its scope and term are public."""

    __tablename__ = "audit"
    __table_args__ = (
        CheckConstraint("until_on >= since_on", name="scope"),
        CheckConstraint("title <> '' AND questions <> ''", name="said"),
        CheckConstraint(
            "state <> 'hearing' OR (draft IS NOT NULL AND hear_until IS NOT NULL)", name="hearing"
        ),
        CheckConstraint("state <> 'reported' OR report IS NOT NULL", name="reported"),
    )
    KIND = "audit"

    title: Mapped[str]
    questions: Mapped[str]
    """The questions that the audit is to answer."""
    since_on: Mapped[date]
    until_on: Mapped[date]
    """The last day of the audited period, inclusive."""
    ends_at: Mapped[datetime]
    """The end of the term in which auditors may unmask. It can only be extended."""
    opened_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    opened_at: Mapped[datetime]
    secret: Mapped[bytes | None]
    """The sampling secret, revealed with the report. Its hash is published at the start."""
    draft: Mapped[str | None]
    """The non-public draft report sent for comment."""
    hear_until: Mapped[datetime | None]
    reminded_at: Mapped[datetime | None]
    """When the auditors were notified that the hearing is over."""
    report: Mapped[str | None]
    """The published report."""
    reported_at: Mapped[datetime | None]


class AuditResponse(Base):
    """An audited staff member's response to a draft. Responses to the final draft are published with the report."""

    __tablename__ = "audit_response"

    id: Mapped[int] = mapped_column(primary_key=True)
    audit_id: Mapped[int] = mapped_column(ForeignKey("audit.id"), index=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    text: Mapped[UserText]


class AuditSample(Base):
    """Anyone can reproduce the sample once the report is out; its size and digest are public at once."""

    __tablename__ = "audit_sample"
    __table_args__ = (CheckConstraint("size > 0 AND size <= population", name="size"),)

    audit_id: Mapped[int] = mapped_column(ForeignKey("audit.id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    """Counts from 1 and is part of the seed, so that samples differ."""
    what: Mapped[str]
    """A key of `population_queries.POPULATIONS`."""
    population: Mapped[int]
    size: Mapped[int]
    population_hash: Mapped[bytes]
    log_root: Mapped[bytes]
    log_size: Mapped[int]
    seed: Mapped[bytes]
    salt: Mapped[bytes]
    """Prevents audited staff from deducing the drawn items from the digest."""
    digest: Mapped[bytes]
    codes: Mapped[str]
    """Canonical JSON: the whole population's codes, sorted."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


class AuditItem(Base):
    """A sampled item; `rank` is its position in the draw, from 1."""

    __tablename__ = "audit_item"
    __table_args__ = (
        ForeignKeyConstraint(["audit_id", "sample"], ["audit_sample.audit_id", "audit_sample.number"]),
        UniqueConstraint("audit_id", "sample", "code"),
    )

    audit_id: Mapped[int] = mapped_column(primary_key=True)
    sample: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    rank: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    code: Mapped[str]
    title: Mapped[CopiedText]
    url: Mapped[str]


declare_copy_where(
    AuditItem.title,
    where=lambda original: or_(*map(AuditItem.code.startswith, original.family.values())),
    of=Titled,
)


class AuditPaper(Base):
    """An immutable working paper (审计底稿). A later one may replace it."""

    __tablename__ = "audit_paper"
    __table_args__ = (
        ForeignKeyConstraint(
            ["audit_id", "sample", "rank"], ["audit_item.audit_id", "audit_item.sample", "audit_item.rank"]
        ),
        CheckConstraint("(sample IS NULL) = (rank IS NULL)", name="item"),
        CheckConstraint("(sample IS NULL) = (outcome IS NULL)", name="outcome"),
        CheckConstraint("outcome IS NULL OR outcome IN ('clean','exception','unseen')", name="outcomes"),
        CheckConstraint("replaces IS NULL OR replaces < number", name="replaces"),
    )

    audit_id: Mapped[int] = mapped_column(ForeignKey("audit.id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    title: Mapped[str]
    text: Mapped[str]
    sample: Mapped[int | None]
    rank: Mapped[int | None]
    outcome: Mapped[str | None]
    """For a sampled item: ``clean``, ``exception`` or ``unseen`` (no evidence available)."""
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    replaces: Mapped[int | None]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


class AuditFinding(Base):
    """Links a finding to the audit during which an auditor raised it."""

    __tablename__ = "audit_finding"

    finding_id: Mapped[int] = mapped_column(ForeignKey("finding.id"), primary_key=True)
    audit_id: Mapped[int] = mapped_column(ForeignKey("audit.id"), index=True)


class FollowUp(Base):
    """A follow-up check (后续检查) of a closed finding: its date and result."""

    __tablename__ = "audit_follow_up"
    __table_args__ = (
        CheckConstraint("outcome IS NULL OR outcome IN ('kept','relapsed')", name="outcome"),
        CheckConstraint("(outcome IS NULL) = (done_at IS NULL)", name="done"),
        Index("ix_audit_follow_up_due_on", "due_on"),
        index_where("ix_audit_follow_up_open", "done_at IS NULL", "due_on"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    finding_id: Mapped[int] = mapped_column(ForeignKey("finding.id"), index=True)
    audit_id: Mapped[int] = mapped_column(ForeignKey("audit.id"), index=True)
    due_on: Mapped[date]
    set_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    set_at: Mapped[datetime]
    reminded_at: Mapped[datetime | None]
    outcome: Mapped[str | None]
    text: Mapped[str | None]
    done_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    done_at: Mapped[datetime | None]
    checked_on: Mapped[date | None]
    """The day of the check itself. Earlier releases did not ask for it."""


enforce_transitions("audit", AUDIT)
for table in ("audit", "audit_follow_up"):
    never_deleted(table)
for table in ("audit_response", "audit_sample", "audit_item", "audit_paper", "audit_finding"):
    append_only(table)
# An audit's scope is fixed at opening, and its term can only be extended.
add_check_trigger(
    "audit_fixed",
    "audit",
    when="UPDATE",
    sqlite_if=(
        "NEW.since_on <> OLD.since_on OR NEW.until_on <> OLD.until_on OR NEW.questions <> OLD.questions "
        "OR NEW.title <> OLD.title OR NEW.opened_by <> OLD.opened_by OR NEW.ends_at < OLD.ends_at "
        "OR (OLD.report IS NOT NULL AND NEW.report <> OLD.report) "
        "OR (OLD.secret IS NOT NULL AND (NEW.secret IS NULL OR NEW.secret <> OLD.secret))"
    ),
)
# Unmasking requires a running audit that covers the area.
add_check_trigger(
    "unmasking_in_term",
    "unmasking",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM audit a JOIN subject s ON s.id = a.id WHERE a.id = NEW.audit_id "
        "AND NEW.at < a.ends_at AND a.state IN ('open', 'hearing') "
        "AND substr(NEW.path, 1, length(s.path)) = s.path)"
    ),
)
add_check_trigger(
    "audit_follow_up_once",
    "audit_follow_up",
    when="UPDATE",
    sqlite_if="OLD.done_at IS NOT NULL OR NEW.finding_id <> OLD.finding_id OR NEW.due_on <> OLD.due_on",
)
# Samples and papers can be added only while the audit is open.
for _table in ("audit_sample", "audit_paper"):
    add_check_trigger(
        f"{_table}_open",
        _table,
        when="INSERT",
        sqlite_if="NOT EXISTS (SELECT 1 FROM audit a WHERE a.id = NEW.audit_id AND a.state = 'open')",
    )

"""Milestones, their evidence and inspections. Only a correction changes submitted evidence."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.text_copies import declare_part
from micro_projects.db.triggers import (
    add_check_trigger,
    append_only,
    build_uncorrected_sql,
    enforce_transitions,
    never_deleted,
)
from micro_projects.db.user_text import UserText
from micro_projects.execution.project.machine import MILESTONE
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class EvidenceFile(Base):
    """An evidence photo or document (佐证附件). Until it is submitted, only the contractor and staff can see it."""

    __tablename__ = "evidence_file"
    __table_args__ = (
        CheckConstraint("(lon IS NULL) = (lat IS NULL)", name="spot"),
        CheckConstraint("evidence_id IS NULL OR withdrawn_at IS NULL", name="handed_in"),
    )

    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), primary_key=True)
    milestone_id: Mapped[int] = mapped_column(ForeignKey("milestone.id"), index=True)
    evidence_id: Mapped[int | None] = mapped_column(ForeignKey("evidence.id"), index=True)
    """The submission it belongs to; None while it is a draft."""
    taken_at: Mapped[datetime | None]
    """From the photo's metadata; None if absent."""
    lon: Mapped[int | None]
    """In millionths of a degree; stored only with the uploader's consent."""
    lat: Mapped[int | None]
    withdrawn_at: Mapped[datetime | None]
    """When it was removed from the draft, or replaced by a correction."""


declare_part(EvidenceFile.evidence_id)


class Milestone(HasState, Base):
    """A milestone (节点) of a contract, with its weight, due date, required evidence and payment."""

    __tablename__ = "milestone"
    __table_args__ = (
        UniqueConstraint("contract_id", "number"),
        CheckConstraint("weight BETWEEN 1 AND 100", name="weight"),
        CheckConstraint("amount >= 0", name="amount"),
        # Invariant 9: submitter, inspector and verifier are three different people.
        CheckConstraint("inspected_by IS NULL OR inspected_by <> delivered_by", name="inspector"),
        CheckConstraint(
            "verified_by IS NULL OR (verified_by <> delivered_by AND verified_by <> inspected_by)",
            name="verifier",
        ),
        CheckConstraint(
            "state <> 'verified' OR (verified_by IS NOT NULL AND inspected_by IS NOT NULL "
            "AND delivered_by IS NOT NULL)",
            name="three_people",
        ),
        CheckConstraint("state <> 'inspected' OR inspected_by IS NOT NULL", name="inspected"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), index=True)
    contract_id: Mapped[int] = mapped_column(ForeignKey("contract.id"))
    number: Mapped[int]
    title: Mapped[str]
    evidence: Mapped[str]
    """A description of the required evidence."""
    weight: Mapped[int]
    """Its share of the work, in percent."""
    amount: Mapped[Money]
    due_on: Mapped[date]
    """The current due date."""
    planned_on: Mapped[date | None] = mapped_column(default=None)
    """The due date as signed; set once a variation or pause has moved it."""
    delivered_at: Mapped[datetime | None]
    delivered_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    inspected_at: Mapped[datetime | None]
    inspected_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    verified_at: Mapped[datetime | None]
    verified_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    done_at: Mapped[datetime | None] = mapped_column(default=None)
    """The end of the day on which it was really finished, if that was before it was submitted."""

    @property
    def completed_at(self) -> datetime | None:
        """When the work of the latest submission was finished. Delay counts up to here."""
        return self.done_at or self.delivered_at


class Evidence(Base):
    """A contractor's submission for a milestone (佐证); its files are `EvidenceFile` rows."""

    __tablename__ = "evidence"

    id: Mapped[int] = mapped_column(primary_key=True)
    milestone_id: Mapped[int] = mapped_column(ForeignKey("milestone.id"), index=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    text: Mapped[UserText]


class MilestoneCheck(Base):
    """An append-only record of one inspection or verification of a milestone."""

    __tablename__ = "milestone_check"
    __table_args__ = (CheckConstraint("kind IN ('inspection','verification')", name="kind"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    milestone_id: Mapped[int] = mapped_column(ForeignKey("milestone.id"), index=True)
    kind: Mapped[str]
    passed: Mapped[bool]
    text: Mapped[UserText]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    checked_on: Mapped[date | None] = mapped_column(default=None)
    """The real day, if one was typed."""


_OWN_PROJECT = "(SELECT m.project_id FROM milestone m WHERE m.id = OLD.milestone_id)"
never_deleted("evidence_file")
add_check_trigger(
    "evidence_file_fixed",
    "evidence_file",
    when="UPDATE",
    sqlite_if=(
        "(OLD.evidence_id IS NOT NULL AND (NEW.withdrawn_at IS NULL OR "
        + build_uncorrected_sql("photos", _OWN_PROJECT)
        + ")) OR OLD.withdrawn_at IS NOT NULL OR NEW.file_id <> OLD.file_id "
        "OR NEW.milestone_id <> OLD.milestone_id OR COALESCE(NEW.lon, 0) <> COALESCE(OLD.lon, 0) "
        "OR COALESCE(NEW.lat, 0) <> COALESCE(OLD.lat, 0) "
        "OR (NEW.taken_at IS NULL) <> (OLD.taken_at IS NULL) OR NEW.taken_at <> OLD.taken_at"
    ),
)
enforce_transitions("milestone", MILESTONE)
never_deleted("milestone")
for table in ("evidence", "milestone_check"):
    append_only(table)
add_check_trigger(
    "milestone_fixed",
    "milestone",
    when="UPDATE",
    sqlite_if=(
        "NEW.weight <> OLD.weight "
        "OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id "
        "OR ((OLD.state = 'verified' OR NEW.amount <> OLD.amount "
        "OR COALESCE(NEW.planned_on, NEW.due_on) <> COALESCE(OLD.planned_on, OLD.due_on)) "
        f"AND {build_uncorrected_sql('contract', 'OLD.contract_id')})"
    ),
)
# X4: the payment plan may not exceed the contract amount.
add_check_trigger(
    "milestone_plan",
    "milestone",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM contract c WHERE c.id = NEW.contract_id AND c.advance + NEW.amount + "
        "(SELECT COALESCE(SUM(m.amount), 0) FROM milestone m WHERE m.contract_id = c.id) > c.amount)"
    ),
)

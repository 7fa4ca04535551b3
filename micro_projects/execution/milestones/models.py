"""Milestones, their evidence and inspections. Evidence cannot change once it is submitted."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.journal.models import HasState
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.execution.project.machine import MILESTONE
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class EvidenceFile(Base):
    """One photo or document (佐证附件). Not handed in yet, only the contractor and the offices see it."""

    __tablename__ = "evidence_file"
    __table_args__ = (
        CheckConstraint("(lon IS NULL) = (lat IS NULL)", name="spot"),
        CheckConstraint("evidence_id IS NULL OR withdrawn_at IS NULL", name="handed_in"),
    )

    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), primary_key=True)
    milestone_id: Mapped[int] = mapped_column(ForeignKey("milestone.id"), index=True)
    evidence_id: Mapped[int | None] = mapped_column(ForeignKey("evidence.id"), index=True)
    """With which showing it was handed in."""
    taken_at: Mapped[datetime | None]
    """As the photo itself says; none when it says nothing."""
    lon: Mapped[int | None]
    """Millionths of a degree; only when whoever added it ticked that."""
    lat: Mapped[int | None]
    withdrawn_at: Mapped[datetime | None]
    """Taken out again before it was handed in."""


class Milestone(HasState, Base):
    """A part of a contract (节点): its weight, date, evidence asked for, and what is paid for it."""

    __tablename__ = "milestone"
    __table_args__ = (
        UniqueConstraint("contract_id", "number"),
        CheckConstraint("weight BETWEEN 1 AND 100", name="weight"),
        CheckConstraint("amount >= 0", name="amount"),
        # Invariant 9: nobody checks their own work, and two people check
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
    """What has to be shown."""
    weight: Mapped[int]
    """Percent of the whole."""
    amount: Mapped[Money]
    due_on: Mapped[date]
    """When it is due now."""
    planned_on: Mapped[date | None] = mapped_column(default=None)
    """When it was due as signed, once a variation or a suspension has moved it."""
    delivered_at: Mapped[datetime | None]
    delivered_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    inspected_at: Mapped[datetime | None]
    inspected_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    verified_at: Mapped[datetime | None]
    verified_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))


class Evidence(Base):
    """What a contractor shows for a milestone (佐证); its photos and documents are `EvidenceFile` rows."""

    __tablename__ = "evidence"

    id: Mapped[int] = mapped_column(primary_key=True)
    milestone_id: Mapped[int] = mapped_column(ForeignKey("milestone.id"), index=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    text: Mapped[str]


class MilestoneCheck(Base):
    """One inspection or verification, passed or not, for ever."""

    __tablename__ = "milestone_check"
    __table_args__ = (CheckConstraint("kind IN ('inspection','verification')", name="kind"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    milestone_id: Mapped[int] = mapped_column(ForeignKey("milestone.id"), index=True)
    kind: Mapped[str]
    passed: Mapped[bool]
    text: Mapped[str]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))


never_deleted("evidence_file")
add_check_trigger(
    "evidence_file_fixed",
    "evidence_file",
    when="UPDATE",
    sqlite_if=(
        "OLD.evidence_id IS NOT NULL OR OLD.withdrawn_at IS NOT NULL OR NEW.file_id <> OLD.file_id "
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
        "OLD.state = 'verified' OR NEW.weight <> OLD.weight OR NEW.amount <> OLD.amount "
        "OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id "
        "OR COALESCE(NEW.planned_on, NEW.due_on) <> COALESCE(OLD.planned_on, OLD.due_on)"
    ),
)
# X4: the payment plan stays within the contract.
add_check_trigger(
    "milestone_plan",
    "milestone",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM contract c WHERE c.id = NEW.contract_id AND c.advance + NEW.amount + "
        "(SELECT COALESCE(SUM(m.amount), 0) FROM milestone m WHERE m.contract_id = c.id) > c.amount)"
    ),
)

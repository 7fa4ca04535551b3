"""Database models for calls for supervisors, volunteers, draw candidates and seats.

Re-exports the subpackages' models.
"""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, Integer, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column, relationship

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.extensions import Base
from micro_projects.supervision.oversight.findings.models import (
    Finding,
    FindingAnswer,
    FindingReview,
    PaymentHold,
)
from micro_projects.supervision.oversight.machine import SEAT
from micro_projects.supervision.oversight.panel.models import SupervisorPanel
from micro_projects.supervision.oversight.panel.rules import FINISHED
from micro_projects.supervision.oversight.phone.models import PhoneEntry
from micro_projects.supervision.oversight.visits.models import Inspection, InspectionItem, InspectionPhoto
from micro_projects.supervision.oversight.visits.report_models import SupervisorReport


class Supervision(Base):
    """A project's call for supervisors (X2), open until `consent_until` and followed by a random draw."""

    __tablename__ = "supervision"

    # Typed here, because the tables that refer to it may be imported before `project` is.
    project_id: Mapped[int] = mapped_column(Integer, ForeignKey("project.id"), primary_key=True)
    opened_at: Mapped[datetime]
    consent_until: Mapped[datetime]
    lot_due_at: Mapped[datetime | None] = mapped_column(index=True)
    """The deadline for preparing the next draw; None if no draw is needed."""
    overdue_at: Mapped[datetime | None]
    """When the draw was published as overdue."""
    load: Mapped[int]
    """The maximum number of open projects per supervisor, from the cycle rules."""
    panel_id: Mapped[int | None] = mapped_column(ForeignKey("supervisor_panel.cycle_id"), index=True)
    panel: Mapped[SupervisorPanel | None] = relationship(lazy="joined")
    """The panel that supplies the supervisors. Its call and its draw then stand for the project's own."""
    vacant_since: Mapped[datetime | None]
    """Since when nobody can be assigned or drawn for the project."""

    def takes_volunteers(self, now: datetime) -> bool:
        """Return whether the project's own call is open: at first, and again from a vacancy until the next draw."""
        return now < self.consent_until or self.vacant_since is not None


class Consent(Base):
    """A resident's application to supervise, with a declaration of no conflict of interest."""

    __tablename__ = "supervision_consent"

    project_id: Mapped[int] = mapped_column(ForeignKey("supervision.project_id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    at: Mapped[datetime]
    withdrawn_at: Mapped[datetime | None]


class Candidate(Base):
    """A participant in a supervisor draw; `tier` decides who is seated first."""

    __tablename__ = "supervision_candidate"
    __table_args__ = (CheckConstraint("tier IN ('resident','council','neighbour')", name="tier"),)

    lot_id: Mapped[int] = mapped_column(ForeignKey("lot.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    tier: Mapped[str]
    near: Mapped[bool]
    """Whether they live in the project's grid."""
    household: Mapped[str]
    """A token that people of one household share within this project."""


class Supervisor(HasState, Base):
    """A project's serving, reserve or former resident supervisor (居民监督员)."""

    __tablename__ = "supervisor"
    __table_args__ = (
        UniqueConstraint("project_id", "person_id"),
        UniqueConstraint("project_id", "rank"),
        Index("ix_supervisor_person_id_state", "person_id", "state"),
        Index(
            "ix_supervisor_unreminded",
            "asked_at",
            sqlite_where=text("holding_id IS NOT NULL AND reminded_at IS NULL"),
            postgresql_where=text("holding_id IS NOT NULL AND reminded_at IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("supervision.project_id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    lot_id: Mapped[int | None] = mapped_column(ForeignKey("lot.id"))
    """None if they were assigned under a panel."""
    tier: Mapped[str]
    rank: Mapped[int]
    """The order across all the project's draws, from 1. The lowest reserve is next."""
    holding_id: Mapped[int | None] = mapped_column(ForeignKey("role_holding.id"))
    left_for: Mapped[str | None]
    """The reason for leaving: ``resigned``, ``silent``, ``conflict``, ``office`` or ``finished``."""
    read_at: Mapped[datetime | None]
    """When they confirmed reading the supervisors' guide."""
    asked_at: Mapped[datetime | None]
    """When they were asked for their report."""
    reminded_at: Mapped[datetime | None]

    @property
    def has_left_early(self) -> bool:
        """Such a supervisor may write a report, but owes none."""
        return self.left_for not in (None, "finished")


enforce_transitions("supervisor", SEAT)
for table in ("supervision", "supervision_consent", "supervisor"):
    never_deleted(table)
append_only("supervision_candidate")
add_check_trigger(
    "supervisor_fixed",
    "supervisor",
    when="UPDATE",
    sqlite_if=(
        "NEW.person_id <> OLD.person_id OR NEW.project_id <> OLD.project_id OR NEW.rank <> OLD.rank "
        "OR COALESCE(NEW.lot_id, 0) <> COALESCE(OLD.lot_id, 0)"
    ),
)
# X2: every supervisor must come from a completed draw or, under a formed panel, its volunteers or a council.
# Only a named member can start while the call for volunteers still runs.
add_check_trigger(
    "supervisor_drawn",
    "supervisor",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM supervision_candidate c JOIN lot l ON l.id = c.lot_id "
        "WHERE c.lot_id = NEW.lot_id AND c.person_id = NEW.person_id AND l.drawn_at IS NOT NULL "
        "AND l.subject_id = NEW.project_id AND l.purpose = 'supervisors') "
        "AND NOT EXISTS (SELECT 1 FROM supervision s JOIN supervisor_panel p ON p.cycle_id = s.panel_id "
        "WHERE s.project_id = NEW.project_id AND NEW.lot_id IS NULL "
        "AND (p.formed_at IS NOT NULL OR NEW.tier = 'named') "
        "AND (EXISTS (SELECT 1 FROM supervisor_panel_volunteer v WHERE v.panel_id = p.cycle_id "
        "AND v.person_id = NEW.person_id AND v.withdrawn_at IS NULL) "
        "OR EXISTS (SELECT 1 FROM role_holding h WHERE h.person_id = NEW.person_id AND h.role = 'council_member')))"
    ),
)
# Invariant 9: nobody supervises a project they proposed or contract for.
_OWN = (
    "EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) "
    "OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id "
    "WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id)"
)
add_check_trigger("supervisor_not_own", "supervisor", when="INSERT", sqlite_if=_OWN)
add_check_trigger(
    "supervisor_seat_not_own",
    "supervisor",
    when="UPDATE",
    columns="state",
    sqlite_if=f"NEW.state = 'serving' AND ({_OWN})",
)
# Nobody may supervise more open projects, across all communities, than the cycle rules allow.
# Settled projects do not count.
_OTHERS = (
    "SELECT COUNT(*) FROM supervisor s JOIN project j ON j.id = s.project_id WHERE s.person_id = NEW.person_id "
    "AND s.state = 'serving' AND s.id <> NEW.id AND j.state NOT IN"
)
_FINISHED = ", ".join(f"'{state}'" for state in FINISHED)
_OPEN = f"{_OTHERS} ({_FINISHED})"
_LOAD = "(SELECT c.load FROM supervision c WHERE c.project_id = NEW.project_id)"
add_check_trigger(
    "supervisor_load",
    "supervisor",
    when="UPDATE",
    columns="state",
    sqlite_if=f"NEW.state = 'serving' AND OLD.state <> 'serving' AND ({_OPEN}) >= {_LOAD}",
)

__all__ = [
    "Candidate",
    "Consent",
    "Finding",
    "FindingAnswer",
    "FindingReview",
    "Inspection",
    "InspectionItem",
    "InspectionPhoto",
    "PaymentHold",
    "PhoneEntry",
    "Supervision",
    "Supervisor",
    "SupervisorReport",
]

"""A re-election, the people whom it names and their duties."""

from __future__ import annotations

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.extensions import Base


class Handover(Base):
    """The record of a re-election. It changes nothing until a second person confirms it."""

    __tablename__ = "handover"
    __table_args__ = (
        CheckConstraint(
            "NOT confirmed OR (decided_by IS NOT NULL AND decided_by <> recorded_by)", name="two_people"
        ),
        CheckConstraint("until_on > from_on", name="term"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    election_kind: Mapped[str]
    """A key of the council's `CHOSEN`."""
    held_on: Mapped[date]
    from_on: Mapped[date]
    """The first day on which it can be confirmed. Terms begin with the confirmation."""
    until_on: Mapped[date]
    scan_id: Mapped[int] = mapped_column(ForeignKey("file.id"))
    recorded_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    recorded_at: Mapped[datetime]
    confirmed: Mapped[bool] = mapped_column(default=False)
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None]
    closes_at: Mapped[datetime | None] = mapped_column(index=True)
    """From when no more duties pass. Set with the decision, and brought forward once all have passed."""


class HandoverPerson(Base):
    """A member or duty holder of the new council."""

    __tablename__ = "handover_person"

    handover_id: Mapped[int] = mapped_column(ForeignKey("handover.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    position: Mapped[int | None]
    """Their line in the list of members, from 1; None if they only take a duty."""
    needs_slip: Mapped[bool]
    """Whether they had no password of their own when the election was recorded."""


class HandoverDuty(Base):
    """A duty that passes to a successor. Any further ones are in `HandoverSharedDuty`."""

    __tablename__ = "handover_duty"

    handover_id: Mapped[int] = mapped_column(ForeignKey("handover.id"), primary_key=True)
    role: Mapped[str] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    passed_at: Mapped[datetime | None]


class HandoverSharedDuty(Base):
    """A further successor to a duty that has several holders."""

    __tablename__ = "handover_shared_duty"

    handover_id: Mapped[int] = mapped_column(ForeignKey("handover.id"), primary_key=True)
    role: Mapped[str] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    passed_at: Mapped[datetime | None]


append_only("handover_person")
never_deleted("handover_shared_duty")
never_deleted("handover")
never_deleted("handover_duty")
add_check_trigger(
    "handover_fixed",
    "handover",
    when="UPDATE",
    sqlite_if="NEW.place_id <> OLD.place_id OR NEW.recorded_by <> OLD.recorded_by OR NEW.scan_id <> OLD.scan_id "
    "OR NEW.held_on <> OLD.held_on OR NEW.from_on <> OLD.from_on OR NEW.until_on <> OLD.until_on "
    "OR (OLD.decided_by IS NOT NULL AND (NEW.confirmed <> OLD.confirmed "
    "OR COALESCE(NEW.decided_by, 0) <> OLD.decided_by))",
)
add_check_trigger(
    "handover_duty_fixed",
    "handover_duty",
    when="UPDATE",
    sqlite_if="OLD.passed_at IS NOT NULL OR NEW.person_id <> OLD.person_id OR NEW.role <> OLD.role "
    "OR NEW.handover_id <> OLD.handover_id",
)

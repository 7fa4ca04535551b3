"""Reports of an office holder's death, and the terms that a confirmed one ended."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.indexes import index_where
from micro_projects.db.triggers import append_only, never_deleted
from micro_projects.extensions import Base


class DeathReport(Base):
    """One office holder's word that another has died or, with `reverses_id`, is alive after all."""

    __tablename__ = "death_report"
    __table_args__ = (
        CheckConstraint(
            "NOT confirmed OR (decided_by IS NOT NULL AND decided_by <> reported_by AND decided_by <> person_id)",
            name="two_people",
        ),
        index_where("ix_death_report_open", "closed_at IS NULL", "place_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    """The smallest area, from a community up, that contains all of the person's offices."""
    reverses_id: Mapped[int | None] = mapped_column(ForeignKey("death_report.id"))
    entry_id: Mapped[int | None] = mapped_column(ForeignKey("roll_entry.id"))
    """The roll entry that was removed because of it."""
    reported_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    reported_at: Mapped[datetime]
    confirmed: Mapped[bool] = mapped_column(default=False)
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None]
    closed_at: Mapped[datetime | None]
    """Empty only while it awaits a decision, or is a confirmed death that has not been reversed."""


class EndedTerm(Base):
    """A term that a death cut short."""

    __tablename__ = "death_ended_term"

    report_id: Mapped[int] = mapped_column(ForeignKey("death_report.id"), primary_key=True)
    holding_id: Mapped[int] = mapped_column(ForeignKey("role_holding.id"), primary_key=True)
    until_on: Mapped[date | None]
    """When it would have ended."""


never_deleted("death_report")
append_only("death_ended_term")

"""The subject table, the audit trail, the state mixin and the scheduler's completion records."""

from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, ForeignKey, Index, UniqueConstraint, exists, func
from sqlalchemy.orm import Mapped, declared_attr, mapped_column, relationship

from micro_projects.db.indexes import index_not_null, index_where
from micro_projects.db.triggers import append_only, never_deleted
from micro_projects.extensions import Base
from micro_projects.kernel.subject import Subject


class SubjectRow(Base):
    """The common row of a proposal, project, session or other subject; the kind's own table shares its id."""

    __tablename__ = "subject"
    __table_args__ = (
        UniqueConstraint("kind", "code"),
        Index("ix_subject_cycle_id_kind", "cycle_id", "kind"),
        Index("ix_subject_place_id_kind", "place_id", "kind"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    kind: Mapped[str]
    code: Mapped[str]
    """The public code, also used in URLs: ``FT-LH-2026-001``."""
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    path: Mapped[str]
    """Copy of the area's path, so that access checks need no join; areas never move."""
    cycle_id: Mapped[int | None] = mapped_column(ForeignKey("cycle.id", use_alter=True))
    is_corrected: Mapped[bool | None] = mapped_column(default=None)
    """Whether it has a correction, so that its pages can link to the history without a query."""


class IsSubject:
    KIND = ""

    @declared_attr
    def id(cls) -> Mapped[int]:
        return mapped_column(ForeignKey("subject.id"), primary_key=True)

    @declared_attr
    def subject(cls) -> Mapped[SubjectRow]:
        return relationship(SubjectRow, lazy="joined", innerjoin=True, foreign_keys=[cls.id])  # type: ignore[list-item]

    @property
    def ref(self) -> Subject:
        return Subject(self.KIND, self.id)

    @property
    def code(self) -> str:
        return self.subject.code

    @property
    def place_id(self) -> int:
        return self.subject.place_id

    @property
    def path(self) -> str:
        return self.subject.path

    @property
    def cycle_id(self) -> int | None:
        return self.subject.cycle_id


class HasState:
    """Mixin for models with a state machine. Change the state only through `actions.apply_transition`."""

    state: Mapped[str] = mapped_column(index=True)
    state_since: Mapped[datetime]


class AuditEntry(Base):
    """An audit entry. It holds only codes and ids, never names or user text."""

    __tablename__ = "journal"
    __table_args__ = (
        Index("ix_journal_subject_id_id", "subject_id", "id"),
        Index("ix_journal_about_id_id", "about_id", "id"),
        index_not_null("ix_journal_person_id", "person_id", "subject_id"),
        index_not_null("ix_journal_on_behalf_of", "on_behalf_of"),
        index_where("ix_journal_helped_at", "on_behalf_of IS NOT NULL", "at"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    at: Mapped[datetime] = mapped_column(index=True)
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """None for the scheduler."""
    on_behalf_of: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The person on whose behalf staff acted, as in assisted service (代办)."""
    act: Mapped[str]
    subject_kind: Mapped[str | None]
    subject_id: Mapped[int | None]
    about_id: Mapped[int | None]
    """The subject it is filed under, such as a payment's project; equals `subject_id` if that is a subject row."""
    place_id: Mapped[int | None]
    """The area it is filed under, if there is no such subject."""
    facts: Mapped[str]
    """Canonical JSON of the action's details, as codes and numbers."""


append_only("journal")
never_deleted("subject")


def was_assisted(act: str, subject_id: Any, person_id: Any, at: Any) -> ColumnElement[bool]:
    """Build the SQL condition that staff did `act` on this person's behalf at that moment."""
    # The expressions leave only the person's index; SQLite would choose among three by their order of creation.
    return (
        exists()
        .where(AuditEntry.on_behalf_of == person_id, func.coalesce(AuditEntry.at, AuditEntry.at) == at)
        .where(AuditEntry.subject_id + 0 == subject_id, AuditEntry.act == act)
        .correlate_except(AuditEntry)
    )


class DueWork(Base):
    """A scheduled job's completed item. Inserting the row claims the item, so that it runs only once."""

    __tablename__ = "due_work"

    job: Mapped[str] = mapped_column(primary_key=True)
    key: Mapped[str] = mapped_column(primary_key=True)
    due_at: Mapped[datetime]
    done_at: Mapped[datetime]


append_only("due_work")

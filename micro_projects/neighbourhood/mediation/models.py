"""Mediations and legal questions: nothing of them is readable, nor whose they are, without the installation's key."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.journal.models import HasState
from micro_projects.db.triggers import append_only, enforce_transitions, never_deleted
from micro_projects.extensions import Base
from micro_projects.neighbourhood.mediation.rules import KINDS, MACHINE

_KINDS = f"kind IN ({', '.join(repr(key) for key in KINDS)})"


class Mediation(HasState, Base):
    """One case between two parties. What is in clear is what is counted in public."""

    __tablename__ = "mediation"
    __table_args__ = (CheckConstraint(_KINDS, name="kind"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    token: Mapped[str] = mapped_column(unique=True)
    """For addresses; random."""
    kind: Mapped[str]
    key: Mapped[bytes | None]
    """Its data key, wrapped (`people.vault`); destroyed some years after its end."""
    code: Mapped[bytes | None] = mapped_column(unique=True)
    """Keyed hash of the invitation, while the other party has not answered it."""
    due_at: Mapped[datetime | None] = mapped_column(index=True)
    """When its present state ends by itself; of what has ended: when it is forgotten."""
    ended_at: Mapped[datetime | None]


class MediationPart(Base):
    """Somebody who has to do with a case. Who it is only the key tells."""

    __tablename__ = "mediation_part"
    __table_args__ = (
        UniqueConstraint("mediation_id", "who"),
        CheckConstraint("part IN ('party','other','mediator','aside')", name="part"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    mediation_id: Mapped[int] = mapped_column(ForeignKey("mediation.id"))
    part: Mapped[str]
    """``aside``: a mediator whom a party did not want, or who stood aside; reads nothing."""
    who: Mapped[bytes] = mapped_column(index=True)
    """Keyed hash of the person."""
    person: Mapped[bytes]
    """The person, sealed with the case's key."""
    said: Mapped[bool | None]
    """A party's answer to the question that is open: this mediator, this agreement, was it kept?"""


class MediationLine(Base):
    """One line in the course of a case: who and what they said, sealed together. Written once."""

    __tablename__ = "mediation_line"

    id: Mapped[int] = mapped_column(primary_key=True)
    mediation_id: Mapped[int] = mapped_column(ForeignKey("mediation.id"), index=True)
    sealed: Mapped[bytes]
    at: Mapped[datetime]


class LegalQuestion(Base):
    """A resident's question to the community's legal counsel, and the answer."""

    __tablename__ = "legal_question"

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    token: Mapped[str] = mapped_column(unique=True)
    key: Mapped[bytes | None]
    who: Mapped[bytes] = mapped_column(index=True)
    """Keyed hash of who asked."""
    question: Mapped[bytes]
    answer: Mapped[bytes | None]
    asked_at: Mapped[datetime]
    due_at: Mapped[datetime | None] = mapped_column(index=True)
    """Until when it is to be answered; of one that was, or is late: when it is forgotten."""
    late: Mapped[bool]
    answered_at: Mapped[datetime | None]


enforce_transitions("mediation", MACHINE)
for table in ("mediation", "mediation_part", "legal_question"):
    never_deleted(table)
append_only("mediation_line")

"""Tables for petitions to convene a session and their signatures."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, text
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.text_copies import ReadInCouncil
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.deliberation.council.sessions.rules import REQUIREMENT
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import Base


class Petition(HasState, ReadInCouncil, Base):
    """A petition (开会要求) by members or residents to convene a session on a topic."""

    __tablename__ = "requirement"
    __table_args__ = (
        Index(
            "uq_requirement_open",
            "place_id",
            "by",
            unique=True,
            sqlite_where=text("state = 'open'"),
            postgresql_where=text("state = 'open'"),
        ),
        CheckConstraint("by IN ('members','residents')", name="by"),
        CheckConstraint("needed > 0 AND days > 0", name="numbers"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    path: Mapped[str]
    by: Mapped[str]
    """``members`` (a fifth of those in office must sign) or ``residents`` (the number set in the cycle rules)."""
    needed: Mapped[int]
    """Number of signatures required, fixed when the petition starts."""
    days: Mapped[int]
    """Working days allowed for convening once the threshold is reached, copied from the cycle rules."""
    topic: Mapped[UserText] = mapped_column()
    started_at: Mapped[datetime]
    due_at: Mapped[datetime | None] = mapped_column()
    """Deadline for convening the session; set when the threshold is reached."""
    overdue_at: Mapped[datetime | None]
    """When the scheduler published that the deadline was missed."""
    session_id: Mapped[int | None] = mapped_column(ForeignKey("council_session.id"))
    topic_told: Mapped[str] = column_property(
        redacted_columns.redact_column_among(
            topic, "session.required", LogEntry.place_id == place_id, due_at.is_not(None)
        )
    )


class PetitionSignature(Base):
    """One signature on a petition. Signers' identities are never shown."""

    __tablename__ = "requirement_signature"

    requirement_id: Mapped[int] = mapped_column(ForeignKey("requirement.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    at: Mapped[datetime]
    entered_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    """The signer, or the community worker who entered the signature for them."""


enforce_transitions("requirement", REQUIREMENT)
never_deleted("requirement")
append_only("requirement_signature")
_CHANGED = "NEW.by <> OLD.by OR NEW.needed <> OLD.needed OR NEW.days <> OLD.days OR NEW.topic <> OLD.topic"
add_check_trigger(
    "requirement_fixed",
    "requirement",
    when="UPDATE",
    sqlite_if=_CHANGED,
    postgres_if=_CHANGED.replace(".by", '."by"'),  # "by" is reserved in PL/pgSQL
)
add_check_trigger(
    "requirement_reached",
    "requirement",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'reached' AND (SELECT count(*) FROM requirement_signature s "
        "WHERE s.requirement_id = NEW.id) < NEW.needed"
    ),
)

"""What people ask of the counter, until it is decided; what they typed is gone afterwards."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.indexes import index_where
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base


class PersonRequest(Base):
    """One request (登记申请) that a worker confirms or refuses with the person's document on the table."""

    __tablename__ = "person_request"
    __table_args__ = (
        CheckConstraint("kind IN ('register','name','household')", name="kind"),
        CheckConstraint("outcome IN ('confirmed','refused','lapsed')", name="outcome"),
        CheckConstraint("(decided_at IS NULL) = (outcome IS NULL)", name="decided"),
        CheckConstraint("outcome <> 'refused' OR reason IS NOT NULL", name="reason"),
        Index("ix_person_request_place_id_decided_at", "place_id", "decided_at"),
        index_where("ix_person_request_open", "decided_at IS NULL", "decided_at"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    token: Mapped[str] = mapped_column(unique=True)
    """For addresses; random."""
    mac: Mapped[bytes | None] = mapped_column(unique=True)
    """Of the code by which somebody without an account follows it; once confirmed it opens their account."""
    kind: Mapped[str]
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), index=True)
    """Who asks; None: not known yet."""
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    """The community whose counter decides."""
    wrapped: Mapped[bytes | None]
    sealed: Mapped[bytes | None]
    """What was typed, under a key of its own; both are gone once it is decided."""
    asked_at: Mapped[datetime]
    decided_at: Mapped[datetime | None]
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    outcome: Mapped[str | None]
    reason: Mapped[str | None]


never_deleted("person_request")
add_check_trigger(
    "person_request_fixed",
    "person_request",
    when="UPDATE",
    sqlite_if="NEW.kind <> OLD.kind OR NEW.place_id <> OLD.place_id OR OLD.decided_at IS NOT NULL",
)

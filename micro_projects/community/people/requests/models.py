"""Residents' requests. The submitted data is deleted once a request is decided."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.people.recovery.rules import derive_check_number
from micro_projects.db.indexes import index_where
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base


class PersonRequest(Base):
    """A request (登记申请) that staff confirm or reject after checking the person's identity document."""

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
    """Random identifier for URLs."""
    mac: Mapped[bytes | None] = mapped_column(unique=True)
    """Keyed hash of an anonymous requester's tracking code, which becomes their activation code on confirmation."""
    kind: Mapped[str]
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), index=True)
    """The requester; None if they were not signed in."""
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    """The community whose staff decide it."""
    wrapped: Mapped[bytes | None]
    sealed: Mapped[bytes | None]
    """The submitted data, encrypted under the request's own key (`wrapped`); both are cleared on decision."""
    asked_at: Mapped[datetime]
    decided_at: Mapped[datetime | None]
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    outcome: Mapped[str | None]
    reason: Mapped[str | None]
    administrator_id: Mapped[int | None]
    """The top administrator whose account it asks for, if so; see the `recovery` package."""
    vouched_by: Mapped[int | None]
    """The first of the two colleagues who confirm such a request."""

    @property
    def check_number(self) -> str:
        """What an administrator tells the colleagues who vouch for them; empty for other requests."""
        return derive_check_number(self.mac) if self.administrator_id and self.mac else ""


never_deleted("person_request")
add_check_trigger(
    "person_request_fixed",
    "person_request",
    when="UPDATE",
    sqlite_if="NEW.kind <> OLD.kind OR NEW.place_id <> OLD.place_id OR OLD.decided_at IS NOT NULL",
)

"""Applications made through the joining link, and what their applicants came to do."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column, relationship

from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.db.triggers import never_deleted
from micro_projects.extensions import Base


class JoinApplication(Base):
    """What a request from the joining link adds. The applicant's phone holds the request's tracking code."""

    __tablename__ = "join_application"
    __table_args__ = (CheckConstraint("way IN ('listed','added','recovered')", name="way"),)

    id: Mapped[int] = mapped_column(ForeignKey("person_request.id"), primary_key=True)
    request: Mapped[PersonRequest] = relationship(lazy="joined", innerjoin=True)
    masked_name: Mapped[str]
    """Outlives the submitted details, so that the auditor sees who was refused."""
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), index=True)
    """Who was admitted."""
    entered_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The colleague who last entered its check number."""
    way: Mapped[str | None]
    """A key of `join_rules.WAYS`, once confirmed."""
    epoch: Mapped[int | None]
    """The account's session version at confirmation; the phone is signed in only while it is unchanged."""
    signed_in_at: Mapped[datetime | None]
    phone_mac: Mapped[bytes | None] = mapped_column(index=True)
    """Keyed hash of the random mark in the applicant's browser. Cleared unless it waits or was confirmed."""


class PendingAction(Base):
    """A support, comment or proposal that waits for an application. Only its applicant sees it."""

    __tablename__ = "pending_action"

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("join_application.id"), index=True)
    kind: Mapped[str]
    subject_id: Mapped[int] = mapped_column(ForeignKey("subject.id"))
    """The proposal or, for a new proposal, the batch."""
    version: Mapped[int]
    """The version of the proposal that the applicant read."""
    sealed: Mapped[bytes | None]
    """What they wrote, encrypted under the request's key, which its decision destroys."""
    asked_at: Mapped[datetime]
    due_at: Mapped[datetime | None]
    """When its period ends."""
    done_at: Mapped[datetime | None]


never_deleted("join_application")
never_deleted("pending_action")

"""The table of disputes."""

from datetime import datetime

from sqlalchemy import (
    CheckConstraint,
    ForeignKey,
    UniqueConstraint,
    false,
)
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.inbox.disputes.models import TwoMembers
from micro_projects.db.indexes import index_where
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.deliberation.council.disputes.rules import OPEN, OUTCOMES
from micro_projects.extensions import Base


class RecordDispute(TwoMembers, Base):
    """A member's statement that a paper record is untrue. Its texts and author are not public."""

    __tablename__ = "record_dispute"
    __table_args__ = (
        UniqueConstraint("session_id", "person_id"),
        CheckConstraint("outcome IN ('stands','corrected','marked','void')", name="outcome"),
        CheckConstraint("decided_by <> person_id", name="two_people"),
        index_where("ix_record_dispute_open", "decided_at IS NULL", "session_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    reason: Mapped[str]
    at: Mapped[datetime]
    due_at: Mapped[datetime]
    outcome: Mapped[str | None]
    answer: Mapped[str] = mapped_column(default="")
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None]
    holds_approval: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether the meeting was held early or on another day, so that its proposals wait for the outcome."""
    about: Mapped[str] = mapped_column(default="own", server_default="others")
    """A key of `rules.SUBJECTS`."""
    fact_hash: Mapped[bytes | None]
    """Of what was disputed, as it then stood. None for wording, which only an examiner can judge."""
    upheld_at: Mapped[datetime | None]

    @property
    def label(self) -> str:
        """Where it stands, as a message id."""
        return OUTCOMES[self.outcome] if self.outcome else OUTCOMES["upheld"] if self.upheld_at else OPEN


never_deleted("record_dispute")
add_check_trigger(
    "record_dispute_fixed",
    "record_dispute",
    when="UPDATE",
    sqlite_if="OLD.decided_at IS NOT NULL OR NEW.reason <> OLD.reason OR NEW.person_id <> OLD.person_id",
)

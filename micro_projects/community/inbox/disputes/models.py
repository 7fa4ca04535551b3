"""The table of disputed notifications."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, false
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.inbox.disputes.rules import MEMBERS
from micro_projects.db.indexes import index_where
from micro_projects.db.triggers import never_deleted
from micro_projects.extensions import Base


class TwoMembers:
    """A dispute that two members decide, if nobody else may examine it."""

    proposed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The first of them."""
    proposed_outcome: Mapped[str | None]

    def agree(self, roles: frozenset[str], person_id: int, outcome: str) -> bool:
        """Note what an examiner in these roles found, and return whether that decides the dispute."""
        if roles != MEMBERS:
            self.proposed_by = self.proposed_outcome = None
        elif outcome != self.proposed_outcome:
            self.proposed_by, self.proposed_outcome = person_id, outcome
            return False
        return True


class OwnDispute(TwoMembers, Base):
    """A person's statement that a notification about them is untrue. Only they and its examiner read it."""

    __tablename__ = "own_dispute"
    __table_args__ = (
        CheckConstraint("outcome IN ('stands','upheld')", name="outcome"),
        CheckConstraint("answered_by <> person_id AND answered_by <> recorder_id", name="two_people"),
        index_where("ix_own_dispute_open", "answered_at IS NULL", "place_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    letter_id: Mapped[int] = mapped_column(ForeignKey("letter.id"), unique=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    recorder_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    kind: Mapped[str]
    paper_id: Mapped[int | None] = mapped_column(ForeignKey("paper.id"), index=True)
    involved: Mapped[str] = mapped_column(default="", server_default="")
    """The ids of the others who had a hand in the record, separated by spaces."""
    is_unreached: Mapped[bool]
    """Whether the system opened it because the person cannot read the notification, so that they are asked."""
    at: Mapped[datetime]
    due_at: Mapped[datetime]
    outcome: Mapped[str | None]
    answer: Mapped[str] = mapped_column(default="")
    answered_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    answered_at: Mapped[datetime | None]
    closed_at: Mapped[datetime | None]
    """When an upheld one ended, because the record was put right or `is_marked`."""
    is_marked: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether it was published that the record is wrong and cannot be corrected."""

    @property
    def awaits_repair(self) -> bool:
        return self.outcome == "upheld" and self.closed_at is None


AWAITS_REPAIR = (OwnDispute.outcome == "upheld") & OwnDispute.closed_at.is_(None)

never_deleted("own_dispute")

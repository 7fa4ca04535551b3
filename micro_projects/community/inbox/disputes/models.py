"""The table of disputed notifications."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.indexes import index_where
from micro_projects.db.triggers import never_deleted
from micro_projects.extensions import Base


class OwnDispute(Base):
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
    proposed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """Where two members decide, the first of them."""
    proposed_outcome: Mapped[str | None]


never_deleted("own_dispute")

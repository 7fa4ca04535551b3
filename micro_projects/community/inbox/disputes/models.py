"""The tables of disputes."""

import json
from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, false
from sqlalchemy.orm import Mapped, mapped_column, relationship

from micro_projects.community.inbox.disputes.rules import OPEN, STATUSES
from micro_projects.db.indexes import index_where
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base


class Dispute(Base):
    """A person's statement that a record is untrue. Its author and texts are never public."""

    __tablename__ = "own_dispute"
    __table_args__ = (
        CheckConstraint("outcome IN ('stands','upheld')", name="outcome"),
        CheckConstraint("ending IN ('corrected','marked','void')", name="ending"),
        CheckConstraint("answered_by <> person_id AND answered_by <> recorder_id", name="two_people"),
        index_where("ix_own_dispute_open", "closed_at IS NULL", "place_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    kind: Mapped[str]
    """A key of `rules.KINDS`."""
    letter_id: Mapped[int | None] = mapped_column(ForeignKey("letter.id"), unique=True)
    """The notification that told them of the record. Early releases sent none about a meeting."""
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    recorder_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    paper_id: Mapped[int | None] = mapped_column(ForeignKey("paper.id"), index=True)
    session_id: Mapped[int | None] = mapped_column(ForeignKey("council_session.id"), index=True)
    involved: Mapped[str] = mapped_column(default="", server_default="")
    """The ids of the others who had a hand in the record, separated by spaces."""
    about: Mapped[str] = mapped_column(default="own", server_default="own")
    """A key of `rules.SUBJECTS`; empty if the release that stored it did not ask."""
    reason: Mapped[str] = mapped_column(default="", server_default="")
    is_unreached: Mapped[bool] = mapped_column(default=False)
    """Whether the system opened it because the person cannot read the notification, so that they are asked."""
    holds_approval: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether its meeting was moved or recorded late, so that the meeting's proposals wait until it is closed."""
    at: Mapped[datetime]
    due_at: Mapped[datetime]

    opinions: Mapped[list[DisputeOpinion]] = relationship(
        cascade="all, delete-orphan", order_by="DisputeOpinion.examiner_id"
    )

    outcome: Mapped[str | None]
    answer: Mapped[str] = mapped_column(default="")
    true_json: Mapped[str] = mapped_column(default="{}", server_default="{}")
    answered_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    agreed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The other examiner, if two members answered."""
    answered_at: Mapped[datetime | None]
    ending: Mapped[str | None]
    """How an upheld one ended: a key of `rules.ENDINGS`."""
    closed_at: Mapped[datetime | None]

    @property
    def true_facts(self) -> dict[str, str]:
        """What the examiner found that the record must say, by the names of its `records.Question`s."""
        return dict(json.loads(self.true_json))

    def find_opinion(self, examiner_id: int) -> DisputeOpinion | None:
        return next((opinion for opinion in self.opinions if opinion.examiner_id == examiner_id), None)

    @property
    def examiner_ids(self) -> list[int]:
        return list(filter(None, (self.agreed_by, self.answered_by)))

    @property
    def status(self) -> str:
        """Where it stands, as a message id."""
        return STATUSES[self.ending or self.outcome] if self.outcome else OPEN


class DisputeOpinion(Base):
    """What one member has found. All are kept until two of them agree."""

    __tablename__ = "dispute_opinion"

    dispute_id: Mapped[int] = mapped_column(ForeignKey("own_dispute.id"), primary_key=True)
    examiner_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    outcome: Mapped[str]
    facts_json: Mapped[str]

    @property
    def facts(self) -> dict[str, str]:
        return dict(json.loads(self.facts_json))


OwnDispute = Dispute

IS_OPEN = Dispute.closed_at.is_(None)
AWAITS_REPAIR = IS_OPEN & (Dispute.outcome == "upheld")
OF_PAPER_RECORD = Dispute.kind == "paper_record"
"""The disputes of a meeting's paper record. Unlike all others, they are disclosed as soon as they are raised."""

never_deleted("own_dispute")
add_check_trigger(
    "own_dispute_fixed",
    "own_dispute",
    when="UPDATE",
    sqlite_if="OLD.closed_at IS NOT NULL OR NEW.reason <> OLD.reason OR NEW.person_id <> OLD.person_id",
)

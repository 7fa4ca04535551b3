"""Models for audit samples: who was drawn and whether they say they voted, never how."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint, false
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base


class MarkSample(Base):
    """A sample of a round's marked voters: by a public draw over the marks' hashes."""

    __tablename__ = "mark_sample"
    __table_args__ = (
        UniqueConstraint("round_id", "number"),
        CheckConstraint("size > 0 AND size <= population", name="size"),
        CheckConstraint("(lot_id IS NULL) = (number = 0)", name="lot"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"))
    number: Mapped[int]
    """Sequence number within the round, from 1; 0 for the vote check of release 1.5.0, which has no lot."""
    lot_id: Mapped[int | None] = mapped_column(ForeignKey("lot.id"), unique=True)
    population: Mapped[int]
    size: Mapped[int]
    by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The auditor who drew it, or who made the vote check."""
    at: Mapped[datetime]
    reported_at: Mapped[datetime | None]


class MarkAsked(Base):
    """A sampled voter. `answer` is a key of `rules.ANSWERS`, or None if not yet asked."""

    __tablename__ = "mark_asked"
    __table_args__ = (
        UniqueConstraint("sample_id", "entry_id"),
        CheckConstraint("answer IS NULL OR answer IN ('yes','no','nobody','unreached')", name="answer"),
        CheckConstraint("(answer IS NULL) = (answered_at IS NULL)", name="answered"),
        CheckConstraint("(answer IS NULL) = (by_id IS NULL)", name="by"),
    )

    sample_id: Mapped[int] = mapped_column(ForeignKey("mark_sample.id"), primary_key=True)
    rank: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    """Position in the draw, from 1."""
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), index=True)
    answer: Mapped[str | None]
    answered_at: Mapped[datetime | None]
    by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """Who recorded the answer: the voter, or whoever asked them."""
    is_online: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether the answer came from the voter's account, which somebody else may hold."""


for table in ("mark_sample", "mark_asked"):
    never_deleted(table)
add_check_trigger(
    "mark_sample_fixed",
    "mark_sample",
    when="UPDATE",
    sqlite_if=(
        "OLD.reported_at IS NOT NULL OR NEW.round_id <> OLD.round_id OR NEW.lot_id <> OLD.lot_id "
        "OR NEW.number <> OLD.number OR NEW.size <> OLD.size OR NEW.population <> OLD.population"
    ),
)
# Only drawn voters can be asked. Only an online answer or `unreached` can be replaced, and none after the report.
add_check_trigger(
    "mark_asked_drawn",
    "mark_asked",
    when="INSERT",
    sqlite_if=(
        "NEW.answer IS NOT NULL OR NOT EXISTS (SELECT 1 FROM mark_sample s "
        "JOIN roll_mark m ON m.round_id = s.round_id AND m.entry_id = NEW.entry_id "
        "LEFT JOIN lot_place p ON p.lot_id = s.lot_id AND p.rank = NEW.rank WHERE s.id = NEW.sample_id "
        "AND (s.lot_id IS NULL OR p.member_id = NEW.entry_id) AND NEW.rank BETWEEN 1 AND s.size)"
    ),
)
add_check_trigger(
    "mark_asked_fixed",
    "mark_asked",
    when="UPDATE",
    sqlite_if=(
        "NEW.entry_id <> OLD.entry_id OR NEW.rank <> OLD.rank "
        "OR (OLD.answer <> 'unreached' AND (NEW.is_online OR NOT OLD.is_online)) "
        "OR (SELECT reported_at FROM mark_sample WHERE id = NEW.sample_id) IS NOT NULL"
    ),
)

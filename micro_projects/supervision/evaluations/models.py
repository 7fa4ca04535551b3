"""Who is asked by lot, who has answered, and what was answered: the last without anybody's name."""

from datetime import datetime

from sqlalchemy import BigInteger, CheckConstraint, ForeignKey, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.extensions import Base


class EvaluationDraw(Base):
    """The lot over those a project was built for, prepared before the day they are asked."""

    __tablename__ = "evaluation_draw"

    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    lot_id: Mapped[int] = mapped_column(ForeignKey("lot.id"), unique=True)
    grids: Mapped[str]
    """Codes of the grids whose residents are in it, with spaces between; empty: the whole community."""
    asks_at: Mapped[datetime]


class EvaluationAsked(Base):
    """Somebody who was drawn and asked, in the lot's order."""

    __tablename__ = "evaluation_asked"
    __table_args__ = (
        UniqueConstraint("evaluation_id", "entry_id"),
        UniqueConstraint("evaluation_id", "slip"),
    )

    evaluation_id: Mapped[int] = mapped_column(ForeignKey("evaluation.id"), primary_key=True)
    rank: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), index=True)
    slip: Mapped[str]
    """The number on their paper slip."""
    caller_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """Who was last shown their telephone number, and when."""
    called_at: Mapped[datetime | None]
    calls: Mapped[int]
    """How often nobody picked up."""
    declined_at: Mapped[datetime | None]
    """They do not want to answer: nobody calls again."""


class EvaluationMark(Base):
    """That somebody has answered, over which channel, who wrote it down: once, whatever the channel. Not what."""

    __tablename__ = "evaluation_mark"
    __table_args__ = (
        CheckConstraint("channel IN ('web','phone','paper','counter')", name="channel"),
        CheckConstraint("(channel = 'web') = (by_id IS NULL)", name="helper"),
    )

    evaluation_id: Mapped[int] = mapped_column(ForeignKey("evaluation.id"), primary_key=True)
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), primary_key=True)
    drawn: Mapped[bool]
    channel: Mapped[str]
    by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The worker who wrote it down."""
    at: Mapped[datetime]


class EvaluationAnswer(Base):
    """What one of them said. No name, no time, a random key: nothing leads from here to `EvaluationMark`."""

    __tablename__ = "evaluation_answer"
    __table_args__ = (
        CheckConstraint("satisfaction BETWEEN 1 AND 5", name="satisfaction"),
        Index("ix_evaluation_answer_evaluation_id", "evaluation_id"),
        {"sqlite_with_rowid": False},  # kept by its random key, not in the order of answering
    )

    id: Mapped[int] = mapped_column(BigInteger, primary_key=True, autoincrement=False)
    evaluation_id: Mapped[int] = mapped_column(ForeignKey("evaluation.id"))
    drawn: Mapped[bool]
    solved: Mapped[bool]
    satisfaction: Mapped[int]


for table in ("evaluation_draw", "evaluation_mark", "evaluation_answer"):
    append_only(table)
never_deleted("evaluation_asked")
# Only the lot says who is asked.
add_check_trigger(
    "evaluation_asked_drawn",
    "evaluation_asked",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM evaluation e "
        "JOIN evaluation_draw d ON d.project_id = e.project_id AND d.number = e.number "
        "JOIN lot_place p ON p.lot_id = d.lot_id JOIN roll_entry r ON r.person_id = p.member_id "
        "WHERE e.id = NEW.evaluation_id AND r.id = NEW.entry_id AND p.rank IS NOT NULL "
        "AND p.rank >= NEW.rank AND NEW.rank <= e.asked)"
    ),
)
add_check_trigger(
    "evaluation_asked_fixed",
    "evaluation_asked",
    when="UPDATE",
    sqlite_if="NEW.entry_id <> OLD.entry_id OR NEW.rank <> OLD.rank OR NEW.slip <> OLD.slip",
)
_ASKED = (
    "EXISTS (SELECT 1 FROM evaluation_asked q WHERE q.evaluation_id = NEW.evaluation_id "
    "AND q.entry_id = NEW.entry_id)"
)
# In time, and drawn or not as the lot says: nobody joins the drawn figure by themselves.
add_check_trigger(
    "evaluation_mark_in_time",
    "evaluation_mark",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM evaluation e WHERE e.id = NEW.evaluation_id "
        "AND (e.closed_at IS NOT NULL OR NEW.at >= e.closes_at OR NEW.at < e.opens_at))"
    ),
)
add_check_trigger(
    "evaluation_mark_drawn",
    "evaluation_mark",
    when="INSERT",
    sqlite_if=f"(NEW.drawn AND NOT {_ASKED}) OR (NOT NEW.drawn AND {_ASKED})",
)


def _how_many(table: str) -> str:
    return (
        f"(SELECT COUNT(*) FROM {table} x WHERE x.evaluation_id = NEW.evaluation_id "  # noqa: S608 # nosec B608 - our own words
        "AND x.drawn = NEW.drawn)"
    )


# No answer without somebody who answered.
add_check_trigger(
    "evaluation_answer_marked",
    "evaluation_answer",
    when="INSERT",
    sqlite_if=f"{_how_many('evaluation_answer')} >= {_how_many('evaluation_mark')}",
)

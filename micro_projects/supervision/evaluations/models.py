"""Database models for evaluation draws, invitees, respondents and anonymous answers."""

from datetime import datetime

from sqlalchemy import BigInteger, CheckConstraint, ForeignKey, Index, UniqueConstraint, false
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.extensions import Base


class EvaluationDraw(Base):
    """The random draw among a project's beneficiaries, prepared before its evaluation opens."""

    __tablename__ = "evaluation_draw"

    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    lot_id: Mapped[int] = mapped_column(ForeignKey("lot.id"), unique=True)
    grids: Mapped[str]
    """The space-separated codes of the grids included; empty for the whole community."""
    asks_at: Mapped[datetime]


class EvaluationInvitation(Base):
    """A resident invited to an evaluation; `rank` follows the draw order."""

    __tablename__ = "evaluation_asked"
    __table_args__ = (
        UniqueConstraint("evaluation_id", "entry_id"),
        UniqueConstraint("evaluation_id", "slip"),
    )

    evaluation_id: Mapped[int] = mapped_column(ForeignKey("evaluation.id"), primary_key=True)
    rank: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), index=True)
    slip: Mapped[str]
    """The code on their paper questionnaire."""
    caller_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The staff member currently assigned to phone them."""
    called_at: Mapped[datetime | None]
    calls: Mapped[int]
    """The number of unanswered calls."""
    declined_at: Mapped[datetime | None]
    """When they declined to answer, after which they are not called again."""


class EvaluationMark(Base):
    """The record that a resident has answered, and by which channel. It does not contain the answer."""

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
    """The staff member who entered the answer."""
    at: Mapped[datetime]
    awaits_check: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether the entry still needs a second person's confirmation, without which it is discarded at closing."""


class EvaluationAnswer(Base):
    """An answer, stored at closing in the order of its random key, so that no `EvaluationMark` leads to it."""

    __tablename__ = "evaluation_answer"
    __table_args__ = (
        CheckConstraint("satisfaction BETWEEN 1 AND 5", name="satisfaction"),
        Index("ix_evaluation_answer_evaluation_id", "evaluation_id"),
        {"sqlite_with_rowid": False},  # stored by random key, not in answer order
    )

    id: Mapped[int] = mapped_column(BigInteger, primary_key=True, autoincrement=False)
    evaluation_id: Mapped[int] = mapped_column(ForeignKey("evaluation.id"))
    drawn: Mapped[bool]
    solved: Mapped[bool]
    satisfaction: Mapped[int]


class EvaluationBox(Base):
    """The answers to an open evaluation; see `answer_box`."""

    __tablename__ = "evaluation_box"

    evaluation_id: Mapped[int] = mapped_column(ForeignKey("evaluation.id"), primary_key=True)
    sealed: Mapped[bytes]


append_only("evaluation_draw")
append_only("evaluation_answer")
# A mark changes only by being confirmed.
add_check_trigger(
    "evaluation_mark_no_update",
    "evaluation_mark",
    when="UPDATE",
    sqlite_if=(
        "NOT OLD.awaits_check OR NEW.awaits_check OR NEW.evaluation_id <> OLD.evaluation_id "
        "OR NEW.entry_id <> OLD.entry_id OR NEW.drawn <> OLD.drawn OR NEW.channel <> OLD.channel "
        "OR NEW.by_id <> OLD.by_id OR NEW.at <> OLD.at"
    ),
)
# Until closing, what staff entered can give way to the resident's own answer, and marks go with a lost box.
add_check_trigger(
    "evaluation_mark_no_delete",
    "evaluation_mark",
    when="DELETE",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM evaluation e WHERE e.id = OLD.evaluation_id AND e.closed_at IS NOT NULL) "
        "OR (OLD.by_id IS NULL AND EXISTS (SELECT 1 FROM evaluation_box b WHERE b.evaluation_id = OLD.evaluation_id))"
    ),
)
never_deleted("evaluation_asked")
# Only drawn residents can be invited; without a draw, only as many as the evaluation reports. Frozen rules name
# `small_council` and `evaluation_for_all` only if they are on. REPLACE looks for those keys, because the two databases
# share no JSON function, and LIKE would take an underscore as a wildcard.
add_check_trigger(
    "evaluation_asked_drawn",
    "evaluation_asked",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM evaluation e "
        "JOIN evaluation_draw d ON d.project_id = e.project_id AND d.number = e.number "
        "JOIN lot_place p ON p.lot_id = d.lot_id JOIN roll_entry r ON r.person_id = p.member_id "
        "WHERE e.id = NEW.evaluation_id AND r.id = NEW.entry_id AND p.rank IS NOT NULL "
        "AND p.rank >= NEW.rank AND NEW.rank <= e.asked) "
        "AND NOT EXISTS (SELECT 1 FROM evaluation e JOIN project j ON j.id = e.project_id "
        "JOIN subject s ON s.id = j.id JOIN cycle c ON c.id = s.cycle_id "
        "WHERE e.id = NEW.evaluation_id AND e.selection <> '' AND NEW.rank BETWEEN 1 AND e.asked "
        "AND (j.simplified OR REPLACE(c.pack_json, '\"small_council\"', '') <> c.pack_json "
        "OR REPLACE(c.pack_json, '\"evaluation_for_all\"', '') <> c.pack_json))"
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
# Answers must arrive while the evaluation is open, and only invitees count as drawn.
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


def _build_count_sql(table: str) -> str:
    """Return trigger SQL that counts the rows of `table` with the new row's evaluation and `drawn` flag."""
    return (
        f"(SELECT COUNT(*) FROM {table} x WHERE x.evaluation_id = NEW.evaluation_id "  # noqa: S608 # nosec B608 - our own words
        "AND x.drawn = NEW.drawn)"
    )


# Every answer needs a recorded respondent.
add_check_trigger(
    "evaluation_answer_marked",
    "evaluation_answer",
    when="INSERT",
    sqlite_if=f"{_build_count_sql('evaluation_answer')} >= {_build_count_sql('evaluation_mark')}",
)

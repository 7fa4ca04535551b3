"""Models for the vote check: its margin and findings, and the voters drawn for it."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint, false, func, select
from sqlalchemy.orm import Mapped, column_property, mapped_column, relationship

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base
from micro_projects.voting.rounds.models import MissingBallot


class VoteCall(Base):
    """A voter to ask. As many are drawn as a check can need; `counting.calls` says how many of them are asked.

    Those who came forward without being drawn rank after them.
    """

    __tablename__ = "vote_call"
    __table_args__ = (
        UniqueConstraint("round_id", "entry_id"),
        CheckConstraint("answer IN ('yes','no','nobody','unreached')", name="answer"),
    )

    round_id: Mapped[int] = mapped_column(ForeignKey("vote_check.round_id"), primary_key=True)
    rank: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"))
    caller_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """Who is to ask, and then who did."""
    answer: Mapped[str | None]
    answered_at: Mapped[datetime | None]
    is_upheld: Mapped[bool | None]
    """Whether the reviewer found the ballot denied; None if there was no follow-up, or it reached nobody."""
    reviewer_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    came_forward: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether the voter said "I have not voted" before closing, and so is asked in any case."""


class VoteCheck(Base):
    """The check of a counted residents' vote."""

    __tablename__ = "vote_check"

    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"), primary_key=True)
    at: Mapped[datetime]
    rule: Mapped[str | None]
    """`counting.doubt.RULE`; None if release 2.0.0 drew it."""
    population: Mapped[int]
    """The ballots from which it draws: all but the `exempt` ones."""
    exempt: Mapped[int]
    margin: Mapped[int]
    """Fewer false ballots than this cannot have changed the winners."""
    outcome: Mapped[str | None]
    """A key of `rules.CHECK_OUTCOMES`, once it is reported."""
    most_false: Mapped[int | None]
    doubt: Mapped[int | None]
    safe_winners: Mapped[str | None]
    """Space-separated codes of the winners that `doubt` (without a `rule`, `most_false`) ballots cannot unseat."""
    drawn: Mapped[list[VoteCall]] = relationship(order_by=VoteCall.rank, lazy="joined")
    missing_ballots: Mapped[int] = column_property(
        select(func.count())
        .where(MissingBallot.round_id == round_id)
        .correlate_except(MissingBallot)
        .scalar_subquery()
    )


for table in ("vote_check", "vote_call"):
    never_deleted(table)
add_check_trigger(
    "vote_check_fixed",
    "vote_check",
    when="UPDATE",
    sqlite_if=(
        "OLD.outcome IS NOT NULL OR NEW.population <> OLD.population OR NEW.margin <> OLD.margin "
        "OR COALESCE(NEW.rule, '') <> COALESCE(OLD.rule, '')"
    ),
)
add_check_trigger(
    "vote_call_fixed",
    "vote_call",
    when="UPDATE",
    sqlite_if=(
        "NEW.entry_id <> OLD.entry_id OR NEW.rank <> OLD.rank OR OLD.is_upheld IS NOT NULL "
        "OR COALESCE(NEW.answer, '') <> OLD.answer OR OLD.reviewer_id IS NOT NULL "
        "OR NEW.came_forward <> OLD.came_forward"
    ),
)

"""Stored turnout by grid and age band, with small cells suppressed."""

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import append_only
from micro_projects.extensions import Base


class TurnoutCell(Base):
    """One cell of a round's turnout. Never recounted: the difference between two counts could identify a person."""

    __tablename__ = "turnout_cell"
    __table_args__ = (
        CheckConstraint("part IN ('all','grid','age')", name="part"),
        CheckConstraint("voted BETWEEN 0 AND on_roll", name="voted"),
        {"sqlite_with_rowid": False},
    )

    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"), primary_key=True)
    part: Mapped[str] = mapped_column(primary_key=True)
    """``all``, ``grid``, ``age``."""
    key: Mapped[str] = mapped_column(primary_key=True)
    """A grid code or a key of `roll.rules.AGE_BANDS`; empty for unknown or for the total."""
    on_roll: Mapped[int]
    voted: Mapped[int | None]
    """None if the cell is suppressed for privacy."""


append_only("turnout_cell")

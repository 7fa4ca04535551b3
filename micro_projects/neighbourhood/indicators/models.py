"""Who voted, by grid and by age band: counted once when a round is over, kept as it may be shown."""

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import append_only
from micro_projects.extensions import Base


class TurnoutCell(Base):
    """One cell of a round's turnout. Never counted anew: the difference of two counts would tell of one person."""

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
    """A grid's code, a key of `roll.rules.AGE_BANDS`; empty: not known, or all."""
    on_roll: Mapped[int]
    voted: Mapped[int | None]
    """None: too few, or needed to hide others."""


append_only("turnout_cell")

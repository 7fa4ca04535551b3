"""By what somebody on the roll is found half typed, and how far a large roll is that is being taken over."""

from datetime import datetime

from sqlalchemy import BigInteger, ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class RollClue(Base):
    """One thing by which an entry in force is found: the last four digits, a birthday, initials.

    Rows go when the entry does or what they tell changes; why they give nothing away stands in docs/security.md.
    """

    __tablename__ = "roll_clue"
    __table_args__ = (Index("ix_roll_clue_entry_id", "entry_id"), {"sqlite_with_rowid": False})

    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), primary_key=True)
    """The community."""
    mark: Mapped[int] = mapped_column(BigInteger, primary_key=True)
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), primary_key=True)


class RollImport(Base):
    """A large roll that is taken over by many short acts: what was agreed to, and how far it is."""

    __tablename__ = "roll_import"
    __table_args__ = (
        Index(
            "uq_roll_import_place_under_way",
            "place_id",
            unique=True,
            sqlite_where=text("ended_at IS NULL"),
            postgresql_where=text("ended_at IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str] = mapped_column(unique=True)
    """For its page; random."""
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """Who agreed to it; None: whoever operates the machine."""
    file: Mapped[str] = mapped_column(default="")
    """The token of the file that waits encrypted. Without one nobody can carry it on when its process dies."""
    told: Mapped[str] = mapped_column(default="{}")
    """What columns are, as said by hand: JSON."""
    leave: Mapped[bool] = mapped_column(default=False)
    shown: Mapped[str] = mapped_column(default="")
    """The digest of what was agreed to."""
    people: Mapped[int] = mapped_column(default=0)
    """How many are new."""
    written: Mapped[int] = mapped_column(default=0)
    """How many of them are written already, unseen until all are."""
    first_entry: Mapped[int | None]
    """No entry of theirs has a smaller id."""
    in_force: Mapped[int | None]
    """The journal's last number when they came in force, all at once."""
    worker: Mapped[str] = mapped_column(default="")
    """Which process carries it on."""
    began_at: Mapped[datetime]
    seen_at: Mapped[datetime]
    """When that process wrote last."""
    ended_at: Mapped[datetime | None]
    why: Mapped[str] = mapped_column(default="")
    """The code of the refusal it ended with, when it is not done."""

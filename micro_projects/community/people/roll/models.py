"""Blind indexes for roll search, unconfirmed removals, and the progress of large imports."""

from datetime import datetime

from sqlalchemy import BigInteger, ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class RollClue(Base):
    """A blind index entry for partial search, such as the last four digits, a birth date or initials.

    Rows are deleted when the entry is removed or its details change. See docs/security/threat-model.md.
    """

    __tablename__ = "roll_clue"
    __table_args__ = (Index("ix_roll_clue_entry_id", "entry_id"), {"sqlite_with_rowid": False})

    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), primary_key=True)
    """The community."""
    mark: Mapped[int] = mapped_column(BigInteger, primary_key=True)
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), primary_key=True)


class PendingRemoval(Base):
    """A removal, or a move into another flat, that takes away no vote until a second person confirms it."""

    __tablename__ = "pending_removal"

    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), primary_key=True)
    is_move: Mapped[bool] = mapped_column(primary_key=True)
    household: Mapped[str]
    """The flat that a mover left, and still votes under."""
    by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """None for the server's operator."""

    @property
    def token(self) -> str:
        return f"{self.entry_id}-{self.is_move:d}"


class RollImport(Base):
    """A large roll import: the confirmed options and its progress."""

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
    """Random identifier for the progress page."""
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """Who confirmed it; None for the CLI."""
    file: Mapped[str] = mapped_column(default="")
    """Token of the encrypted pending file. Without one, an interrupted import cannot be resumed."""
    told: Mapped[str] = mapped_column(default="{}")
    """The user's column mapping, as JSON."""
    leave: Mapped[bool] = mapped_column(default=False)
    shown: Mapped[str] = mapped_column(default="")
    """Digest of the confirmed changes."""
    people: Mapped[int] = mapped_column(default=0)
    """Number of new residents."""
    written: Mapped[int] = mapped_column(default=0)
    """How many of them are staged so far."""
    first_entry: Mapped[int | None]
    """Lower bound of the staged entries' ids."""
    in_force: Mapped[int | None]
    """The latest audit entry id when the staged entries were activated."""
    worker: Mapped[str] = mapped_column(default="")
    """Random id of the process that holds the import."""
    began_at: Mapped[datetime]
    seen_at: Mapped[datetime]
    """That process's latest activity."""
    ended_at: Mapped[datetime | None]
    why: Mapped[str] = mapped_column(default="")
    """The refusal code if it failed."""

"""How far the upload of a pile has come. This is the clerk's own note, and no evidence: it is soon deleted."""

from __future__ import annotations

from datetime import datetime, timedelta
from itertools import takewhile

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column, relationship

from micro_projects.extensions import Base

_LONGEST_REQUEST = timedelta(minutes=5)


class Pile(Base):
    """Files that were chosen together. They are filed in their order, however they arrive."""

    __tablename__ = "pile"

    id: Mapped[int] = mapped_column(primary_key=True)
    token: Mapped[str] = mapped_column(unique=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    begun_at: Mapped[datetime]
    touched_at: Mapped[datetime]
    sheet_id: Mapped[int | None] = mapped_column(ForeignKey("printed_sheet.id"))
    """The sheet that the next page follows, if it has no code."""
    is_doubtful: Mapped[bool] = mapped_column(default=False)
    """Whether a page since that sheet could be another sheet whose code is covered."""
    files: Mapped[list[PileFile]] = relationship(
        cascade="all, delete-orphan", order_by="PileFile.position", lazy="joined"
    )

    @property
    def is_whole(self) -> bool:
        return all(file.is_filed for file in self.files)

    def count_lacking_at_end(self) -> int:
        """Count the files after the last one that was filed whole."""
        return len(list(takewhile(lambda file: not file.is_filed, reversed(self.files))))

    def is_being_read(self, now: datetime) -> bool:
        return any(file.is_being_read(now) for file in self.files)


class PileFile(Base):
    __tablename__ = "pile_file"

    pile_id: Mapped[int] = mapped_column(ForeignKey("pile.id", ondelete="CASCADE"), primary_key=True)
    position: Mapped[int] = mapped_column(primary_key=True)
    """From 0, without gaps."""
    name: Mapped[str]
    size: Mapped[int]
    stamp: Mapped[str]
    """Its time of change, or its hash. A scanner gives different files the same name and size."""
    arrived_at: Mapped[datetime | None]
    """None again if its request ended before it was filed."""
    page_count: Mapped[int | None]
    filed: Mapped[str] = mapped_column(default="")
    """The id of each page's `File` so far, with spaces between.

    A page that was uploaded before has the negative of that earlier id, or 0 if it is withheld.
    """
    refusal: Mapped[str] = mapped_column(default="")
    """As JSON, the message ids that say why it was refused, and their facts."""

    @property
    def file_ids(self) -> list[int]:
        return list(map(int, self.filed.split()))

    @property
    def is_filed(self) -> bool:
        return len(self.file_ids) == self.page_count

    @property
    def is_settled(self) -> bool:
        return self.is_filed or bool(self.refusal)

    def is_being_read(self, now: datetime) -> bool:
        """A killed process leaves `arrived_at` behind, so that counts only for as long as a request can last."""
        return (
            not self.is_settled and self.arrived_at is not None and now - self.arrived_at < _LONGEST_REQUEST
        )

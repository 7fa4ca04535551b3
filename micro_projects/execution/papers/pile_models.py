"""How far the upload of a pile has come. This is the clerk's own note, and no evidence: it is soon deleted."""

from __future__ import annotations

from datetime import datetime, timedelta
from itertools import takewhile

from sqlalchemy import ForeignKey, ForeignKeyConstraint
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

    @property
    def file_ids(self) -> list[int]:
        return [page.file_id for file in self.files for page in file.pages if page.file_id]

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
    refusal: Mapped[str] = mapped_column(default="")
    """As JSON, the message ids that say why it was refused, and their facts."""
    pages: Mapped[list[FiledPage]] = relationship(
        cascade="all, delete-orphan", order_by="FiledPage.id", lazy="joined"
    )

    @property
    def is_filed(self) -> bool:
        return len(self.pages) == self.page_count

    @property
    def is_settled(self) -> bool:
        return self.is_filed or bool(self.refusal)

    def is_being_read(self, now: datetime) -> bool:
        """A killed process leaves `arrived_at` behind, so that counts only for as long as a request can last."""
        return (
            not self.is_settled and self.arrived_at is not None and now - self.arrived_at < _LONGEST_REQUEST
        )


class FiledPage(Base):
    """What became of one page of a pile's file."""

    __tablename__ = "filed_page"
    __table_args__ = (
        ForeignKeyConstraint(
            ["pile_id", "position"], ["pile_file.pile_id", "pile_file.position"], ondelete="CASCADE"
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    pile_id: Mapped[int]
    position: Mapped[int]
    file_id: Mapped[int | None]
    """None if the page is withheld. No foreign key: the progress still says who removed the file."""
    is_repeat: Mapped[bool] = mapped_column(default=False)
    """Whether the page was uploaded before. `file_id` is then the earlier file."""

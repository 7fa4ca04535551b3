"""The stored form of a ballot box. Its users register the triggers that say when it may change."""

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base

SLOTS = 64
"""Ballots per part."""


class BoxPart(Base):
    """A row of equal slots for encrypted ballots. Only the last part of a box has empty slots, which are zeros.

    A part never changes its length and the table has row ids, so SQLite overwrites it in place: no position in the
    file depends on where a ballot went.
    """

    __tablename__ = "ballot_box"

    subject_id: Mapped[int] = mapped_column(ForeignKey("subject.id"), primary_key=True)
    """The round, or the session, which holds one vote at a time."""
    part: Mapped[int] = mapped_column(primary_key=True)
    sealed: Mapped[bytes]

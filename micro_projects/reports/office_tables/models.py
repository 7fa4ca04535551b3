"""An office's own Excel tables, and what staff type for them."""

from datetime import date, datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class OfficeTable(Base):
    """A table that an area uploaded. It serves that area and all below it."""

    __tablename__ = "office_table"

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    name: Mapped[str]
    body: Mapped[bytes] = mapped_column(deferred=True)
    """As `emptying.empty` left it."""
    setup: Mapped[str]
    """A `Setup` as JSON."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


class TypedCell(Base):
    """A text for a column that no record fills. It holds from its month until a later one replaces it."""

    __tablename__ = "office_table_cell"

    table_id: Mapped[int] = mapped_column(ForeignKey("office_table.id"), primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), primary_key=True)
    row_key: Mapped[str] = mapped_column(primary_key=True)
    """A `Record.key`, or "" for all rows of the area that have no text of their own."""
    heading: Mapped[str] = mapped_column(primary_key=True)
    month: Mapped[date] = mapped_column(primary_key=True)
    """Its first day."""
    text: Mapped[str]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]

"""The lists a place publishes: each edition whole and never changed. And what residents say of a service."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only
from micro_projects.extensions import Base
from micro_projects.neighbourhood.lists.rules import KINDS, LEVELS, RATINGS


def _one_of(column: str, codes: object) -> str:
    return f"{column} IN ({', '.join(repr(str(code)) for code in codes)})"  # type: ignore[attr-defined]


class ListEdition(Base):
    """One edition of a list (清单) of a place, in force there and below until the next; the nearest place's counts."""

    __tablename__ = "list_edition"
    __table_args__ = (
        UniqueConstraint("place_id", "kind", "number"),
        CheckConstraint(_one_of("kind", KINDS), name="kind"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    kind: Mapped[str]
    number: Mapped[int]
    by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


class ListLine(Base):
    """One line: a duty with its unit and limit, or a service with how to get it."""

    __tablename__ = "list_line"
    __table_args__ = (
        UniqueConstraint("edition_id", "code"),
        Index("ix_list_line_code", "code"),
        CheckConstraint(f"level = '' OR {_one_of('level', LEVELS)}", name="level"),
        CheckConstraint(f"helper = '' OR {_one_of('helper', LEVELS)}", name="helper"),
        CheckConstraint("(level = '') = (days IS NULL)", name="duty"),
        CheckConstraint("days BETWEEN 1 AND 60", name="days"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    edition_id: Mapped[int] = mapped_column(ForeignKey("list_edition.id"), index=True)
    code: Mapped[str]
    """``FT-LH-S3``: the same in every edition that has a line of that name."""
    name: Mapped[str]
    said: Mapped[str]
    """What residents call it: words, parted as `rules.BETWEEN` knows."""
    unit: Mapped[str]
    """Who does it, by name."""
    level: Mapped[str]
    """Of a duty: a key of `rules.LEVELS`, where it is handled."""
    helper: Mapped[str]
    """Of a duty: the level that handles it as well."""
    days: Mapped[int | None]
    """Of a duty: working days until the answer."""
    ground: Mapped[str]
    added: Mapped[bool]
    """Of a service: beyond what is owed to everybody (增益性)."""
    whom: Mapped[str]
    how: Mapped[str]
    spot: Mapped[str]
    phone: Mapped[str]


class ServiceRating(Base):
    """What somebody on the roll says of a service (评价); their newest word counts."""

    __tablename__ = "service_rating"
    __table_args__ = (
        CheckConstraint(_one_of("word", RATINGS), name="word"),
        Index("ix_service_rating_code_person_id", "code", "person_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str]
    """The line's."""
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    """The community of whoever says it."""
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    word: Mapped[str]
    at: Mapped[datetime]


for table in ("list_edition", "list_line", "service_rating"):
    append_only(table)
add_check_trigger(
    "service_rating_on_roll",
    "service_rating",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM roll_entry e WHERE e.person_id = NEW.person_id AND e.place_id = NEW.place_id "
        "AND e.removed_at IS NULL)"
    ),
)

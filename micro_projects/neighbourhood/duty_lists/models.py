"""Models for immutable list editions, their lines and residents' service ratings."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.expressions import build_in_condition
from micro_projects.db.triggers import add_check_trigger, append_only
from micro_projects.extensions import Base
from micro_projects.neighbourhood.duty_lists.rules import KINDS, LEVELS, RATINGS


class ListEdition(Base):
    """One edition of an area's list (清单). It applies to sub-areas too, unless they have their own."""

    __tablename__ = "list_edition"
    __table_args__ = (
        UniqueConstraint("place_id", "kind", "number"),
        CheckConstraint(build_in_condition("kind", KINDS), name="kind"),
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
        CheckConstraint(f"level = '' OR {build_in_condition('level', LEVELS)}", name="level"),
        CheckConstraint(f"helper = '' OR {build_in_condition('helper', LEVELS)}", name="helper"),
        CheckConstraint("(level = '') = (days IS NULL)", name="duty"),
        CheckConstraint("days BETWEEN 1 AND 60", name="days"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    edition_id: Mapped[int] = mapped_column(ForeignKey("list_edition.id"), index=True)
    code: Mapped[str]
    """A code such as ``FT-LH-S3``, stable across editions for the same name."""
    name: Mapped[str]
    said: Mapped[str]
    """Everyday keywords for the line, separated as in `rules.BETWEEN`."""
    unit: Mapped[str]
    """The name of the responsible unit."""
    level: Mapped[str]
    """For a duty: the handling level, a key of `rules.LEVELS`."""
    helper: Mapped[str]
    """For a duty: the assisting level."""
    days: Mapped[int | None]
    """For a duty: working days allowed for an answer."""
    ground: Mapped[str]
    added: Mapped[bool]
    """For a service: whether it goes beyond the basic entitlement (增益性)."""
    whom: Mapped[str]
    how: Mapped[str]
    spot: Mapped[str]
    phone: Mapped[str]


class ServiceRating(Base):
    """A resident's rating (评价) of a service; their latest one counts."""

    __tablename__ = "service_rating"
    __table_args__ = (
        CheckConstraint(build_in_condition("word", RATINGS), name="word"),
        Index("ix_service_rating_code_person_id", "code", "person_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str]
    """The code of the rated list line."""
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    """The rater's community."""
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

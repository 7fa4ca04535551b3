"""Messages to people, and what they follow."""

from datetime import datetime

from sqlalchemy import ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base


class Letter(Base):
    """One message (a message id and what fills it, so that each reads it in their language)."""

    __tablename__ = "letter"
    __table_args__ = (
        Index("ix_letter_person_id_id", "person_id", "id"),
        Index(
            "ix_letter_unread",
            "person_id",
            sqlite_where=text("read_at IS NULL"),
            postgresql_where=text("read_at IS NULL"),
        ),
        Index(
            "ix_letter_tell_at",
            "tell_at",
            sqlite_where=text("tell_at IS NOT NULL"),
            postgresql_where=text("tell_at IS NOT NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    msgid: Mapped[str]
    facts: Mapped[str]
    """Canonical JSON; never a ballot's choice."""
    url: Mapped[str]
    """Where it leads; empty when it came because a subject is followed: then to that."""
    subject_id: Mapped[int | None] = mapped_column(ForeignKey("subject.id"))
    """The followed subject it came for."""
    read_at: Mapped[datetime | None]
    weight: Mapped[int] = mapped_column(default=0, server_default="0")
    """A key of `rules.WEIGHTS`."""
    tell_at: Mapped[datetime | None]
    """When it is sent on outside; empty once that was seen to, and where nothing is sent."""


class Mailing(Base):
    """One message to many, in one row until the clock has put a letter into the inbox of each."""

    __tablename__ = "mailing"

    id: Mapped[int] = mapped_column(primary_key=True)
    people: Mapped[str]
    """Their keys, parted by spaces. All else is as in their letters."""
    at: Mapped[datetime]
    msgid: Mapped[str]
    facts: Mapped[str]
    url: Mapped[str]
    subject_id: Mapped[int | None] = mapped_column(ForeignKey("subject.id"))
    weight: Mapped[int]
    tell_at: Mapped[datetime | None]


class Follow(Base):
    """Somebody wants to hear of every disclosed step of a subject (关注), until they stop."""

    __tablename__ = "follow"
    __table_args__ = (Index("ix_follow_subject_id", "subject_id"),)

    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    subject_id: Mapped[int] = mapped_column(ForeignKey("subject.id"), primary_key=True)
    since: Mapped[datetime]
    stopped_at: Mapped[datetime | None]
    """Who stopped is never made to follow again without asking."""


never_deleted("letter")
add_check_trigger(
    "letter_fixed",
    "letter",
    when="UPDATE",
    sqlite_if="NEW.person_id <> OLD.person_id OR NEW.msgid <> OLD.msgid OR NEW.facts <> OLD.facts",
)

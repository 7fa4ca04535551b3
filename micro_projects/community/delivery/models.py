"""How people want to hear, what everybody in a place is told, and each message on its way."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class DeliveryChoice(Base):
    """What somebody chose; whoever has no row hears by SMS of votes and of what waits for them."""

    __tablename__ = "delivery_choice"

    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    channel: Mapped[str]
    """A key of `rules.CHANNELS`; empty: only here, in the inbox."""
    least: Mapped[int]
    """The lightest letters that are sent on: a key of `letters.rules.WEIGHTS`."""


class Announcement(Base):
    """Something that everybody on a community's roll is told, some hundred people at a time."""

    __tablename__ = "announcement"
    __table_args__ = (
        Index("ix_announcement_open", "id", sqlite_where=text("NOT done"), postgresql_where=text("NOT done")),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    key: Mapped[str] = mapped_column(unique=True)
    """What it is about and which of its occasions: nobody is told twice."""
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    subject_id: Mapped[int] = mapped_column(ForeignKey("subject.id"))
    msgid: Mapped[str]
    facts: Mapped[str]
    url: Mapped[str]
    but: Mapped[str]
    """Who is left out: a question that `subject_id` answers with roll entries; empty: nobody."""
    at: Mapped[datetime]
    until: Mapped[datetime]
    """When it says nothing any more."""
    after: Mapped[int]
    """The last roll entry that was told."""
    done: Mapped[bool]


class Dispatch(Base):
    """One message to one person, or to a community's group, by one channel."""

    __tablename__ = "dispatch"
    __table_args__ = (
        Index("ix_dispatch_channel_at", "channel", "at"),
        Index(
            "ix_dispatch_waiting",
            "next_at",
            sqlite_where=text("next_at IS NOT NULL"),
            postgresql_where=text("next_at IS NOT NULL"),
        ),
        Index("ix_dispatch_at", "at"),
        CheckConstraint("(person_id IS NULL) <> (place_id IS NULL)", name="to_one"),
        CheckConstraint("state IN ('waiting','sent','given_up','late')", name="state"),
        CheckConstraint("(state = 'waiting') = (next_at IS NOT NULL)", name="waits"),
        CheckConstraint("sealed IS NULL OR state = 'waiting'", name="sealed"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    key: Mapped[str] = mapped_column(unique=True)
    """Told to the provider as well, so that a message sent again after a broken line is known there."""
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    place_id: Mapped[int | None] = mapped_column(ForeignKey("place.id"))
    channel: Mapped[str]
    said: Mapped[str]
    """Canonical JSON: sentences with what fills them and where they lead; never a ballot's choice."""
    at: Mapped[datetime]
    until: Mapped[datetime | None]
    state: Mapped[str]
    tries: Mapped[int]
    next_at: Mapped[datetime | None]
    """Not before then; empty once it is over."""
    sent_at: Mapped[datetime | None]
    error: Mapped[str]
    """What the channel answered last."""
    activation_id: Mapped[int | None] = mapped_column(ForeignKey("activation.id"))
    """The code that it brings."""
    sealed: Mapped[bytes | None]
    """That code, encrypted under the person's key, while the message waits; then nothing."""

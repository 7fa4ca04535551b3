"""Notification preferences, announcements and the outgoing message queue."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.text_copies import NeverSent, declare_copy_where
from micro_projects.db.user_text import CopiedJson
from micro_projects.extensions import Base


class DeliveryChoice(Base):
    """A person's notification preferences. Without a row, they get votes and deadlines by SMS."""

    __tablename__ = "delivery_choice"

    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    channel: Mapped[str]
    """A key of `rules.CHANNELS`, or empty for the inbox only."""
    least: Mapped[int]
    """Minimum weight of notifications to forward: a key of `inbox.rules.WEIGHTS`."""


class Announcement(Base):
    """A message to everyone on a community's roll, delivered in batches."""

    __tablename__ = "announcement"
    __table_args__ = (
        Index("ix_announcement_open", "id", sqlite_where=text("NOT done"), postgresql_where=text("NOT done")),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    key: Mapped[str] = mapped_column(unique=True)
    """Subject id and occasion; unique, so that nothing is announced twice."""
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    subject_id: Mapped[int] = mapped_column(ForeignKey("subject.id"))
    msgid: Mapped[str]
    facts: Mapped[CopiedJson]
    url: Mapped[str]
    but: Mapped[str]
    """Kind of the `find_excluded_recipients` hook that lists roll entries to skip; empty for none."""
    at: Mapped[datetime]
    until: Mapped[datetime]
    """When the announcement expires."""
    after: Mapped[int]
    """Id of the last roll entry processed."""
    done: Mapped[bool]


declare_copy_where(
    Announcement.facts,
    where=lambda original: Announcement.place_id == original.place_id,
    unless=NeverSent,
    is_shared=True,
)


class Dispatch(Base):
    """An outgoing message to one person, or to a community's WeCom group, on one channel."""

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
        Index("ix_dispatch_state_person_id", "state", "person_id"),
        Index("ix_dispatch_receipt_due_at", "receipt_due_at"),
        CheckConstraint("(person_id IS NULL) <> (place_id IS NULL)", name="to_one"),
        CheckConstraint("state IN ('waiting','sent','given_up','late')", name="state"),
        CheckConstraint("(state = 'waiting') = (next_at IS NOT NULL)", name="waits"),
        CheckConstraint("sealed IS NULL OR state = 'waiting'", name="sealed"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    key: Mapped[str] = mapped_column(unique=True)
    """Idempotency key, also passed to the provider so that it can recognise a retry."""
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    place_id: Mapped[int | None] = mapped_column(ForeignKey("place.id"))
    channel: Mapped[str]
    said: Mapped[CopiedJson]
    """Canonical JSON list of lines (message id, values, URL); never contains a ballot's choices."""
    at: Mapped[datetime]
    until: Mapped[datetime | None]
    state: Mapped[str]
    tries: Mapped[int]
    next_at: Mapped[datetime | None]
    """Earliest time of the next attempt; None once finished."""
    sent_at: Mapped[datetime | None]
    error: Mapped[str]
    """The provider's latest error."""
    activation_id: Mapped[int | None] = mapped_column(ForeignKey("activation.id"))
    """The activation code that the message carries."""
    sealed: Mapped[bytes | None]
    """That code, encrypted with the person's key; cleared when the message is finished."""
    receipt_id: Mapped[str | None]
    """The SMS provider's ID for the message."""
    receipt_due_at: Mapped[datetime | None]
    """When to ask for the delivery receipt next."""
    delivered_at: Mapped[datetime | None]
    """When a receipt confirmed delivery."""
    handed_out_at: Mapped[datetime | None]
    """When a paper slip replaced this failed message."""


declare_copy_where(
    Dispatch.said,
    where=lambda original: Dispatch.place_id.is_(None) | (Dispatch.place_id == original.place_id),
    unless=NeverSent,
    is_shared=True,
)


class ChannelState(Base):
    """Whether a channel works, judged by its latest messages."""

    __tablename__ = "channel_state"

    channel: Mapped[str] = mapped_column(primary_key=True)
    succeeded_at: Mapped[datetime | None]
    failed_at: Mapped[datetime | None]
    error: Mapped[str]
    """The last error, without the recipient's address."""
    failures: Mapped[int]
    """Failed messages since the last success."""
    failing_since: Mapped[datetime | None]

    @property
    def error_code(self) -> str:
        """Return the last error without the provider's free text."""
        return self.error.partition(" ")[0].rstrip(":")

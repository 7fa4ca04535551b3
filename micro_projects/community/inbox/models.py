"""Notifications, queued mailings and subscriptions."""

from datetime import datetime

from sqlalchemy import ColumnElement, ForeignKey, Index, select, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.data_retention.rules import build_is_erased_sql
from micro_projects.db.text_copies import NeverSent, Original, Titled, declare_copy_where, list_titled_tables
from micro_projects.db.triggers import add_check_trigger
from micro_projects.db.user_text import CopiedJson
from micro_projects.extensions import Base


class Notification(Base):
    """A notification, stored as a message id and values so that it can be shown in either language."""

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
    facts: Mapped[CopiedJson]
    """Canonical JSON of the placeholder values; never contains a ballot's choices."""
    url: Mapped[str]
    """The link target; empty if the notification links to the followed subject."""
    subject_id: Mapped[int | None] = mapped_column(ForeignKey("subject.id"))
    """The followed subject that caused it."""
    topic: Mapped[str | None]
    """What it is about, if not a followed subject: see `rules.find_topic`."""
    read_at: Mapped[datetime | None]
    weight: Mapped[int] = mapped_column(default=0, server_default="0")
    """A key of `rules.WEIGHTS`."""
    tell_at: Mapped[datetime | None]
    """When to forward it by SMS, e-mail or WeCom; None once done or if no channel is configured."""


class Mailing(Base):
    """A notification for many people, queued in one row until the scheduler delivers it."""

    __tablename__ = "mailing"

    id: Mapped[int] = mapped_column(primary_key=True)
    people: Mapped[str]
    """Space-separated person ids. The other columns are copied to each `Notification`."""
    at: Mapped[datetime]
    msgid: Mapped[str]
    facts: Mapped[CopiedJson]
    url: Mapped[str]
    subject_id: Mapped[int | None] = mapped_column(ForeignKey("subject.id"))
    topic: Mapped[str | None]
    weight: Mapped[int]
    tell_at: Mapped[datetime | None]


def _declare_copies(message: type[Notification | Mailing]) -> None:
    def is_about_family(original: Original) -> ColumnElement[bool]:
        return message.subject_id.in_(original.family) | message.topic.in_(original.family.values())

    def may_quote(original: Original) -> ColumnElement[bool]:
        """Match those whose topic may quote the record, and those that were stored without a topic."""
        titled = select(SubjectRow.code).where(
            SubjectRow.place_id == original.place_id, SubjectRow.kind.in_(list_titled_tables())
        )
        related = message.subject_id.is_(None) & message.topic.is_(None)
        related |= message.topic.startswith(f"{original.place_code}-") & message.topic.not_in(titled)
        if not original.is_titled:
            related |= message.topic.in_(original.owners.values()) | message.subject_id.in_(original.owners)
        return related

    declare_copy_where(message.facts, where=is_about_family, of=Titled)
    declare_copy_where(message.facts, where=may_quote, unless=NeverSent, is_shared=True)


_declare_copies(Notification)
_declare_copies(Mailing)


class Follow(Base):
    """A person's subscription (关注) to a subject's disclosures."""

    __tablename__ = "follow"
    __table_args__ = (Index("ix_follow_subject_id", "subject_id"),)

    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    subject_id: Mapped[int] = mapped_column(ForeignKey("subject.id"), primary_key=True)
    since: Mapped[datetime]
    stopped_at: Mapped[datetime | None]
    """When they unfollowed; they are then never resubscribed automatically."""


add_check_trigger(
    "letter_no_delete", "letter", when="DELETE", sqlite_if="NOT " + build_is_erased_sql("OLD.person_id")
)
add_check_trigger(
    "letter_fixed",
    "letter",
    when="UPDATE",
    sqlite_if="NEW.person_id <> OLD.person_id OR NEW.msgid <> OLD.msgid OR NEW.facts <> OLD.facts",
)

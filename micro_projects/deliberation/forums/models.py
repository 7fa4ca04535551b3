"""Tables for forums: organisers, participants, draw strata, and the points raised with their feedback."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.community.audit_trail.models import HasState, IsSubject
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.deliberation.forums import rules
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import Base


class Forum(IsSubject, HasState, Base):
    """A consultative forum (协商会), with a code such as ``FT-LH-2026-T01`` and the URL ``/forums/<code>``."""

    __tablename__ = "forum"
    __table_args__ = (
        CheckConstraint("form IN ('talk','hearing','consultation','open_space')", name="form"),
        CheckConstraint("chosen IN ('open','invited','lot','affected')", name="chosen"),
        CheckConstraint("responsible IN ('committee','officer','worker')", name="responsible"),
        CheckConstraint("places BETWEEN 1 AND 200", name="places"),
    )
    KIND = "forum"

    form: Mapped[str]
    topic: Mapped[UserText]
    about_id: Mapped[int | None] = mapped_column(ForeignKey("subject.id"), index=True)
    """The proposal that the forum is about, if any."""
    starts_at: Mapped[datetime]
    venue: Mapped[str]
    online: Mapped[str]
    method: Mapped[str]
    """Description of how the forum will be conducted."""
    chosen: Mapped[str]
    """How participants are chosen: a key of `rules.CHOSEN`."""
    places: Mapped[int]
    dimensions: Mapped[str]
    """Space-separated keys of `rules.DIMENSIONS` by which a random draw is stratified; may be empty."""
    responsible: Mapped[str]
    """The role that must give the feedback."""
    feedback_days: Mapped[int]
    called_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    called_at: Mapped[datetime]
    lot_id: Mapped[int | None] = mapped_column(ForeignKey("lot.id"))
    drawn_at: Mapped[datetime | None]
    held_at: Mapped[datetime | None]
    stated_attendance: Mapped[int | None]
    """How many came, if it was recorded afterwards and nobody was checked in."""
    feedback_due_at: Mapped[datetime | None]
    overdue_at: Mapped[datetime | None]
    answered_at: Mapped[datetime | None]
    cancelled_reason: Mapped[str]

    @property
    def was_announced(self) -> bool:
        """False if it had been held before it was typed. Nobody then stated how its participants were chosen."""
        return self.called_at < self.starts_at


class ForumPart(Base):
    """A publicly named organiser of a forum: host, note-taker, expert or speaker."""

    __tablename__ = "forum_part"
    __table_args__ = (CheckConstraint("part IN ('moderator','notes','expert','speaker')", name="part"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    forum_id: Mapped[int] = mapped_column(ForeignKey("forum.id"), index=True)
    part: Mapped[str]
    name: Mapped[str] = mapped_column()
    name_told: Mapped[str] = column_property(
        redacted_columns.redact_column(name, Forum.KIND, forum_id, "forum.called", "person")
    )


class ForumParticipant(HasState, Base):
    """A participant or invitee of a forum: a resident on the roll, or a person or organisation invited by name."""

    __tablename__ = "forum_participant"
    __table_args__ = (
        Index(
            "uq_forum_participant_person",
            "forum_id",
            "person_id",
            unique=True,
            sqlite_where=text("person_id IS NOT NULL AND state <> 'out'"),
            postgresql_where=text("person_id IS NOT NULL AND state <> 'out'"),
        ),
        CheckConstraint("(person_id IS NULL) = (name <> '')", name="who"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    forum_id: Mapped[int] = mapped_column(ForeignKey("forum.id"), index=True)
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    name: Mapped[str] = mapped_column()
    """Name of an invited person or organisation; empty for a resident on the roll."""
    why: Mapped[str] = mapped_column()
    """Why they were invited, or how they are affected."""
    code: Mapped[str]
    """Their code in the random draw; empty if they were not drawn."""
    at: Mapped[datetime]
    reply_until: Mapped[datetime | None]
    came_at: Mapped[datetime | None]
    entered_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    name_told: Mapped[str] = column_property(
        redacted_columns.redact_column(name, Forum.KIND, forum_id, "forum.called", "person")
    )
    why_told: Mapped[str] = column_property(
        redacted_columns.redact_column(why, Forum.KIND, forum_id, "forum.called", "said")
    )


class ForumCell(Base):
    """One published stratum of a forum's draw, after merging, with the codes in it."""

    __tablename__ = "forum_cell"

    forum_id: Mapped[int] = mapped_column(ForeignKey("forum.id"), primary_key=True)
    code: Mapped[str] = mapped_column(primary_key=True)
    cell: Mapped[str]
    """Categories in the order of the forum's dimensions, separated by ``|``."""
    others: Mapped[str] = mapped_column(server_default="")
    """The stratum's remaining codes, separated by spaces."""


class ForumPoint(Base):
    """A point (意见) raised at a forum, with the feedback on it."""

    __tablename__ = "forum_point"
    __table_args__ = (
        UniqueConstraint("forum_id", "number"),
        CheckConstraint("voice IN ('resident','affected','merchant','expert','official')", name="voice"),
        CheckConstraint("outcome IS NULL OR outcome IN ('taken_up','partly','not')", name="outcome"),
        CheckConstraint("(outcome IS NULL) = (why = '')", name="why"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    forum_id: Mapped[int] = mapped_column(ForeignKey("forum.id"))
    number: Mapped[int]
    text: Mapped[UserText] = mapped_column()
    voice: Mapped[str]
    """The kind of speaker: a key of `rules.VOICES`."""
    name: Mapped[str] = mapped_column()
    """The speaker's name, only if they wish to be named."""
    at: Mapped[datetime]
    entered_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    outcome: Mapped[str | None]
    why: Mapped[UserText] = mapped_column()
    text_told: Mapped[str] = column_property(
        redacted_columns.redact_column(
            redacted_columns.redact_column(text, Forum.KIND, forum_id, "forum.held", "said"),
            Forum.KIND,
            forum_id,
            "forum.feedback",
            "said",
        )
    )
    name_told: Mapped[str] = column_property(
        redacted_columns.redact_column(name, Forum.KIND, forum_id, "forum.held", "person")
    )
    why_told: Mapped[str] = column_property(
        redacted_columns.redact_column(why, Forum.KIND, forum_id, "forum.feedback", "said")
    )


enforce_transitions("forum", rules.FORUM)
enforce_transitions("forum_participant", rules.PARTICIPANT)
for table in ("forum", "forum_participant", "forum_point"):
    never_deleted(table)
for table in ("forum_part", "forum_cell"):
    append_only(table)
add_check_trigger(
    "forum_fixed",
    "forum",
    when="UPDATE",
    sqlite_if=(
        "NEW.form <> OLD.form OR NEW.topic <> OLD.topic OR NEW.chosen <> OLD.chosen OR NEW.places <> OLD.places "
        "OR NEW.dimensions <> OLD.dimensions OR NEW.responsible <> OLD.responsible "
        "OR COALESCE(NEW.about_id, 0) <> COALESCE(OLD.about_id, 0)"
    ),
)
add_check_trigger(
    "forum_point_fixed",
    "forum_point",
    when="UPDATE",
    sqlite_if=(
        "NEW.text <> OLD.text OR NEW.voice <> OLD.voice OR NEW.name <> OLD.name OR NEW.number <> OLD.number "
        "OR NEW.forum_id <> OLD.forum_id OR OLD.outcome IS NOT NULL"
    ),
)
# Points can be added only while the forum is open, and all need feedback before it counts as answered.
add_check_trigger(
    "forum_point_open",
    "forum_point",
    when="INSERT",
    sqlite_if="NOT EXISTS (SELECT 1 FROM forum f WHERE f.id = NEW.forum_id AND f.state = 'open')",
)
add_check_trigger(
    "forum_answered",
    "forum",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'answered' AND EXISTS (SELECT 1 FROM forum_point p WHERE p.forum_id = NEW.id "
        "AND p.outcome IS NULL)"
    ),
)
# Participants must not exceed the places, except at forums by invitation.
add_check_trigger(
    "forum_places",
    "forum_participant",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'taking_part' AND OLD.state <> 'taking_part' AND (SELECT count(*) FROM forum_participant p "
        "WHERE p.forum_id = NEW.forum_id AND p.state = 'taking_part') >= "
        "(SELECT f.places FROM forum f WHERE f.id = NEW.forum_id AND f.chosen <> 'invited')"
    ),
)

"""The table of requests to speak and speeches (发言), with one row per request."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.text_copies import NeverSent, ReadInCouncil
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.extensions import Base

_SPEAKING = "given_at IS NOT NULL AND ended_at IS NULL AND paused_at IS NULL"
_OPEN = "ended_at IS NULL AND withdrawn_at IS NULL"


class Speech(ReadInCouncil, NeverSent, Base):
    """A request to speak, which is either granted and ended, or withdrawn. It cannot outlast its agenda item.

    A point of order pauses the current speech and its timer. It normally ends with the chair's ruling, but has none
    if it was withdrawn or its item ended.
    """

    __tablename__ = "speech"
    __table_args__ = (
        UniqueConstraint("session_id", "number"),
        CheckConstraint("kind IN ('speech','point_of_order')", name="kind"),
        CheckConstraint("given_at IS NULL OR given_at >= asked_at", name="given"),
        CheckConstraint(
            "ended_at IS NULL OR (given_at IS NOT NULL AND ended_at >= given_at AND seconds IS NOT NULL)",
            name="ended",
        ),
        CheckConstraint("withdrawn_at IS NULL OR given_at IS NULL", name="withdrawn"),
        CheckConstraint("seconds IS NULL OR (seconds >= 0 AND ended_at IS NOT NULL)", name="seconds"),
        CheckConstraint(
            "paused_at IS NULL OR (kind = 'speech' AND given_at IS NOT NULL AND ended_at IS NULL)",
            name="paused",
        ),
        CheckConstraint("paused_seconds >= 0", name="paused_seconds"),
        CheckConstraint(
            "ruling = '' OR (ruling IN ('sustained','not_sustained') AND kind = 'point_of_order' "
            "AND ended_at IS NOT NULL AND ruling_reason <> '')",
            name="ruling",
        ),
        Index(
            "uq_speech_speaking",
            "session_id",
            unique=True,
            sqlite_where=text(_SPEAKING),
            postgresql_where=text(_SPEAKING),
        ),
        Index(
            "uq_speech_asked",
            "session_id",
            "person_id",
            "kind",
            unique=True,
            sqlite_where=text(_OPEN),
            postgresql_where=text(_OPEN),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"))
    item_id: Mapped[int] = mapped_column(ForeignKey("agenda_item.id"), index=True)
    number: Mapped[int]
    """Sequence number within the session, from 1; used in URLs."""
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    kind: Mapped[str]
    """``speech``, or ``point_of_order``, which concerns procedure and takes precedence."""
    asked_at: Mapped[datetime]
    entered_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    """The member, or the moderator who recorded a raised hand."""
    given_at: Mapped[datetime | None]
    ended_at: Mapped[datetime | None]
    withdrawn_at: Mapped[datetime | None]
    seconds: Mapped[int | None]
    out_of_order_reason: Mapped[str]
    """The chair's public reason for granting the floor out of order; otherwise empty."""
    said: Mapped[UserText] = mapped_column(default="", server_default="")
    """The chair's summary of the speech for the minutes; may be empty."""
    paused_at: Mapped[datetime | None]
    """When the speech was paused by the current point of order."""
    paused_seconds: Mapped[int] = mapped_column(default=0)
    """Total seconds of earlier interruptions."""
    ruling: Mapped[str] = mapped_column(default="")
    """The chair's ruling on a point of order; otherwise empty."""
    ruling_reason: Mapped[str] = mapped_column(default="")
    """The public reason for the ruling."""


never_deleted("speech")
# Only a member who is present and not recused may ask to speak, and only on the open item.
add_check_trigger(
    "speech_asked",
    "speech",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id AND i.session_id = NEW.session_id "
        "AND i.state = 'open') "
        "OR NOT EXISTS (SELECT 1 FROM attendance a WHERE a.session_id = NEW.session_id "
        "AND a.person_id = NEW.person_id AND a.left_at IS NULL) "
        "OR EXISTS (SELECT 1 FROM recusal r WHERE r.item_id = NEW.item_id AND r.person_id = NEW.person_id)"
    ),
)
add_check_trigger(
    "speech_kept",
    "speech",
    when="UPDATE",
    sqlite_if=(
        "NEW.session_id <> OLD.session_id OR NEW.item_id <> OLD.item_id OR NEW.person_id <> OLD.person_id "
        "OR NEW.kind <> OLD.kind OR NEW.asked_at <> OLD.asked_at OR NEW.number <> OLD.number "
        "OR OLD.withdrawn_at IS NOT NULL OR (OLD.ended_at IS NOT NULL AND (NEW.said = OLD.said "
        "OR NEW.ended_at IS NULL OR NEW.ended_at <> OLD.ended_at OR NEW.seconds <> OLD.seconds "
        "OR NEW.ruling <> OLD.ruling OR NEW.paused_seconds <> OLD.paused_seconds)) "
        "OR (OLD.given_at IS NOT NULL AND (NEW.given_at IS NULL OR NEW.given_at <> OLD.given_at "
        "OR NEW.out_of_order_reason <> OLD.out_of_order_reason)) "
        "OR NEW.paused_seconds < OLD.paused_seconds"
    ),
)

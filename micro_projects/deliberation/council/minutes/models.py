"""Tables for session minutes (会议纪要): the draft, corrections, signers and signatures."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint, exists, false
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.text_copies import declare_copy
from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.db.user_text import CopiedJson, UserText
from micro_projects.deliberation.council.motions.models import Motion
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.sessions.models import AgendaItem
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import Base


class Minutes(Base):
    """The minutes of one session. The draft is immutable; corrections are stored separately."""

    __tablename__ = "minutes"

    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"), primary_key=True)
    paragraphs: Mapped[CopiedJson]
    """Canonical JSON: a list of paragraphs, each a list of serialised messages."""
    drafted_at: Mapped[datetime]
    round: Mapped[int]
    """Signing round: 1, or 2 after the signers were redrawn."""
    due_at: Mapped[datetime]
    lot_id: Mapped[int | None] = mapped_column(ForeignKey("lot.id"))
    stood_at: Mapped[datetime | None] = mapped_column(index=True)
    reservation: Mapped[bool]
    """Whether the minutes became final without a signature: after the second deadline, or because the chair left
    office.
    """
    by_rotation: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether the members sign in turn, instead of being drawn."""
    is_withheld: Mapped[bool] = column_property(
        redacted_columns.is_withheld("session", session_id, "session.minutes", "minutes")
    )
    has_void_vote: Mapped[bool] = column_property(
        exists().where(Motion.session_id == session_id, Motion.state == "voided").correlate_except(Motion)
    )
    on_paper: Mapped[bool] = column_property(
        exists()
        .where(PaperRecord.session_id == session_id, PaperRecord.confirmed)
        .correlate_except(PaperRecord)
    )


declare_copy(Minutes.paragraphs, key=Minutes.session_id, source=AgendaItem.session_id, is_shared=True)


class Signer(Base):
    """A person who must sign the minutes: the chair or one of two members."""

    __tablename__ = "minutes_signer"
    __table_args__ = (UniqueConstraint("session_id", "round", "person_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"))
    round: Mapped[int]
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    part: Mapped[str]
    """``chair`` or ``member``."""


class Signature(Base):
    """One signature on the hash of the minutes, including the corrections accepted at that time."""

    __tablename__ = "minutes_signature"
    __table_args__ = (UniqueConstraint("session_id", "person_id", "text_hash"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    text_hash: Mapped[bytes]
    at: Mapped[datetime]


class Suggestion(Base):
    """A proposed correction to one paragraph of the minutes. It is retained whether accepted or rejected."""

    __tablename__ = "minutes_suggestion"
    __table_args__ = (
        UniqueConstraint("session_id", "number"),
        CheckConstraint("state IN ('open','accepted','rejected')", name="state"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"))
    number: Mapped[int]
    paragraph: Mapped[int]
    text: Mapped[UserText] = mapped_column()
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    state: Mapped[str]
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None]
    note: Mapped[UserText] = mapped_column()
    by_name: Mapped[str] = mapped_column(server_default="")
    """The proposer's name at the time, which is part of the signed text.

    Empty if an older release wrote the row during an upgrade.
    """
    text_told: Mapped[str] = column_property(
        redacted_columns.redact_column(text, "session", session_id, "session.minutes", "said")
    )
    note_told: Mapped[str] = column_property(
        redacted_columns.redact_column(note, "session", session_id, "session.minutes", "said")
    )


declare_copy(Suggestion.text, key=Suggestion.session_id, source=AgendaItem.session_id, is_shared=True)


for table in ("minutes", "minutes_suggestion"):
    never_deleted(table)
append_only("minutes_signer")
append_only("minutes_signature")
add_check_trigger(
    "minutes_fixed",
    "minutes",
    when="UPDATE",
    sqlite_if="NEW.paragraphs <> OLD.paragraphs OR OLD.stood_at IS NOT NULL OR NEW.round < OLD.round",
)
add_check_trigger(
    "minutes_suggestion_fixed",
    "minutes_suggestion",
    when="UPDATE",
    sqlite_if="NEW.text <> OLD.text OR NEW.paragraph <> OLD.paragraph OR NEW.by_name <> OLD.by_name "
    "OR OLD.state <> 'open'",
)

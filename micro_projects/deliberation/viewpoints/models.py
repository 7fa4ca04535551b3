"""Tables for viewpoint surveys (观点征集), their statements and answers.

While a survey is open, answers are sealed by roll entry, without timestamps. At closing they are copied to
`stance_kept` under random keys, and the identifying `participant` rows are deleted.
"""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.community.audit_trail.models import HasState, IsSubject, was_assisted
from micro_projects.db.indexes import limit_column_statistics
from micro_projects.db.text_copies import NeverSent
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.deliberation.viewpoints.arguments import models as argument_models
from micro_projects.deliberation.viewpoints.rules import MACHINE
from micro_projects.extensions import Base

__all__ = ["argument_models"]


class Conversation(IsSubject, HasState, Base):
    """A viewpoint survey (观点征集): a question to a community, with short statements to agree or disagree with."""

    __tablename__ = "conversation"
    __table_args__ = (
        CheckConstraint("closes_at > opens_at", name="period"),
        CheckConstraint("participants >= 0 AND answers >= participants", name="counted"),
        Index("ix_conversation_state_since", "state_since"),
    )
    KIND = "conversation"

    question: Mapped[UserText]
    about: Mapped[UserText]
    """Background to read before answering; may be empty."""
    proposal_id: Mapped[int | None] = mapped_column(ForeignKey("proposal.id"), index=True)
    opens_at: Mapped[datetime]
    closes_at: Mapped[datetime]
    opened_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    answers: Mapped[int]
    """Number of answers given or changed, which serves as the version of the answers."""
    participants: Mapped[int]
    """Number of people who answered. `doctor` checks it against the `participant` rows while the survey is open."""
    sealed_totals: Mapped[bytes | None]
    """The statements' totals, from the first answer until closing; see `sealed_answers`."""


class Statement(NeverSent, Base):
    """A short statement (观点) in a survey. Its text never changes."""

    __tablename__ = "statement"
    __table_args__ = (
        UniqueConstraint("conversation_id", "number"),
        UniqueConstraint("conversation_id", "id"),
        CheckConstraint("agree >= 0 AND disagree >= 0 AND passed >= 0", name="counted"),
        CheckConstraint("length(text) BETWEEN 1 AND 140", name="length"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    conversation_id: Mapped[int] = mapped_column(ForeignKey("conversation.id"))
    number: Mapped[int]
    text: Mapped[UserText]
    seed: Mapped[bool]
    """Whether it is one of the initial statements by the person who opened the survey."""
    author_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    """Used for limits and moderation; never displayed."""
    at: Mapped[datetime] = mapped_column()
    by_staff: Mapped[bool] = column_property(was_assisted("conversation.say", conversation_id, author_id, at))
    """Whether a worker entered it in the resident's name."""
    agree: Mapped[int]
    disagree: Mapped[int]
    passed: Mapped[int]
    """Number of passes. Like `agree` and `disagree`, it is 0 until closing."""


class Participant(Base):
    """Somebody who has answered a survey. The row is deleted at closing."""

    __tablename__ = "participant"

    conversation_id: Mapped[int] = mapped_column(ForeignKey("conversation.id"), primary_key=True)
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), primary_key=True)
    sealed: Mapped[bytes | None]
    """Their `sealed_answers.Sheet`; None if it was lost with the survey's key."""


class AnonymisedStance(Base):
    """An anonymised answer in a closed survey, stored under a random key with no link to a person."""

    __tablename__ = "stance_kept"
    __table_args__ = (CheckConstraint("value IN (-1, 0, 1)", name="value"), {"sqlite_with_rowid": False})

    key: Mapped[bytes] = mapped_column(primary_key=True)
    statement_id: Mapped[int] = mapped_column(ForeignKey("statement.id"), primary_key=True)
    conversation_id: Mapped[int] = mapped_column(ForeignKey("conversation.id"), index=True)
    value: Mapped[int]


class OpinionResult(Base):
    """A survey's latest opinion groups (观点分组) are stored so that pages only read them."""

    __tablename__ = "opinion_result"

    conversation_id: Mapped[int] = mapped_column(ForeignKey("conversation.id"), primary_key=True)
    version: Mapped[int]
    at: Mapped[datetime]
    content: Mapped[str]
    """Canonical JSON of `results.Result`: counts by statement and group, with no individual data."""


limit_column_statistics(Participant.conversation_id)
limit_column_statistics(AnonymisedStance.conversation_id, AnonymisedStance.statement_id)

enforce_transitions("conversation", MACHINE)
never_deleted("conversation")
never_deleted("statement")
append_only("stance_kept")
never_deleted("opinion_result")
add_check_trigger(
    "statement_fixed",
    "statement",
    when="UPDATE",
    columns="id, conversation_id, number, text, seed, author_id, at",
    sqlite_if="1=1",
    postgres_if="TRUE",
)
add_check_trigger(
    "conversation_fixed",
    "conversation",
    when="UPDATE",
    columns="question, about, proposal_id, opens_at, closes_at, opened_by",
    sqlite_if="1=1",
    postgres_if="TRUE",
)

_OPEN = "(SELECT c.state FROM conversation c WHERE c.id = {row}.conversation_id) = 'open'"
_LISTED = (
    "EXISTS (SELECT 1 FROM roll_entry e JOIN subject s ON s.place_id = e.place_id "
    "WHERE e.id = NEW.entry_id AND e.removed_at IS NULL AND s.id = NEW.conversation_id)"
)
add_check_trigger(
    "participant_changed", "participant", when="UPDATE", sqlite_if="NOT " + _OPEN.format(row="OLD")
)
add_check_trigger(
    "participant_moved",
    "participant",
    when="UPDATE",
    columns="conversation_id, entry_id",
    sqlite_if="1=1",
    postgres_if="TRUE",
)
add_check_trigger("participant_cut", "participant", when="DELETE", sqlite_if=_OPEN.format(row="OLD"))
add_check_trigger(
    "participant_taken",
    "participant",
    when="INSERT",
    sqlite_if="NOT (" + _OPEN.format(row="NEW") + f" AND {_LISTED})",
)
add_check_trigger("stance_kept_closed", "stance_kept", when="INSERT", sqlite_if=_OPEN.format(row="NEW"))
add_check_trigger(
    "opinion_result_closed", "opinion_result", when="UPDATE", sqlite_if="NOT " + _OPEN.format(row="OLD")
)

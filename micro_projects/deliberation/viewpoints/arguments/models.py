"""Tables for arguments for and against a proposal (赞成和反对的理由), their ratings and their ranking."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint, exists
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.community.audit_trail.models import was_assisted
from micro_projects.db.text_copies import NeverSent, declare_part
from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.extensions import Base


class Argument(NeverSent, Base):
    """A short argument for or against a proposal. It is never edited."""

    __tablename__ = "argument"
    __table_args__ = (
        UniqueConstraint("proposal_id", "number"),
        CheckConstraint("side IN ('for','against')", name="side"),
        CheckConstraint("length(text) BETWEEN 1 AND 140", name="length"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"))
    number: Mapped[int]
    """Sequence number within the proposal, from 1."""
    side: Mapped[str]
    text: Mapped[UserText]
    author_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    comment_id: Mapped[int | None] = mapped_column(ForeignKey("comment.id"), unique=True)
    """The comment that it quotes verbatim, if any."""
    picked_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime] = mapped_column()
    by_staff: Mapped[bool] = column_property(
        was_assisted("argument.write", proposal_id, author_id, at)
        | exists()
        .where(Comment.id == comment_id, Comment.by_staff, Comment.author_id != picked_by)
        .correlate_except(Comment)
    )
    """Whether a worker entered it in the resident's name."""


declare_part(Argument.comment_id)


class ArgumentMark(Base):
    """A resident's agreement or disagreement with an argument (有道理、不认同), visible only to them."""

    __tablename__ = "argument_mark"

    argument_id: Mapped[int] = mapped_column(ForeignKey("argument.id"), primary_key=True)
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), primary_key=True)
    agrees: Mapped[bool]


class ArgumentRank(Base):
    """An argument's stored rank and rating totals, recomputed on each rating so that pages only read them."""

    __tablename__ = "argument_rank"
    __table_args__ = (CheckConstraint("basis IN ('opinion','stance','grid')", name="basis"),)

    argument_id: Mapped[int] = mapped_column(ForeignKey("argument.id"), primary_key=True)
    place: Mapped[int]
    """Rank among the proposal's arguments, from 1."""
    agree: Mapped[int]
    disagree: Mapped[int]
    basis: Mapped[str]
    """The grouping used for the ranking: ``opinion``, ``stance`` or ``grid``."""


append_only("argument")
never_deleted("argument_mark")
never_deleted("argument_rank")
add_check_trigger(
    "argument_mark_listed",
    "argument_mark",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM roll_entry e JOIN subject s ON s.place_id = e.place_id "
        "JOIN argument a ON a.proposal_id = s.id WHERE e.id = NEW.entry_id AND e.removed_at IS NULL "
        "AND a.id = NEW.argument_id AND a.author_id <> e.person_id)"
    ),
)
add_check_trigger(
    "argument_mark_moved",
    "argument_mark",
    when="UPDATE",
    columns="argument_id, entry_id",
    sqlite_if="1=1",
    postgres_if="TRUE",
)

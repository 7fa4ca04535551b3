"""Tables for comments, their replies and every edition of their text."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, false
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.text_copies import NeverSent, declare_part
from micro_projects.db.triggers import add_check_trigger, append_only
from micro_projects.db.user_text import UserText
from micro_projects.extensions import Base


class Comment(NeverSent, Base):
    """A resident's comment (评论) on a version of a proposal, or a reply to one. The text is in `CommentText`."""

    __tablename__ = "comment"
    __table_args__ = (
        Index("ix_comment_proposal_id_parent_id_id", "proposal_id", "parent_id", "id"),
        CheckConstraint("stance IN ('for','against','question','improve','')", name="stance"),
        CheckConstraint("parent_id IS NULL OR stance = ''", name="reply"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"))
    author_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    parent_id: Mapped[int | None] = mapped_column(ForeignKey("comment.id"), index=True)
    """For a reply, the top-level comment that it replies to."""
    version: Mapped[int]
    """The proposal version commented on."""
    stance: Mapped[str]
    at: Mapped[datetime]
    by_staff: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether a worker entered it in the resident's name."""


class CommentText(Base):
    """One edition of a comment's text: the original, an edit within ten minutes, or a later correction."""

    __tablename__ = "comment_text"
    __table_args__ = (
        CheckConstraint("number > 1 OR NOT correction", name="first"),
        CheckConstraint("text <> ''", name="said"),
    )

    comment_id: Mapped[int] = mapped_column(ForeignKey("comment.id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    author_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    """The editor, whom a trigger requires to be the comment's author."""
    text: Mapped[UserText]
    correction: Mapped[bool]
    """Whether this edition came over ten minutes after the comment, so that the previous text stays visible."""
    at: Mapped[datetime]


declare_part(CommentText.comment_id)


append_only("comment")
append_only("comment_text")
add_check_trigger(
    "comment_one_level",
    "comment",
    when="INSERT",
    sqlite_if=(
        "NEW.parent_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM comment p WHERE p.id = NEW.parent_id "
        "AND p.parent_id IS NULL AND p.proposal_id = NEW.proposal_id)"
    ),
)
add_check_trigger(
    "comment_text_own",
    "comment_text",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM comment c WHERE c.id = NEW.comment_id AND c.author_id = NEW.author_id)"
    ),
)
add_check_trigger(
    "comment_text_next",
    "comment_text",
    when="INSERT",
    sqlite_if=(
        "NEW.number <> (SELECT COALESCE(MAX(t.number), 0) + 1 FROM comment_text t "
        "WHERE t.comment_id = NEW.comment_id)"
    ),
)
# An edit after ten minutes must be marked as a correction (SQLite compares whole seconds).
_LATE = "NEW.number > 1 AND NOT NEW.correction AND EXISTS (SELECT 1 FROM comment c WHERE c.id = NEW.comment_id AND "
add_check_trigger(
    "comment_text_late",
    "comment_text",
    when="INSERT",
    sqlite_if=f"{_LATE}unixepoch(NEW.at) - unixepoch(c.at) > 600)",
    postgres_if=f"{_LATE}NEW.at > c.at + interval '10 minutes')",
)
# A hidden comment cannot be edited.
add_check_trigger(
    "comment_text_hidden",
    "comment_text",
    when="INSERT",
    sqlite_if=(
        "NEW.number > 1 AND EXISTS (SELECT 1 FROM words_review w WHERE w.kind = 'comment' "
        "AND w.said_id = NEW.comment_id AND w.state IN ('hidden','appealed','confirmed'))"
    ),
)

"""Tables for questions about proposals and their answers."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, exists, func, select
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.community.audit_trail.models import SubjectRow, was_assisted
from micro_projects.db.text_copies import NeverSent
from micro_projects.db.triggers import add_check_trigger, append_only
from micro_projects.db.user_text import UserText
from micro_projects.deliberation.discussion.questions.rules import RECORD_KIND
from micro_projects.deliberation.moderation.models import ModerationDecision, ModerationReview
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.extensions import Base


class Question(NeverSent, Base):
    """A question (提问) about a proposal. It is shown as unanswered until answered, and as late after `answer_by`."""

    __tablename__ = "question"
    __table_args__ = (
        Index("ix_question_proposal_id_id", "proposal_id", "id"),
        CheckConstraint("to_role IN ('worker','officer','committee','author')", name="to_role"),
        CheckConstraint("text <> ''", name="said"),
        CheckConstraint("due_at > at", name="due"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    token: Mapped[str] = mapped_column(unique=True)
    """Random identifier used in URLs."""
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"))
    author_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    to_role: Mapped[str]
    """The role that must answer; ``author`` means the proposal's author."""
    text: Mapped[UserText]
    at: Mapped[datetime] = mapped_column()
    by_staff: Mapped[bool] = column_property(was_assisted("deliberation.ask", proposal_id, author_id, at))
    """Whether a worker entered it in the resident's name."""
    due_at: Mapped[datetime] = mapped_column(index=True)
    """The original deadline, from the cycle rules' ``answer_days``."""
    answer_by: Mapped[datetime] = column_property(
        func.coalesce(
            select(func.max(ModerationReview.due_at))
            .where(
                ModerationReview.kind == "question",
                ModerationReview.said_id == id,
                ModerationReview.state.in_(("released", "restored")),
            )
            .where(ModerationDecision.review_id == ModerationReview.id, ModerationReview.due_at > due_at)
            .where(
                (ModerationDecision.at < due_at)
                | ((ModerationReview.state == "released") & (ModerationReview.opened_at < due_at))
            )
            .correlate_except(ModerationReview, ModerationDecision)
            .scalar_subquery(),
            due_at,
        )
    )
    """The effective deadline. It restarts if the question was hidden or held before `due_at` and then shown."""


class Answer(NeverSent, Base):
    """The one public answer to a question (答复)."""

    __tablename__ = "answer"
    __table_args__ = (CheckConstraint("text <> ''", name="said"),)

    question_id: Mapped[int] = mapped_column(ForeignKey("question.id"), primary_key=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    text: Mapped[UserText]
    at: Mapped[datetime]


IS_ANSWER_CORRECTED = exists().where(
    Correction.subject_id == SubjectRow.id,
    Correction.kind == RECORD_KIND,
    Correction.record_id == Answer.question_id,
    Correction.accepted,
)
"""For a query that reads the answer and its proposal's subject."""

append_only("question")
append_only("answer")
add_check_trigger(
    "answer_hidden",
    "answer",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM words_review w WHERE w.kind = 'question' "
        "AND w.said_id = NEW.question_id AND w.state IN ('hidden','appealed','confirmed'))"
    ),
)

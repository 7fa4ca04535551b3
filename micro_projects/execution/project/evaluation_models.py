"""The model for evaluation results (X10). Respondents and answers are stored by `supervision.evaluations`."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.indexes import index_where
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base


class Evaluation(Base):
    """An evaluation (评价) never stores results from too few people, so no page can show them."""

    __tablename__ = "evaluation"
    __table_args__ = (
        UniqueConstraint("project_id", "number"),
        CheckConstraint("closes_at > opens_at", name="period"),
        CheckConstraint(
            "answers IS NULL OR (answers >= 0 AND answers <= asked AND own_answers >= 0)", name="answers"
        ),
        CheckConstraint(
            "(yes IS NULL) = (satisfaction IS NULL) AND (yes IS NULL OR (yes >= 0 AND yes <= answers "
            "AND satisfaction BETWEEN answers AND 5 * answers))",
            name="counts",
        ),
        CheckConstraint(
            "(own_yes IS NULL) = (own_satisfaction IS NULL) AND (own_yes IS NULL OR (own_yes >= 0 "
            "AND own_yes <= own_answers AND own_satisfaction BETWEEN own_answers AND 5 * own_answers))",
            name="own_counts",
        ),
        CheckConstraint("(yes IS NULL) = (solved IS NULL)", name="judged"),
        index_where("ix_evaluation_open", "closed_at IS NULL", "closed_at"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    number: Mapped[int]
    opens_at: Mapped[datetime]
    closes_at: Mapped[datetime] = mapped_column(index=True)
    reminded_at: Mapped[datetime | None]
    closed_at: Mapped[datetime | None]
    asked: Mapped[int]
    """The number of residents invited."""
    asked_later: Mapped[int] = mapped_column(default=0, server_default="0")
    """How many of them became eligible after an ``open`` evaluation began. Each is invited on answering."""
    selection: Mapped[str] = mapped_column(default="", server_default="")
    """Without a public draw: ``sample``, ``everybody`` on a small roll, or ``open`` under `evaluation_for_all`."""
    answers: Mapped[int | None]
    """How many of them answered; like the fields below, set when the evaluation closes."""
    yes: Mapped[int | None]
    """How many found the problem solved; None if too few answered."""
    satisfaction: Mapped[int | None]
    """The sum of their ratings, each from 1 to 5."""
    solved: Mapped[bool | None]
    """Whether the share of `yes` reaches the cycle rules' threshold; None if too few answered."""
    own_answers: Mapped[int | None]
    """Answers from residents who were not drawn; always counted separately."""
    own_yes: Mapped[int | None]
    own_satisfaction: Mapped[int | None]
    staff_answers: Mapped[int | None]
    """How many of an ``open`` evaluation's `answers` were entered by staff."""
    staff_yes: Mapped[int | None]
    """How many of those say "solved"; None if they or the others are too few, or one of them is no longer linked."""
    unconfirmed: Mapped[int | None]
    """How many answers that staff entered were discarded, because nobody confirmed them."""

    @property
    def invites_everybody(self) -> bool:
        """Whether there is no sample, and so no estimate for those who did not answer."""
        return self.selection in ("everybody", "open")


never_deleted("evaluation")
add_check_trigger(
    "evaluation_closed",
    "evaluation",
    when="UPDATE",
    sqlite_if=(
        "OLD.closed_at IS NOT NULL OR NEW.project_id <> OLD.project_id OR NEW.selection <> OLD.selection "
        "OR NEW.asked - NEW.asked_later <> OLD.asked - OLD.asked_later OR NEW.asked < OLD.asked "
        "OR (NEW.asked > OLD.asked AND OLD.selection <> 'open')"
    ),
)

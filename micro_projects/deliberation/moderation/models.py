"""Moderation tables: contributions, reports, reviews, decisions and appeals. Rows are never deleted."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.expressions import build_in_condition
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.deliberation.moderation.rules import (
    COUNTED_KINDS,
    GROUNDS,
    HIDING,
    HOLD_MODES,
    MACHINE,
    REVIEWERS,
)
from micro_projects.extensions import Base


class Contribution(Base):
    """An index of posts for rate limits and statistics; the text stays in the package that owns it."""

    __tablename__ = "contribution"
    __table_args__ = (
        CheckConstraint(build_in_condition("kind", COUNTED_KINDS), name="kind"),
        Index("ix_contribution_author_id_at", "author_id", "at"),
        Index("ix_contribution_place_id_month", "place_id", "month"),
    )

    kind: Mapped[str] = mapped_column(primary_key=True)
    said_id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    """Primary key of the post in its own table."""
    token: Mapped[str] = mapped_column(unique=True)
    """Random identifier used in URLs."""
    author_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    at: Mapped[datetime]
    month: Mapped[str]
    """Local calendar month of `at`, such as ``2026-03``."""


class ModerationReview(HasState, Base):
    """Moderation case (举报处理) for a post that was reported, hidden or held before publication."""

    __tablename__ = "words_review"
    __table_args__ = (
        CheckConstraint(build_in_condition("office", REVIEWERS), name="office"),
        Index("ix_words_review_kind_said_id", "kind", "said_id"),
        Index("ix_words_review_place_id_state", "place_id", "state"),
        Index("ix_words_review_state_since", "state_since"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    token: Mapped[str] = mapped_column(unique=True)
    kind: Mapped[str]
    said_id: Mapped[int]
    edition: Mapped[int]
    author_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    path: Mapped[str]
    opened_at: Mapped[datetime]
    office: Mapped[str]
    """Role that must decide the review; in state ``hidden``, the role that hid the contribution."""
    due_at: Mapped[datetime]
    """Deadline for the current state: to decide, to appeal or to decide the appeal.

    Once a question or proposal is shown again, the deadline for answering or seconding it.
    """

    @property
    def office_label(self) -> str:
        """The label of `office`, as a message id."""
        return REVIEWERS[self.office]


class Report(Base):
    """One person's report (举报) of a contribution. The reporter's identity is never shown."""

    __tablename__ = "report"
    __table_args__ = (
        CheckConstraint(build_in_condition("ground", GROUNDS), name="ground"),
        UniqueConstraint("review_id", "reporter_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    review_id: Mapped[int] = mapped_column(ForeignKey("words_review.id"))
    reporter_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    ground: Mapped[str]
    text: Mapped[str]
    at: Mapped[datetime]


class ModerationDecision(Base):
    """Decision on a reported contribution, either the initial one or the one on appeal."""

    __tablename__ = "words_decision"
    __table_args__ = (
        CheckConstraint(build_in_condition("office", REVIEWERS), name="office"),
        CheckConstraint(
            "(on_appeal AND outcome IN ('confirm','restore')) OR (NOT on_appeal AND outcome IN ('keep','hide'))",
            name="outcome",
        ),
        CheckConstraint(
            f"(outcome = 'hide' AND {build_in_condition('ground', GROUNDS)}) OR (outcome <> 'hide' AND ground = '')",
            name="ground",
        ),
        CheckConstraint("reason <> ''", name="reason"),
    )

    review_id: Mapped[int] = mapped_column(ForeignKey("words_review.id"), primary_key=True)
    on_appeal: Mapped[bool] = mapped_column(primary_key=True)
    office: Mapped[str]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    outcome: Mapped[str]
    ground: Mapped[str]
    reason: Mapped[str]
    at: Mapped[datetime]


class InterimHiding(Base):
    """One office holder's hiding of a post (先行隐藏) until somebody else has reviewed it."""

    __tablename__ = "interim_hiding"
    __table_args__ = (
        CheckConstraint(build_in_condition("office", REVIEWERS), name="office"),
        CheckConstraint(build_in_condition("ground", GROUNDS), name="ground"),
    )

    review_id: Mapped[int] = mapped_column(ForeignKey("words_review.id"), primary_key=True)
    office: Mapped[str]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    ground: Mapped[str]
    reason: Mapped[str]
    at: Mapped[datetime]


class HoldPolicy(Base):
    """Which posts are reviewed before publication (先审后发) in an area and all below it."""

    __tablename__ = "hold_policy"
    __table_args__ = (CheckConstraint(build_in_condition("mode", HOLD_MODES), name="mode"),)

    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), primary_key=True)
    mode: Mapped[str]
    words: Mapped[str]
    """The operator's word list, one entry a line. It is not public."""


class ModerationAppeal(Base):
    """The author's appeal against hiding; one per review."""

    __tablename__ = "words_appeal"

    review_id: Mapped[int] = mapped_column(ForeignKey("words_review.id"), primary_key=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    text: Mapped[str]
    at: Mapped[datetime]


class HiddenReading(Base):
    """Record of one viewing of hidden text by a reviewer or auditor. The number of viewings is public."""

    __tablename__ = "hidden_reading"
    __table_args__ = (CheckConstraint("reason <> ''", name="reason"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    review_id: Mapped[int] = mapped_column(ForeignKey("words_review.id"), index=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    reason: Mapped[str]
    at: Mapped[datetime]


for table in ("contribution", "report", "words_decision", "words_appeal", "hidden_reading", "interim_hiding"):
    append_only(table)
never_deleted("words_review")
enforce_transitions("words_review", MACHINE)
add_check_trigger(
    "words_review_fixed",
    "words_review",
    when="UPDATE",
    sqlite_if=(
        "NEW.token <> OLD.token OR NEW.kind <> OLD.kind OR NEW.said_id <> OLD.said_id "
        "OR NEW.edition <> OLD.edition OR NEW.author_id <> OLD.author_id OR NEW.place_id <> OLD.place_id "
        "OR NEW.path <> OLD.path OR NEW.opened_at <> OLD.opened_at"
    ),
)
# Allow one pending review per contribution, and no new review while it is hidden, except of a later edition.
_PENDING = ", ".join(f"'{state}'" for state in ("open", *HIDING))
add_check_trigger(
    "words_review_one",
    "words_review",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM words_review w WHERE w.kind = NEW.kind "  # noqa: S608  # nosec B608 - states of ours
        f"AND w.said_id = NEW.said_id AND w.state IN ({_PENDING}) "
        "AND NOT (w.state = 'confirmed' AND w.kind = 'proposal' AND w.edition < NEW.edition))"
    ),
)
# A state change requires the matching recorded decision.
add_check_trigger(
    "words_review_decided",
    "words_review",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "(NEW.state = 'hidden' AND NOT EXISTS (SELECT 1 FROM words_decision d "
        "WHERE d.review_id = NEW.id AND d.outcome = 'hide')) "
        "OR (NEW.state = 'suspended' AND NOT EXISTS (SELECT 1 FROM interim_hiding i WHERE i.review_id = NEW.id)) "
        "OR (NEW.state IN ('kept', 'released') AND NOT EXISTS (SELECT 1 FROM words_decision d "
        "WHERE d.review_id = NEW.id AND d.outcome = 'keep')) "
        "OR (NEW.state = 'restored' AND NOT EXISTS (SELECT 1 FROM words_decision d "
        "WHERE d.review_id = NEW.id AND d.outcome = 'restore')) "
        "OR (OLD.state = 'appealed' AND NEW.state = 'confirmed' AND NOT EXISTS (SELECT 1 FROM words_decision d "
        "WHERE d.review_id = NEW.id AND d.outcome = 'confirm'))"
    ),
)
# Nobody may decide on their own contribution, on one they reported or hid, or twice in one review.
add_check_trigger(
    "words_decision_apart",
    "words_decision",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM words_review w WHERE w.id = NEW.review_id AND w.author_id = NEW.by_id) "
        "OR EXISTS (SELECT 1 FROM interim_hiding i WHERE i.review_id = NEW.review_id AND i.by_id = NEW.by_id) "
        "OR EXISTS (SELECT 1 FROM report r WHERE r.review_id = NEW.review_id AND r.reporter_id = NEW.by_id) "
        "OR EXISTS (SELECT 1 FROM words_decision d WHERE d.review_id = NEW.review_id AND d.by_id = NEW.by_id)"
    ),
)
add_check_trigger(
    "report_apart",
    "report",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM words_review w WHERE w.id = NEW.review_id AND w.state = 'open' "
        "AND w.author_id <> NEW.reporter_id)"
    ),
)
add_check_trigger(
    "words_appeal_own",
    "words_appeal",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM words_review w WHERE w.id = NEW.review_id AND w.state = 'hidden' "
        "AND w.author_id = NEW.by_id)"
    ),
)

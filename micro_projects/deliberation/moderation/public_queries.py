"""Public moderation statistics for a community, by month and by ground for hiding."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Nullable, Select, and_, case, func, select

from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.moderation.actions import month_of
from micro_projects.deliberation.moderation.models import (
    Contribution,
    HiddenReading,
    InterimHiding,
    ModerationDecision,
    ModerationReview,
    Report,
)
from micro_projects.deliberation.moderation.rules import GROUNDS, HIDING, WAITING
from micro_projects.extensions import db


@dataclass
class MonthlyCounts:
    """Moderation counts for one month. Posts, reports and decisions each count in the month they were made."""

    said: int = 0
    reported: int = 0
    kept: int = 0
    hidden: int = 0
    restored: int = 0
    by_ground: Counter[str] = field(default_factory=Counter)
    """Number of hidden contributions per ground."""

    def add(self, other: MonthlyCounts) -> None:
        for name in ("said", "reported", "kept", "hidden", "restored"):
            setattr(self, name, getattr(self, name) + getattr(other, name))
        self.by_ground += other.by_ground


class PendingCounts(NamedTuple):
    """Numbers of undecided and overdue reviews assigned to one role."""

    office: str
    waiting: int
    overdue: int


class HiddenPostRow(NamedTuple):
    """Row of the public list: a review that hid a contribution, its decisions and how often the text was viewed."""

    review: ModerationReview
    hide: ModerationDecision | InterimHiding
    appeal: ModerationDecision | None
    readings: int

    @property
    def shown_again(self) -> bool:
        return self.review.state not in HIDING


def months(place_id: int) -> dict[str, MonthlyCounts]:
    """Return a community's moderation counts keyed by month (``2026-03``), newest first. Runs three queries."""
    by_month: dict[str, MonthlyCounts] = {}

    def get_month(at: datetime) -> MonthlyCounts:
        return by_month.setdefault(month_of(at), MonthlyCounts())

    post_counts = select(Contribution.month, func.count()).where(Contribution.place_id == place_id)
    for name, count in db.session.execute(post_counts.group_by(Contribution.month)):
        by_month.setdefault(name, MonthlyCounts()).said += count
    reported = select(Report.at).join(ModerationReview).where(ModerationReview.place_id == place_id)
    for at in db.session.scalars(reported):
        get_month(at).reported += 1
    decision = ModerationDecision
    outcomes = (
        select(
            decision.at, decision.outcome, decision.ground, Nullable(InterimHiding.at), InterimHiding.ground
        )
        .outerjoin_from(ModerationReview, decision, decision.review_id == ModerationReview.id)
        .outerjoin(InterimHiding, InterimHiding.review_id == ModerationReview.id)
        .where(ModerationReview.place_id == place_id)
    )
    for at, outcome, ground, hidden_at, interim_ground in db.session.execute(outcomes):
        # An interim hiding counts once: under the decision that upholds it, or else on its own.
        if outcome == "hide" or (hidden_at and outcome in (None, "keep")):
            month = get_month(hidden_at or at)
            month.hidden += 1
            month.by_ground[ground or interim_ground] += 1
        if outcome == "restore" or (hidden_at and outcome == "keep"):
            get_month(at).restored += 1
        elif outcome == "keep":
            get_month(at).kept += 1
    return dict(sorted(by_month.items(), reverse=True))


def total(by_month: dict[str, MonthlyCounts]) -> MonthlyCounts:
    totals = MonthlyCounts()
    for month in by_month.values():
        totals.add(month)
    return totals


def waiting(place_id: int, now: datetime) -> list[PendingCounts]:
    """Count a community's undecided and overdue reports and appeals, per responsible role."""
    return [
        PendingCounts(row[0], row[1], row[2] or 0)
        for row in db.session.execute(*_select_waiting(place_id, now))
    ]


@built_once
def _select_waiting(place_id: int, now: datetime) -> Select[str, int, Any]:
    late = func.sum(case((ModerationReview.due_at <= now, 1), else_=0))
    return (
        select(ModerationReview.office, func.count(), late)
        .where(ModerationReview.place_id == place_id, ModerationReview.state.in_(WAITING))
        .group_by(ModerationReview.office)
        .order_by(ModerationReview.office)
    )


def list_hidden_posts(place_id: int, before: int, limit: int) -> Sequence[HiddenPostRow]:
    """Return the reviews that hid a post, newest first; `before` is a review id, or 0 at first."""
    appeal_decision = get_alias(ModerationDecision, "second")
    view_count = select(func.count()).where(HiddenReading.review_id == ModerationReview.id)
    query: Select[*tuple[Any, ...]] = (
        select(
            ModerationReview,
            ModerationDecision,
            InterimHiding,
            appeal_decision,
            view_count.correlate(ModerationReview).scalar_subquery(),
        )
        .outerjoin_from(ModerationReview, InterimHiding, InterimHiding.review_id == ModerationReview.id)
        .outerjoin(
            ModerationDecision,
            and_(ModerationDecision.review_id == ModerationReview.id, ModerationDecision.outcome == "hide"),
        )
        .outerjoin(
            appeal_decision, and_(appeal_decision.review_id == ModerationReview.id, appeal_decision.on_appeal)
        )
        .where(ModerationReview.place_id == place_id)
        .where(ModerationDecision.review_id.is_not(None) | InterimHiding.review_id.is_not(None))
        .order_by(ModerationReview.id.desc())
        .limit(limit)
    )
    if before:
        query = query.where(ModerationReview.id < before)
    return [
        HiddenPostRow(review, decision or interim, appeal, readings)
        for review, decision, interim, appeal, readings in db.session.execute(query)
    ]


def as_json(by_month: dict[str, MonthlyCounts], pending: Sequence[PendingCounts]) -> dict[str, object]:
    def serialize_counts(month: MonthlyCounts) -> dict[str, object]:
        return {
            "said": month.said,
            "reported": month.reported,
            "kept": month.kept,
            "hidden": month.hidden,
            "restored": month.restored,
            "hidden_by_ground": {ground: month.by_ground[ground] for ground in GROUNDS},
        }

    return {
        "total": serialize_counts(total(by_month)),
        "months": [{"month": name, **serialize_counts(month)} for name, month in by_month.items()],
        "waiting": [role_counts._asdict() for role_counts in pending],
    }

"""Public moderation statistics for a community, by month and by ground for hiding."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, and_, case, func, select

from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.conduct.actions import month_of
from micro_projects.deliberation.conduct.models import (
    Contribution,
    HiddenReading,
    Report,
    WordsDecision,
    WordsReview,
)
from micro_projects.deliberation.conduct.rules import GROUNDS, HIDING
from micro_projects.extensions import db


@dataclass
class Month:
    """Moderation counts for one month. Posts, reports and decisions each count in the month they were made."""

    said: int = 0
    reported: int = 0
    kept: int = 0
    hidden: int = 0
    restored: int = 0
    by_ground: Counter[str] = field(default_factory=Counter)
    """Number of hidden contributions per ground."""

    def add(self, other: Month) -> None:
        """Add another month's counts to these, in place."""
        for name in ("said", "reported", "kept", "hidden", "restored"):
            setattr(self, name, getattr(self, name) + getattr(other, name))
        self.by_ground += other.by_ground


class Waiting(NamedTuple):
    """Numbers of undecided and overdue reviews assigned to one role."""

    office: str
    waiting: int
    overdue: int


class Line(NamedTuple):
    """Row of the public list: a review that hid a contribution, its decisions and how often the text was viewed."""

    review: WordsReview
    hide: WordsDecision
    appeal: WordsDecision | None
    readings: int

    @property
    def shown_again(self) -> bool:
        """Whether the contribution is visible again."""
        return self.review.state not in HIDING


def months(place_id: int) -> dict[str, Month]:
    """Return a community's moderation counts keyed by month (``2026-03``), newest first. Runs three queries."""
    by_month: dict[str, Month] = {}

    def get_month(at: datetime) -> Month:
        """Return the moderation counters for the month containing `at`, creating them if needed."""
        return by_month.setdefault(month_of(at), Month())

    post_counts = select(Contribution.month, func.count()).where(Contribution.place_id == place_id)
    for name, count in db.session.execute(post_counts.group_by(Contribution.month)):
        by_month.setdefault(name, Month()).said += count
    reported = select(Report.at).join(WordsReview).where(WordsReview.place_id == place_id)
    for at in db.session.scalars(reported):
        get_month(at).reported += 1
    decided = select(WordsDecision.at, WordsDecision.outcome, WordsDecision.ground).join(WordsReview)
    for at, outcome, ground in db.session.execute(decided.where(WordsReview.place_id == place_id)):
        month = get_month(at)
        month.kept += outcome == "keep"
        month.restored += outcome == "restore"
        if outcome == "hide":
            month.hidden += 1
            month.by_ground[ground] += 1
    return dict(sorted(by_month.items(), reverse=True))


def total(by_month: dict[str, Month]) -> Month:
    """Return the sum of all months' moderation counts."""
    totals = Month()
    for month in by_month.values():
        totals.add(month)
    return totals


def waiting(place_id: int, now: datetime) -> list[Waiting]:
    """Count a community's undecided and overdue reports and appeals, per responsible role."""
    return [
        Waiting(row[0], row[1], row[2] or 0) for row in db.session.execute(*_select_waiting(place_id, now))
    ]


@built_once
def _select_waiting(place_id: int, now: datetime) -> Select[str, int, Any]:
    """Build the query counting a community's pending and overdue reviews per responsible role."""
    late = func.sum(case((WordsReview.due_at <= now, 1), else_=0))
    return (
        select(WordsReview.office, func.count(), late)
        .where(WordsReview.place_id == place_id, WordsReview.state.in_(("open", "appealed")))
        .group_by(WordsReview.office)
        .order_by(WordsReview.office)
    )


def listed(place_id: int, before: int, limit: int) -> Sequence[Line]:
    """Return up to `limit` of a community's reviews that hid a contribution, newest first.

    `before` is the pagination cursor: a review id, or 0 for the first page.
    """
    appeal_decision = get_alias(WordsDecision, "second")
    view_count = select(func.count()).where(HiddenReading.review_id == WordsReview.id)
    query = (
        select(
            WordsReview, WordsDecision, appeal_decision, view_count.correlate(WordsReview).scalar_subquery()
        )
        .join(WordsDecision, and_(WordsDecision.review_id == WordsReview.id, WordsDecision.outcome == "hide"))
        .outerjoin(
            appeal_decision, and_(appeal_decision.review_id == WordsReview.id, appeal_decision.on_appeal)
        )
        .where(WordsReview.place_id == place_id)
        .order_by(WordsReview.id.desc())
        .limit(limit)
    )
    if before:
        query = query.where(WordsReview.id < before)
    return [Line(*row) for row in db.session.execute(query)]


def as_json(by_month: dict[str, Month], pending: Sequence[Waiting]) -> dict[str, object]:
    """Return the monthly, total and pending moderation counts as a JSON-ready dict."""

    def serialize_counts(month: Month) -> dict[str, object]:
        """Return one month's moderation counts as a JSON-ready dict."""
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

"""Integrity checks on moderation, run by the `doctor` command."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import and_, exists, or_, select

from micro_projects.deliberation.conduct.models import Report, WordsDecision, WordsReview
from micro_projects.deliberation.conduct.rules import HIDING
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding

CHECK = "12 nothing removed"


def hidden_by_decision() -> Iterator[Finding]:
    """Yield a finding for each contribution that is hidden without a recorded decision to hide it."""
    decided = exists().where(WordsDecision.review_id == WordsReview.id, WordsDecision.outcome == "hide")
    query = select(WordsReview.token).where(WordsReview.state.in_(HIDING), ~decided)
    for token in db.session.scalars(query):
        yield Finding(CHECK, f"review {token}: words are hidden without a decision")


def decided_apart() -> Iterator[Finding]:
    """Yield a finding for each review that was decided by the contribution's author or by a person who reported it."""
    reported = exists().where(
        and_(Report.review_id == WordsReview.id, Report.reporter_id == WordsDecision.by_id)
    )
    query = (
        select(WordsReview.token)
        .join(WordsDecision, WordsDecision.review_id == WordsReview.id)
        .where(or_(WordsDecision.by_id == WordsReview.author_id, reported))
    )
    for token in db.session.scalars(query):
        yield Finding(CHECK, f"review {token}: decided by somebody who had to stand aside")


CHECKS = (hidden_by_decision, decided_apart)

"""A second person confirms or rejects explanations of bank lines; auditors read the lines, on record."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from sqlalchemy import update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import second_person
from micro_projects.community.places.models import Place
from micro_projects.execution.contractors.conflict_queries import find_tied_contractor_ids
from micro_projects.execution.money.bank import refusals
from micro_projects.execution.money.bank.statements import contractor_queries, review_queries
from micro_projects.execution.money.bank.statements.models import BankMatch, BankReview
from micro_projects.execution.money.bank.statements.queries import BankRow
from micro_projects.execution.money.bank.statements.review_queries import PendingReview
from micro_projects.execution.project.refusals import TIED_TO_FIRM
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit


def confirm_explanations(by: Actor, place: Place, review_ids: Collection[int], now: datetime) -> None:
    """Confirm, as the second person, these pending explanations of bank lines unrelated to projects, all or none."""
    pending = _load_for_review(by, place, review_ids, now)
    reviews = [item.review for item in pending]
    second_person.require_independent(by, {review.by_id for review in reviews}, now, refusals.OWN_EXPLANATION)
    matches = [
        BankMatch(
            line_id=review.line_id,
            ground=review.ground,
            rule_id=review.rule_id,
            by_id=review.by_id,
            by_hand=review.rule_id is None,
            reason=review.reason,
            at=now,
        )
        for review in reviews
    ]
    db.session.add_all(matches)
    db.session.flush()
    for review, match in zip(reviews, matches, strict=True):
        review.decided_by = by.id
        review.decided_at = now
        review.match_id = match.id
    db.session.flush()
    audit_trail.write_audit_entry(
        by,
        "bank.confirm_explanation",
        None,
        now,
        place=place.id,
        lines=[review.line_id for review in reviews],
    )


def reject_explanations(
    by: Actor, place: Place, review_ids: Collection[int], reason: str, now: datetime
) -> None:
    reviews = [item.review for item in _load_for_review(by, place, review_ids, now)]
    require(reason.strip(), refusals.REJECTION_NEEDS_REASON)
    for review in reviews:
        review.decided_by = by.id
        review.decided_at = now
        review.rejected_reason = reason
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "bank.reject_explanation", None, now, place=place.id, lines=[review.line_id for review in reviews]
    )


def _load_for_review(
    by: Actor, place: Place, review_ids: Collection[int], now: datetime
) -> list[PendingReview]:
    """Return these explanations of bank lines.

    They must still be pending, and the reviewer must be neither their author nor conflicted.
    """
    permit(by, "bank.review", place.id, place.path)
    require(review_ids, refusals.NO_LINES_TO_REVIEW)
    pending = review_queries.list_pending(place.id, BankReview.id.in_(review_ids))
    require(len(pending) == len(set(review_ids)), refusals.REVIEW_CLOSED)
    require(all(item.review.by_id != by.id for item in pending), refusals.OWN_EXPLANATION)
    if contractor_ids := find_tied_contractor_ids(by.id, now):
        require(
            not any(
                contractor_queries.is_named(contractor_ids, item.row.line, place.path) for item in pending
            ),
            TIED_TO_FIRM,
        )
    return pending


def supersede_pending(by: Actor, line_ids: Collection[int], now: datetime) -> None:
    """Close the pending explanations of lines reconciled again. The caller has checked permission."""
    db.session.execute(
        update(BankReview)
        .where(BankReview.line_id.in_(line_ids), BankReview.decided_at.is_(None))
        .values(decided_by=by.id, decided_at=now)
    )


def read_lines(by: Actor, place: Place, line_ids: Collection[int], now: datetime) -> list[BankRow]:
    """Record that an auditor reads the payee, bank text and reason of these lines, and return them."""
    permit(by, "bank.read_lines", place.id, place.path)
    rows = review_queries.list_lines(place.id, line_ids)
    require(rows, refusals.NO_SUCH)
    audit_trail.write_audit_entry(
        by, "bank.read_lines", None, now, place=place.id, lines=[row.line.id for row in rows]
    )
    return rows

"""Bank lines explained as not project money: their monthly totals, and those that wait for a second person."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date
from typing import Any, NamedTuple

from flask import current_app
from sqlalchemy import ColumnElement, Select, exists, or_, select

from micro_projects.execution.money.bank import rules
from micro_projects.execution.money.bank.statements.models import (
    BankLine,
    BankMatch,
    BankReview,
    BankStatement,
)
from micro_projects.execution.money.bank.statements.queries import BankRow
from micro_projects.extensions import db
from micro_projects.kernel.money import Money


def get_limit() -> Money:
    """Return how much one person may explain as not project money unreviewed, per area and month."""
    return Money.yuan(current_app.extensions["settings"].bank_review_above)


def is_pending() -> ColumnElement[bool]:
    return exists().where(BankReview.line_id == BankLine.id, BankReview.decided_at.is_(None))


def _has_explanation(*conditions: ColumnElement[bool]) -> ColumnElement[bool]:
    """Match a line with an active explanation, other than a return, that meets `conditions`."""
    # A payment and its return by the bank cancel out, so they are not counted.
    return exists().where(
        BankMatch.line_id == BankLine.id,
        BankMatch.undone_at.is_(None),
        BankMatch.ground != "",
        ~BankMatch.sent_back,
        *conditions,
    )


def is_explained() -> ColumnElement[bool]:
    """Return the SQL condition that a line is explained as not project money, or would be once confirmed."""
    return or_(_has_explanation(), is_pending())


def is_confirmed() -> ColumnElement[bool]:
    return _has_explanation(BankMatch.id.in_(select(BankReview.match_id)))


def _select_rows(place_id: int) -> Select[*tuple[Any, ...]]:
    return (
        select(BankLine, BankStatement.wrapped, BankStatement.number)
        .join(BankStatement, BankStatement.id == BankLine.statement_id)
        .where(BankStatement.place_id == place_id)
    )


def find_months_to_review(place_id: int, lines: Sequence[BankLine]) -> set[date]:
    """Return the first day of each month that would exceed the limit, over all the area's accounts."""
    new = [(line.booked_on, line.amount) for line in lines]
    days = [day for day, _ in new]
    earlier = (
        _select_rows(place_id)
        .with_only_columns(BankLine.booked_on, BankLine.amount)
        .where(
            BankLine.booked_on >= min(days).replace(day=1), BankLine.booked_on < rules.next_month(max(days))
        )
        .where(is_explained())
    )
    return rules.find_months_above(
        get_limit(), [*new, *((row[0], row[1]) for row in db.session.execute(earlier))]
    )


def list_explained(place_id: int, month: date | None, after: int, limit: int) -> list[BankRow]:
    """Return a page of lines explained as not project money, pending ones included, in import order."""
    query = _select_rows(place_id).where(is_explained(), BankLine.id > after)
    if month is not None:
        query = query.where(BankLine.booked_on >= month, BankLine.booked_on < rules.next_month(month))
    return [BankRow(*row) for row in db.session.execute(query.order_by(BankLine.id).limit(limit))]


def list_lines(place_id: int, line_ids: Collection[int]) -> list[BankRow]:
    query = _select_rows(place_id).where(BankLine.id.in_(line_ids)).order_by(BankLine.id)
    return [BankRow(*row) for row in db.session.execute(query)]


class PendingReview(NamedTuple):
    review: BankReview
    row: BankRow


def list_pending(place_id: int, *conditions: ColumnElement[bool]) -> list[PendingReview]:
    """Return the oldest explanations awaiting review, up to `rules.MOST_TOGETHER`, with their lines."""
    query = (
        _select_rows(place_id)
        .add_columns(BankReview)
        .join(BankReview, BankReview.line_id == BankLine.id)
        .where(BankReview.decided_at.is_(None), *conditions)
        .order_by(BankReview.id)
        .limit(rules.MOST_TOGETHER)
    )
    return [PendingReview(review, BankRow(*row)) for *row, review in db.session.execute(query)]


def find_latest_reviews(line_ids: Collection[int]) -> dict[int, BankReview]:
    """Return the newest review of each bank line's explanation, by line id; lines without one are omitted."""
    query = select(BankReview).where(BankReview.line_id.in_(line_ids)).order_by(BankReview.id)
    return {review.line_id: review for review in db.session.scalars(query)} if line_ids else {}

"""Queries on contributions and their moderation status, used by every package that displays user posts."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, ScalarSelect, Select, and_, exists, or_, select

from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.moderation.models import (
    Contribution,
    InterimHiding,
    ModerationDecision,
    ModerationReview,
)
from micro_projects.deliberation.moderation.rules import HIDING, Hidden
from micro_projects.extensions import db


def newest_of(person_id: int, most: int) -> list[datetime]:
    """Return the times of a person's latest `most` contributions of any kind, newest first."""
    query = select(Contribution.at).where(Contribution.author_id == person_id)
    return list(db.session.scalars(query.order_by(Contribution.at.desc()).limit(most)))


def hidden(kind: str, ids: Sequence[int]) -> dict[int, Hidden]:
    """Return why, when and by which role each hidden post of this `kind` was hidden, by id."""
    return {key[1]: details for key, details in hidden_of({kind: ids}).items()}


def hidden_of(wanted: Mapping[str, Sequence[int]]) -> dict[tuple[str, int], Hidden]:
    """Return why, when and by which role, by (kind, id); `wanted` maps each kind of post to ids."""
    query = (
        select(ModerationReview, ModerationDecision, InterimHiding)
        .outerjoin_from(ModerationReview, InterimHiding, InterimHiding.review_id == ModerationReview.id)
        .outerjoin(
            ModerationDecision,
            (ModerationDecision.review_id == ModerationReview.id) & ModerationDecision.on_appeal.is_(False),
        )
        .where(ModerationReview.state.in_(HIDING), _match_contributions(ModerationReview, wanted))
        .where(is_latest_review())
    )
    rows: Sequence[tuple[ModerationReview, ModerationDecision | None, InterimHiding]] = list(
        db.session.execute(query)
    )
    return {
        (review.kind, review.said_id): _describe_hiding(review, decision or interim)
        for review, decision, interim in rows
    }


def is_latest_review() -> ColumnElement[bool]:
    """Return the SQL condition that no later review, as of a rewritten proposal, has taken this one's place."""
    later = get_alias(ModerationReview, "later")
    return ~exists().where(
        later.kind == ModerationReview.kind,
        later.said_id == ModerationReview.said_id,
        later.id > ModerationReview.id,
    )


def _match_contributions(
    table: type[ModerationReview] | type[Contribution], ids_by_kind: Mapping[str, Sequence[int]]
) -> ColumnElement[bool]:
    """Return the SQL condition matching the contributions in `ids_by_kind`, which maps each kind to its ids."""
    return or_(*(and_(table.kind == kind, table.said_id.in_(ids)) for kind, ids in ids_by_kind.items()))


def _describe_hiding(review: ModerationReview, decision: ModerationDecision | InterimHiding | None) -> Hidden:
    if decision is None:
        return Hidden(review.token, "", "", review.state_since, review.office, review.author_id, review.state)
    return Hidden(
        *(review.token, decision.ground, decision.reason, decision.at, decision.office),
        *(review.author_id, review.state),
    )


class ModerationStatus(NamedTuple):
    """A contribution's token for its report URL, and the hiding details if it is hidden."""

    token: str
    hidden: Hidden | None


def load_moderation_status(wanted: Mapping[str, Sequence[int]]) -> dict[tuple[str, int], ModerationStatus]:
    """Return contributions' moderation status keyed by (kind, id), in one query. `wanted` maps each kind to ids."""
    statuses: dict[tuple[str, int], ModerationStatus] = {}
    statement = _select_status_for_kind(*next(iter(wanted.items()))) if len(wanted) == 1 else None
    rows = db.session.execute(*statement) if statement else db.session.execute(_select_status(wanted))
    for row in rows:
        review: ModerationReview | None = row[1]
        details = _describe_hiding(review, row[2] or row[3]) if review is not None else None
        statuses[row[0].kind, row[0].said_id] = ModerationStatus(row[0].token, details)
    return statuses


@built_once
def _select_status_for_kind(kind: str, ids: Sequence[int]) -> Executable:
    return _select_status({kind: ids})


def _select_status(ids_by_kind: Mapping[str, Sequence[int]]) -> Executable:
    return (
        select(Contribution, ModerationReview, ModerationDecision, InterimHiding)
        .select_from(Contribution)
        .outerjoin(
            ModerationReview,
            (ModerationReview.kind == Contribution.kind)
            & (ModerationReview.said_id == Contribution.said_id)
            & ModerationReview.state.in_(HIDING),
        )
        .outerjoin(
            ModerationDecision,
            (ModerationDecision.review_id == ModerationReview.id) & ModerationDecision.on_appeal.is_(False),
        )
        .outerjoin(InterimHiding, InterimHiding.review_id == ModerationReview.id)
        .where(_match_contributions(Contribution, ids_by_kind))
    )


def find_contribution(token: str) -> Contribution | None:
    return db.session.scalar(select(Contribution).where(Contribution.token == token))


def hidden_ids(kind: str) -> Select[int]:
    return select(ModerationReview.said_id).where(
        ModerationReview.kind == kind, ModerationReview.state.in_(HIDING)
    )


def author_if_hidden(kind: str, said_id: Any, *which: ColumnElement[bool]) -> ScalarSelect[int]:
    """Select the author of a post.

    The subquery is NULL unless the post is hidden; `said_id` is the id column of its own table.
    """
    picked = select(said_id).where(*which).correlate_except(said_id.class_).limit(1).scalar_subquery()
    hidden_ = hidden_ids(kind).where(ModerationReview.said_id == picked)  # a join would scan the entire kind
    return hidden_.with_only_columns(ModerationReview.author_id).limit(1).scalar_subquery()

"""Reading what was said, reported and hidden: what every package in which people speak asks for."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, ScalarSelect, Select, and_, or_, select

from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.conduct.models import Contribution, WordsDecision, WordsReview
from micro_projects.deliberation.conduct.rules import HIDING, Hidden
from micro_projects.extensions import db


def newest_of(person_id: int, most: int) -> list[datetime]:
    """When somebody last said something, of whatever kind and wherever, newest first."""
    query = select(Contribution.at).where(Contribution.author_id == person_id)
    return list(db.session.scalars(query.order_by(Contribution.at.desc()).limit(most)))


def hidden(kind: str, ids: Sequence[int]) -> dict[int, Hidden]:
    """Those of some contributions that are hidden, and why: one statement."""
    return {key[1]: why for key, why in hidden_of({kind: ids}).items()}


def hidden_of(wanted: Mapping[str, Sequence[int]]) -> dict[tuple[str, int], Hidden]:
    """The same for several kinds at once: one statement."""
    query = (
        select(WordsReview, WordsDecision)
        .join(WordsDecision, (WordsDecision.review_id == WordsReview.id) & WordsDecision.on_appeal.is_(False))
        .where(WordsReview.state.in_(HIDING), _any_of(WordsReview, wanted))
    )
    return {(row[0].kind, row[0].said_id): _why(row[0], row[1]) for row in db.session.execute(query)}


def _any_of(table: type[WordsReview] | type[Contribution], wanted: Mapping[str, Sequence[int]]):  # type: ignore[no-untyped-def]
    return or_(*(and_(table.kind == kind, table.said_id.in_(ids)) for kind, ids in wanted.items()))


def _why(review: WordsReview, decision: WordsDecision) -> Hidden:
    return Hidden(
        *(review.token, decision.ground, decision.reason, decision.at, decision.office),
        *(review.author_id, review.state),
    )


class ModerationStatus(NamedTuple):
    """A contribution's token for the address of a report, and why it is hidden, if it is."""

    token: str
    hidden: Hidden | None


def load_moderation_status(wanted: Mapping[str, Sequence[int]]) -> dict[tuple[str, int], ModerationStatus]:
    """How contributions of several kinds stand: one statement."""
    stand: dict[tuple[str, int], ModerationStatus] = {}
    asked = _standing_of_one(*next(iter(wanted.items()))) if len(wanted) == 1 else None
    rows = db.session.execute(*asked) if asked else db.session.execute(_standing(wanted))
    for row in rows:
        review: WordsReview | None = row[1]
        why = _why(review, row[2]) if review is not None else None
        stand[row[0].kind, row[0].said_id] = ModerationStatus(row[0].token, why)
    return stand


@built_once
def _standing_of_one(kind: str, ids: Sequence[int]) -> Executable:
    return _standing({kind: ids})


def _standing(wanted: Mapping[str, Sequence[int]]) -> Executable:
    return (
        select(Contribution, WordsReview, WordsDecision)
        .outerjoin(
            WordsReview,
            (WordsReview.kind == Contribution.kind)
            & (WordsReview.said_id == Contribution.said_id)
            & WordsReview.state.in_(HIDING),
        )
        .outerjoin(
            WordsDecision, (WordsDecision.review_id == WordsReview.id) & WordsDecision.on_appeal.is_(False)
        )
        .where(_any_of(Contribution, wanted))
    )


def contributed(token: str) -> Contribution | None:
    """The contribution of an address, if there is one."""
    return db.session.scalar(select(Contribution).where(Contribution.token == token))


def hidden_ids(kind: str) -> Select[int]:
    """The ids of all hidden contributions of a kind, to be put into another statement."""
    return select(WordsReview.said_id).where(WordsReview.kind == kind, WordsReview.state.in_(HIDING))


def author_if_hidden(kind: str, said_id: Any, *which: ColumnElement[bool]) -> ScalarSelect[int]:
    """Within a statement: who said the contribution that `which` picks, while it is hidden; `said_id` is its column."""
    picked = select(said_id).where(*which).correlate_except(said_id.class_).limit(1).scalar_subquery()
    hidden_ = hidden_ids(kind).where(WordsReview.said_id == picked)  # a join reads all of its kind
    return hidden_.with_only_columns(WordsReview.author_id).limit(1).scalar_subquery()

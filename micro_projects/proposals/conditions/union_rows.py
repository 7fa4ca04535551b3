"""A common row shape for all ballot conditions, so that one UNION query loads them."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import BigInteger, ColumnElement, Select, cast, func, literal, null, select

from micro_projects.db.query_cache import get_alias
from micro_projects.db.types import UtcDateTime
from micro_projects.kernel.money import Money
from micro_projects.proposals.conditions.models import RiskAspect, RiskAssessment, WrittenPromise
from micro_projects.proposals.conditions.rules import HIGH, ConditionRecord, level_of

NONE = -1
"""Sentinel for "no amount", since zero is a valid amount."""


class Row(NamedTuple):
    """One row of the conditions query; unused columns hold defaults."""

    proposal_id: int
    kind: str
    version: int
    good: bool
    who: str
    at: datetime | None
    score: int
    worst: int
    note: str
    gone: bool
    amount: int


_DEFAULTS: dict[str, Any] = {
    "version": literal(0),
    "good": literal(True),
    "who": literal(""),
    "at": cast(null(), UtcDateTime()),
    "score": literal(0),
    "worst": literal(0),
    "note": literal(""),
    "gone": literal(False),
    "amount": cast(literal(NONE), BigInteger),
}


def columns(proposal_id: Any, kind: Any, **given: Any) -> list[ColumnElement[Any]]:
    """Return the labelled columns of one UNION branch, with defaults for those not `given`."""
    all_columns = {"proposal_id": proposal_id, "kind": kind, **_DEFAULTS, **given}
    return [all_columns[name].label(name) for name in Row._fields]


def amount(column: Any) -> ColumnElement[int]:
    """Build a SQL expression for a money column in fen, with -1 (`NONE`) in place of NULL."""
    return func.coalesce(cast(column, BigInteger), NONE)


def risks(ids: Sequence[int]) -> Select[*tuple[Any, ...]]:
    """Select each newest assessment, with its top score and the top score its version ever had."""
    newest = select(func.max(RiskAssessment.id)).where(RiskAssessment.proposal_id.in_(ids))
    worst = get_alias(RiskAspect, "worst")
    other = get_alias(RiskAssessment, "of that version")
    top_score = select(func.max(RiskAspect.likelihood * RiskAspect.severity)).where(
        RiskAspect.assessment_id == RiskAssessment.id
    )
    top_score_ever = (
        select(func.max(worst.likelihood * worst.severity))
        .join(other, other.id == worst.assessment_id)
        .where(other.proposal_id == RiskAssessment.proposal_id, other.version == RiskAssessment.version)
    )
    return select(
        *columns(
            RiskAssessment.proposal_id,
            literal("risk"),
            version=RiskAssessment.version,
            who=RiskAssessment.who,
            at=RiskAssessment.at,
            score=func.coalesce(top_score.correlate(RiskAssessment).scalar_subquery(), 0),
            worst=func.coalesce(top_score_ever.correlate(RiskAssessment).scalar_subquery(), 0),
            note=RiskAssessment.hearing,
        )
    ).where(RiskAssessment.id.in_(newest.group_by(RiskAssessment.proposal_id)))


def promises(ids: Sequence[int]) -> Select[*tuple[Any, ...]]:
    """Build a query for each proposal's newest consent and newest maintenance commitment."""
    newest = select(func.max(WrittenPromise.id)).where(WrittenPromise.proposal_id.in_(ids))
    return select(
        *columns(
            WrittenPromise.proposal_id,
            WrittenPromise.kind,
            version=WrittenPromise.version,
            who=WrittenPromise.who_told,
            at=WrittenPromise.at,
            gone=WrittenPromise.withdrawn_at.is_not(None),
            amount=amount(WrittenPromise.yearly_cost),
        )
    ).where(WrittenPromise.id.in_(newest.group_by(WrittenPromise.proposal_id, WrittenPromise.kind)))


def to_condition_record(row: Row) -> ConditionRecord:
    assert row.at is not None
    risk = row.kind == "risk"
    return ConditionRecord(
        row.kind,
        row.version,
        bool(row.good),
        row.who,
        row.at,
        level=level_of(row.score) if risk else "",
        hearing=row.note if risk else "",
        needs_hearing=row.worst >= HIGH,
        withdrawn=bool(row.gone),
        yearly_cost=Money(row.amount) if row.kind == "maintainer" and row.amount != NONE else None,
    )

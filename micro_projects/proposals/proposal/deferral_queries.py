"""Subqueries about a deferred `Proposal`: its latest deferral and the state of its D2 notice then."""

from __future__ import annotations

from typing import Any

from sqlalchemy import ColumnElement, ScalarSelect, Text, cast, exists, func, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.db.expressions import inline_literal
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.objections import holds
from micro_projects.disclosure.objections.models import Objection
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.rules import DEFERRALS


def newest(column: Any) -> ScalarSelect[Any]:
    """Build a subquery for `column` of the audit entry of a `Proposal`'s latest deferral."""
    query = select(column).order_by(AuditEntry.id.desc()).limit(1).correlate(Proposal)
    acts = [inline_literal(act) for act in DEFERRALS]
    return query.where(AuditEntry.subject_id == Proposal.id, AuditEntry.act.in_(acts)).scalar_subquery()


def objected() -> ScalarSelect[Any]:
    """Select the D2 objections that blocked it at deferral, as space-separated `id:code`, or NULL."""
    pair = cast(Objection.id, Text).concat(inline_literal(":")).concat(Objection.code)
    holds_query = holds.select_at(Proposal.id, inline_literal("D2"), newest(AuditEntry.at))
    return (
        holds_query.with_only_columns(func.aggregate_strings(pair, " ")).correlate(Proposal).scalar_subquery()
    )


def codes(objections: str) -> list[str]:
    """Parse space-separated ``id:code`` pairs of objections and return the codes, oldest first."""
    pairs = (item.partition(":") for item in objections.split())
    return [code for _id, _colon, code in sorted(pairs, key=lambda pair: int(pair[0]))]


def select_notice_released() -> ScalarSelect[Any]:
    """Select whether D2 had ended by the deferral; one before the last council vote does not count."""
    voted_since = exists().where(
        AuditEntry.subject_id == Proposal.id,
        AuditEntry.act == inline_literal("proposal.advance"),
        AuditEntry.at > Notice.posted_at,
    )
    in_time = NoticeSubject.released_at <= newest(AuditEntry.at)
    query = select(in_time & ~voted_since.correlate(Proposal, Notice)).select_from(NoticeSubject)
    query = query.join(Notice, Notice.id == NoticeSubject.notice_id)
    query = query.where(NoticeSubject.subject_id == Proposal.id, Notice.kind == inline_literal("D2"))
    return query.order_by(Notice.id.desc()).limit(1).correlate(Proposal).scalar_subquery()


def lacks_money() -> ColumnElement[bool]:
    """Return the SQL condition that a `Proposal` was last deferred because the year's budget was spent."""
    return func.coalesce(newest(AuditEntry.facts), "").contains('"budget_spent"')

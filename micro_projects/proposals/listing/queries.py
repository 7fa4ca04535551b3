"""Queries on the derived proposal list and count tables."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from sqlalchemy import Executable, Select, exists, func, literal, null, select, union_all

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.extensions import Base, db
from micro_projects.proposals.listing.models import SOME, ProposalCount, ProposalNumber
from micro_projects.proposals.proposal.models import Proposal

STOPPED = exists().where(AuditEntry.subject_id == Proposal.id, AuditEntry.act == "proposal.stop")
"""SQL condition that a `Proposal` is an urgent order stopped by an objection."""
IS_URGENT_ORDER = Proposal.state.in_(("urgent", "ratified", "not_ratified")) | (
    (Proposal.state == "withdrawn") & STOPPED
)
"""SQL condition that a `Proposal` is an officer's urgent order, which no count of proposals includes."""


def select_counts(cycle_id: int) -> Select[str, int]:
    query = select(ProposalCount.in_state, ProposalCount.proposals)
    return query.where(ProposalCount.cycle_id == cycle_id, SOME)


def counts_and_stopped(cycle_id: int) -> tuple[dict[str, int], dict[str, str]]:
    """Return a cycle's proposal counts by state, and the states of its stopped urgent orders by code."""
    rows = db.session.execute(*_select_counts_and_stopped(cycle_id)).all()
    counts = {state: count for state, count, code in rows if code is None}
    return counts, {code: state for state, _, code in rows if code is not None}


@built_once
def _select_counts_and_stopped(cycle_id: int) -> Executable:
    stopped = (
        select(Proposal.state, literal(1), SubjectRow.code)
        .select_from(Notice)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .join(Proposal, Proposal.id == NoticeSubject.subject_id)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .where(Notice.cycle_id == cycle_id, Notice.kind == "E8", STOPPED)
    )
    return union_all(select_counts(cycle_id).add_columns(null()), stopped)


def names(ids: Sequence[int]) -> Sequence[tuple[int, str, str]]:
    """Return (id, code, title) of these proposals, ordered by number."""
    return db.session.execute(*_select_names(ids)).all()


@built_once
def _select_names(ids: Sequence[int]) -> Select[int, str, str]:
    query = select(Proposal.id, SubjectRow.code, Proposal.title).join(
        SubjectRow, SubjectRow.id == Proposal.id
    )
    return query.where(Proposal.id.in_(ids)).order_by(Proposal.number, Proposal.id)


def derived() -> dict[type[Base], Select[*tuple[Any, ...]]]:
    """Return, for each trigger-maintained table, a query for the rows that it should contain."""
    submitted = select(SubjectRow.cycle_id).join(Proposal, Proposal.id == SubjectRow.id)
    submitted = submitted.where(Proposal.number.is_not(None), SubjectRow.cycle_id.is_not(None))
    by_state = submitted.group_by(SubjectRow.cycle_id, Proposal.state)
    return {
        ProposalNumber: submitted.add_columns(Proposal.number, Proposal.id),
        ProposalCount: by_state.add_columns(Proposal.state, func.count()),
    }

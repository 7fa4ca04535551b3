"""Queries on prior reviews: which batches wait for one, and what was decided."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Row, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.db.expressions import inline_literal
from micro_projects.disclosure.log.models import Log, LogEntry
from micro_projects.disclosure.redactions.redacted_columns import redact_column
from micro_projects.extensions import db
from micro_projects.proposals.prior_review import rules
from micro_projects.proposals.prior_review.models import PriorReview
from micro_projects.proposals.proposal.models import Proposal, Screening, ScreeningAppeal
from micro_projects.proposals.proposal.rules import window_last

IS_PENDING = (Proposal.prior_review == inline_literal("pending")) & Proposal.state.in_(rules.SCREENED)
RECORD_KIND = "prior_review.recorded"


class Wait(NamedTuple):
    """Since when a batch has waited only for its prior review, and the body's deadline."""

    since: datetime
    until: datetime


def is_pending(proposal: Proposal) -> bool:
    return proposal.prior_review == "pending" and proposal.state in rules.SCREENED


def list_waiting_batches(now: datetime) -> dict[Cycle, Wait]:
    return _load_waits(now)


def find_wait(cycle: Cycle, now: datetime) -> Wait | None:
    return _load_waits(now, SubjectRow.cycle_id == cycle.id).get(cycle)


def find_waits(cycle_ids: Sequence[int], now: datetime) -> dict[Cycle, Wait]:
    return _load_waits(now, SubjectRow.cycle_id.in_(cycle_ids)) if cycle_ids else {}


def _load_waits(now: datetime, *conditions: ColumnElement[bool]) -> dict[Cycle, Wait]:
    """Return the batches with pending proposals that are past their cut-off and have nothing left to screen."""
    proposals = select(SubjectRow.cycle_id).join(Proposal, Proposal.id == SubjectRow.id)
    of_batch = proposals.where(SubjectRow.cycle_id == Cycle.id, Proposal.number.is_not(None)).correlate(Cycle)
    screened_at = of_batch.outerjoin(Screening, Screening.proposal_id == Proposal.id).with_only_columns(
        func.max(func.coalesce(Screening.decided_at, Proposal.state_since))
    )
    query = (
        select(Cycle, Phase.ends_at, screened_at.scalar_subquery())
        .join(Phase, (Phase.cycle_id == Cycle.id) & (Phase.name == "proposing"))
        .where(Cycle.id.in_(proposals.where(IS_PENDING, *conditions).correlate(None)), Phase.ends_at <= now)
        .where(~of_batch.where(Proposal.state.in_(("submitted", "seconded"))).exists())
    )
    waits = {}
    for cycle, cut_off, last_screened_at in db.session.execute(query).all():
        assert cut_off is not None
        until = place_queries.due_after(
            max(window_last(cut_off), last_screened_at), cycle.pack.screening_days
        )
        waits[cycle] = Wait(max(cut_off, last_screened_at), until)
    return waits


def list_reviews(cycle_id: int, *conditions: ColumnElement[bool]) -> Sequence[Row[*tuple[Any, ...]]]:
    """Return a batch's reviewed proposals, each with `held_on`, `at`, `readmitted` and its redacted `reason`."""
    reason = redact_column(PriorReview.reason, "cycle", cycle_id, RECORD_KIND, "said", at=PriorReview.at)
    query = (
        select(
            Proposal, PriorReview.held_on, PriorReview.at, ScreeningAppeal.readmitted, reason.label("reason")
        )
        .join_from(Proposal, PriorReview, PriorReview.proposal_id == Proposal.id)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .outerjoin(ScreeningAppeal, ScreeningAppeal.proposal_id == Proposal.id)
        .where(SubjectRow.cycle_id == cycle_id, *conditions)
    )
    return db.session.execute(query.order_by(Proposal.number)).all()


def find_review(proposal: Proposal) -> Row[*tuple[Any, ...]] | None:
    if proposal.prior_review not in rules.RESULTS or proposal.cycle_id is None:
        return None
    return list_reviews(proposal.cycle_id, Proposal.id == proposal.id)[0]


def count_returned(cycle_id: int) -> int:
    """Count a batch's proposals that were returned and not readmitted."""
    return len(list_reviews(cycle_id, Proposal.state == "screened_out", Proposal.prior_review == "returned"))


def list_records(cycle_id: int) -> Sequence[Row[str, int]]:
    """Return (log code, index) of the entries that disclosed a batch's review."""
    query = select(Log.code, LogEntry.index).join_from(LogEntry, Log, Log.id == LogEntry.log_id)
    query = query.where(
        LogEntry.subject_kind == "cycle", LogEntry.subject_id == cycle_id, LogEntry.kind == RECORD_KIND
    )
    return db.session.execute(query.order_by(LogEntry.index)).all()

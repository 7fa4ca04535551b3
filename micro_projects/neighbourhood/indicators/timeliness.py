"""Which notices were posted and which milestones completed on time, by the rules their own pages apply."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from sqlalchemy import Select, case, exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places import queries as place_queries
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.boards.queries import is_proof_awaited
from micro_projects.disclosure.extensions.rules import posting_deadline
from micro_projects.disclosure.log.models import Notice, PostingReport
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.milestones.timeline import SUBMITTED, count_days_late
from micro_projects.execution.project.models import ProjectTask
from micro_projects.extensions import db


def check_postings(cycle_ids: Sequence[int], now: datetime) -> dict[int, list[bool]]:
    """Return, by cycle id, whether each paper notice was posted on time. Those not yet due are omitted."""
    results: dict[int, list[bool]] = {cycle_id: [] for cycle_id in cycle_ids}
    for cycle_id, published_at, version, posted_at in db.session.execute(*_select_postings(cycle_ids, now)):
        in_time = (posted_at or now) < posting_deadline(published_at, place_queries.edition(version))
        if posted_at or not in_time:
            results[cycle_id].append(in_time)
    return results


@built_once
def _select_postings(cycle_ids: Sequence[int], now: datetime) -> Select[int, datetime, str, datetime | None]:
    """Select (cycle id, publication time, calendar version, first posting) of notices with an end."""
    first = (
        select(func.min(PostingReport.on_board_at))
        .where(PostingReport.notice_id == Notice.id)
        .scalar_subquery()
    )
    query = select(Notice.cycle_id, Notice.posted_at, Notice.calendar_version, first)
    return query.where(Notice.cycle_id.in_(cycle_ids), Notice.ends_at.is_not(None), ~is_proof_awaited(now))


def check_milestones(cycle_ids: Sequence[int], now: datetime) -> dict[int, list[bool]]:
    """Return, by cycle id, whether each milestone was delivered by its due date. Those not yet due are omitted."""
    results: dict[int, list[bool]] = {cycle_id: [] for cycle_id in cycle_ids}
    for cycle_id, due_on, delivered_at in db.session.execute(*_select_milestones(cycle_ids)):
        in_time = not count_days_late(due_on, delivered_at or now)
        if cycle_id is not None and (delivered_at or not in_time):
            results[cycle_id].append(in_time)
    return results


@built_once
def _select_milestones(cycle_ids: Sequence[int]) -> Select[int | None, date, datetime | None]:
    """Select (cycle id, due date, delivery time); those paused or dropped in time are never overdue."""
    completed_at = func.coalesce(Milestone.done_at, Milestone.delivered_at)
    overdue = exists().where(
        ProjectTask.project_id == Contract.project_id,
        ProjectTask.what == "deliver",
        ProjectTask.ref_id == Milestone.id,
        ProjectTask.overdue_at.is_not(None),
    )
    return (
        select(
            SubjectRow.cycle_id,
            Milestone.due_on,
            case((Milestone.state.in_((*SUBMITTED, "verified")), completed_at)),
        )
        .join(Contract, Contract.project_id == SubjectRow.id)
        .join(Milestone, Milestone.contract_id == Contract.id)
        .where(SubjectRow.cycle_id.in_(cycle_ids), SubjectRow.kind == "project")
        .where(Milestone.state.in_((*SUBMITTED, "verified")) | overdue)
    )

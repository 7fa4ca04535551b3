"""Contractors' performance records (履约记录), computed on each request in one query."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import UTC, datetime
from typing import Any

from sqlalchemy import Executable, Select, func, literal, or_, select

from micro_projects.db.query_cache import built_once
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.rules import PerformanceRecord
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.models import Milestone, MilestoneCheck
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.task_actions import WORK
from micro_projects.extensions import db
from micro_projects.kernel.money import Money

_NEVER = datetime(9000, 1, 1, tzinfo=UTC)


def records(contractor_ids: Collection[int], until: datetime | None = None) -> dict[int, PerformanceRecord]:
    """Return the performance record of each given contractor, keyed by id: as it stood at `until`, or stands now."""
    rows = db.session.execute(*_select_performance([*contractor_ids], until or _NEVER))
    return {row[0]: _build_record(*row[1:]) for row in rows}


@built_once
def _select_performance(contractor_ids: Sequence[int], until: datetime) -> Executable:
    """Build the query for each contractor's performance figures.

    Rows are (id, contracts, contracts ended early, tasks, late tasks, returned milestones, failed acceptances,
    defects, survey answers, "solved" answers, penalties, terminated projects).
    """
    tasks = _select_task_count().where(func.coalesce(ProjectTask.overdue_at, ProjectTask.met_at) <= until)
    return select(
        Contractor.id,
        _correlate_to_contractor(select(func.count()).select_from(Contract).where(Contract.at < until)),
        _correlate_to_contractor(
            select(func.count()).select_from(Contract).where(Contract.ended_at <= until)
        ),
        _correlate_to_contractor(tasks),
        _correlate_to_contractor(tasks.where(_is_task_late())),
        _correlate_to_contractor(
            select(func.count())
            .select_from(MilestoneCheck)
            .join(Milestone, Milestone.id == MilestoneCheck.milestone_id)
            .join(Contract, Contract.id == Milestone.contract_id)
            .where(~MilestoneCheck.passed, MilestoneCheck.at <= until)
        ),
        _correlate_to_contractor(
            select(func.count())
            .select_from(Acceptance)
            .join(Contract, Contract.project_id == Acceptance.project_id)
            .where(Acceptance.did_not_pass(), _is_during_contract(Acceptance.requested_at))
            .where(Acceptance.requested_at <= until)
        ),
        _select_defect_count(until),
        _correlate_to_contractor(_select_evaluation_sum(Evaluation.answers, until)),
        _correlate_to_contractor(_select_evaluation_sum(Evaluation.yes, until)),
        _correlate_to_contractor(
            select(func.sum(Posting.amount))
            .join(Contract, Contract.project_id == Posting.subject_id)
            .where(Posting.act == "penalty", _is_during_contract(Posting.at), Posting.at <= until)
        ),
        _correlate_to_contractor(
            select(func.count())
            .select_from(Contract)
            .join(Project, Project.id == Contract.project_id)
            .where(Project.state == "terminated", Project.state_since <= until, Contract.ended_at.is_(None))
        ),
    ).where(Contractor.id.in_(contractor_ids))


def defects(contractor_id: int) -> tuple[int, int, int]:
    """Return a contractor's warranty defect counts: reported, repaired in time, and late."""
    counts: tuple[int, int, int] = execution_hookspecs.count_contractor_defects(contractor_id)
    return counts


def _correlate_to_contractor(query: Select[Any]) -> Any:
    """Restrict a query to the contracts of the outer query's contractor and return it as a scalar subquery."""
    return query.where(Contract.contractor_id == Contractor.id).correlate(Contractor).scalar_subquery()


def _is_during_contract(at: Any) -> Any:
    """Return a SQL condition that `at` falls within the contract's term; a project may have several contracts."""
    return (at >= Contract.at) & or_(Contract.ended_at.is_(None), at < Contract.ended_at)


def _is_task_late() -> Any:
    """Return a SQL condition for late tasks. A pause clears a task's deadline but not its overdue mark."""
    was_overdue = ProjectTask.overdue_at.is_not(None) & ProjectTask.done_at.is_(None)
    return or_(func.coalesce(ProjectTask.done_at, ProjectTask.met_at) > ProjectTask.due_at, was_overdue)


def _select_task_count() -> Select[Any]:
    """Select the count of the contractor's delivery and acceptance tasks that are completed or overdue."""
    undone = or_(
        ProjectTask.met_at == Contract.ended_at, ProjectTask.met_at.is_(None) & Contract.ended_at.is_(None)
    )
    dropped = (Project.state == "terminated") & (ProjectTask.met_at == Project.state_since)
    done = ProjectTask.due_at.is_not(None) & ~dropped
    return (
        select(func.count())
        .select_from(ProjectTask)
        .join(Contract, Contract.project_id == ProjectTask.project_id)
        .join(Project, Project.id == ProjectTask.project_id)
        .where(
            ProjectTask.holder == "contractor",
            # A timely repair of faulty work is no punctual delivery.
            ProjectTask.what.in_(WORK) | ((ProjectTask.what == "rectify") & _is_task_late()),
            or_(
                _is_during_contract(ProjectTask.met_at) & or_(done, _is_task_late()), undone & _is_task_late()
            ),
        )
    )


def _select_evaluation_sum(column: Any, until: datetime) -> Select[Any]:
    """Select the sum of an evaluation column, from the first survey only so that no resident counts twice."""
    return (
        select(func.sum(column))
        .select_from(Evaluation)
        .join(Contract, Contract.project_id == Evaluation.project_id)
        .where(Evaluation.number == 1, Evaluation.yes.is_not(None), Contract.ended_at.is_(None))
        .where(Evaluation.closed_at <= until)
    )


def _select_defect_count(until: datetime) -> Any:
    """Return a subquery counting the contractor's defects through an oversight hook, or 0 without the hook."""
    if not execution_hookspecs.select_defect_count.is_implemented():
        return literal(0)
    defect_count = execution_hookspecs.select_defect_count(
        Contract.project_id, lambda at: _is_during_contract(at) & (at <= until)
    )
    return _correlate_to_contractor(select(func.sum(defect_count)).select_from(Contract))


def _build_record(*counts: Any) -> PerformanceRecord:
    *numbers, penalty, terminated = counts
    fen = penalty.fen if isinstance(penalty, Money) else int(penalty or 0)
    contracts, replaced, steps, late, returned, failed, findings, answers, solved = (
        int(number or 0) for number in numbers
    )
    return PerformanceRecord(
        contracts, replaced, steps, late, returned, failed, findings, answers, solved, Money(fen), terminated
    )

"""Contractors' performance records (履约记录), computed on each request in one query."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any

from sqlalchemy import Executable, Select, func, literal, or_, select

from micro_projects.db.query_cache import built_once
from micro_projects.execution import hookspecs as project_hooks
from micro_projects.execution.acceptance.models import Acceptance
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.firms.rules import Record
from micro_projects.execution.funds.models import Posting
from micro_projects.execution.milestones.models import Milestone, MilestoneCheck
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project, Wait
from micro_projects.execution.project.waiting import WORK
from micro_projects.extensions import db
from micro_projects.kernel.money import Money


def records(contractor_ids: Collection[int]) -> dict[int, Record]:
    """Return the performance record of each given contractor, keyed by id."""
    return {row[0]: _record(*row[1:]) for row in db.session.execute(*_records([*contractor_ids]))}


@built_once
def _records(contractor_ids: Sequence[int]) -> Executable:
    """Build the query for each contractor's performance figures.

    Rows are (id, contracts, contracts ended early, tasks, late tasks, returned milestones, failed acceptances,
    defects, survey answers, "solved" answers, penalties, terminated projects).
    """
    return select(
        Contractor.id,
        _of(select(func.count()).select_from(Contract)),
        _of(select(func.count()).select_from(Contract).where(Contract.ended_at.is_not(None))),
        _of(_steps()),
        _of(_steps().where(_late())),
        _of(
            select(func.count())
            .select_from(MilestoneCheck)
            .join(Milestone, Milestone.id == MilestoneCheck.milestone_id)
            .join(Contract, Contract.id == Milestone.contract_id)
            .where(~MilestoneCheck.passed)
        ),
        _of(
            select(func.count())
            .select_from(Acceptance)
            .join(Contract, Contract.project_id == Acceptance.project_id)
            .where(Acceptance.did_not_pass(), _during(Acceptance.requested_at))
        ),
        _findings(),
        _of(_evaluated(Evaluation.answers)),
        _of(_evaluated(Evaluation.yes)),
        _of(
            select(func.sum(Posting.amount))
            .join(Contract, Contract.project_id == Posting.subject_id)
            .where(Posting.act == "penalty", _during(Posting.at))
        ),
        _of(
            select(func.count())
            .select_from(Contract)
            .join(Project, Project.id == Contract.project_id)
            .where(Project.state == "terminated", Contract.ended_at.is_(None))
        ),
    ).where(Contractor.id.in_(contractor_ids))


def defects(contractor_id: int) -> tuple[int, int, int]:
    """Return a contractor's warranty defect counts: reported, repaired in time, and late."""
    counts: tuple[int, int, int] = project_hooks.count_contractor_defects(contractor_id)
    return counts


def _of(query: Select[Any]) -> Any:
    """Restrict a query to the contracts of the outer query's contractor and return it as a scalar subquery."""
    return query.where(Contract.contractor_id == Contractor.id).correlate(Contractor).scalar_subquery()


def _during(at: Any) -> Any:
    """Return a SQL condition that `at` falls within the contract's term; a project may have several contracts."""
    return (at >= Contract.at) & or_(Contract.ended_at.is_(None), at < Contract.ended_at)


def _late() -> Any:
    """Return a SQL condition for late tasks. A pause clears a task's deadline but not its overdue mark."""
    return or_(Wait.met_at > Wait.due_at, Wait.overdue_at.is_not(None))


def _steps() -> Select[Any]:
    """Select the count of the contractor's delivery and acceptance tasks that are completed or overdue."""
    undone = or_(Wait.met_at == Contract.ended_at, Wait.met_at.is_(None) & Contract.ended_at.is_(None))
    dropped = (Project.state == "terminated") & (Wait.met_at == Project.state_since)
    done = Wait.due_at.is_not(None) & ~dropped
    return (
        select(func.count())
        .select_from(Wait)
        .join(Contract, Contract.project_id == Wait.project_id)
        .join(Project, Project.id == Wait.project_id)
        .where(
            Wait.holder == "contractor",
            Wait.what.in_((*WORK, "rectify")),
            or_(_during(Wait.met_at) & or_(done, _late()), undone & _late()),
        )
    )


def _evaluated(column: Any) -> Select[Any]:
    """Select the sum of an evaluation column, from the first survey only so that no resident counts twice."""
    return (
        select(func.sum(column))
        .select_from(Evaluation)
        .join(Contract, Contract.project_id == Evaluation.project_id)
        .where(Evaluation.number == 1, Evaluation.yes.is_not(None), Contract.ended_at.is_(None))
    )


def _findings() -> Any:
    """Return a subquery counting the contractor's defects through an oversight hook, or 0 without the hook."""
    if not project_hooks.select_defect_count.is_implemented():
        return literal(0)
    defect_count = project_hooks.select_defect_count(Contract.project_id, _during)
    return _of(select(func.sum(defect_count)).select_from(Contract))


def _record(*counts: Any) -> Record:
    """Build a contractor's performance record from one row of counts, treating NULL as zero."""
    *numbers, penalty, terminated = counts
    fen = penalty.fen if isinstance(penalty, Money) else int(penalty or 0)
    contracts, replaced, steps, late, returned, failed, findings, answers, solved = (
        int(number or 0) for number in numbers
    )
    return Record(
        contracts, replaced, steps, late, returned, failed, findings, answers, solved, Money(fen), terminated
    )

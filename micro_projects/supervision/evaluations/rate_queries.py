"""Solved rates by kind, contractor, community and year, summed from published evaluation figures only.

Evaluations with too few answers are counted but add to no total, so comparing groupings cannot reveal them.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from sqlalchemy import case, exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.facts.queries import select_facts
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.supervision.evaluations.rules import RATED_FROM

FIRST = 1
AGAIN = 2
MOST = 200
"""The maximum rows on the page."""


class Rate(NamedTuple):
    """One group's counts of evaluated and solved projects."""

    key: str
    """The kind, area code, contractor credit code or year."""
    name: str
    asked: int
    """The number of projects with enough answers."""
    solved: int
    answers: int
    yes: int
    asked_again: int
    """The number of projects with enough answers in the second evaluation."""
    solved_again: int
    silent: int
    """The number of projects with too few answers."""

    @property
    def percent(self) -> int | None:
        """The percentage of projects solved; None if there are fewer than `RATED_FROM`."""
        return self.solved * 100 // self.asked if self.asked >= RATED_FROM else None


_CONTRACTS, _ENDINGS = select_facts("contract"), select_facts("ending")
_PROVIDERS = (
    select(_CONTRACTS.c.project_id, func.max(_CONTRACTS.c.contractor_id).label("contractor_id"))
    .add_columns(func.max(_CONTRACTS.c.party).label("party"))
    .where(
        ~exists().where(
            _ENDINGS.c.project_id == _CONTRACTS.c.project_id, _ENDINGS.c.deal == _CONTRACTS.c.deal
        )
    )
    .group_by(_CONTRACTS.c.project_id)
    .having(func.count() == 1)
    .subquery()
)
"""Each project's only contract in force. Several suppliers share no verdict."""
_PROVIDER = func.coalesce(Contractor.name, _PROVIDERS.c.party)
GROUPS: dict[str, tuple[Any, Any]] = {
    "kind": (Project.kind, Project.kind),
    "place": (Place.code, Place.name),
    "contractor": (func.coalesce(Contractor.credit_code, _PROVIDERS.c.party), _PROVIDER),
    "year": (Cycle.year, Cycle.year),
}


def rates(by: str, limit: int | None = MOST) -> list[Rate]:
    """Group the solved rates by `kind`, `place`, `contractor` or `year`, most projects first."""
    key, name = GROUPS[by]
    first = Evaluation.number == FIRST
    second = Evaluation.number == AGAIN
    judged = Evaluation.solved.is_not(None)
    judged_count = _count_matching(first & judged)
    query = _join_closed_evaluations(
        select(
            key,
            name,
            judged_count,
            _count_matching(first & Evaluation.solved),
            func.coalesce(func.sum(case((first & judged, Evaluation.answers), else_=0)), 0),
            func.coalesce(func.sum(case((first & judged, Evaluation.yes), else_=0)), 0),
            _count_matching(second & judged),
            _count_matching(second & Evaluation.solved),
            _count_matching(first & Evaluation.solved.is_(None)),
        )
    )
    rows = db.session.execute(
        query.where(key.is_not(None)).group_by(key, name).order_by(judged_count.desc(), key).limit(limit)
    )
    return [Rate(str(row[0]), str(row[1]), *(int(count) for count in row[2:])) for row in rows]


def _count_matching(condition: Any) -> Any:
    return func.coalesce(func.sum(case((condition, 1), else_=0)), 0)


def _join_closed_evaluations(query: Any) -> Any:
    return (
        query.select_from(Evaluation)
        .join(Project, Project.id == Evaluation.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Place, Place.id == SubjectRow.place_id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .outerjoin(_PROVIDERS, _PROVIDERS.c.project_id == Project.id)
        .outerjoin(Contractor, Contractor.id == _PROVIDERS.c.contractor_id)
        .where(Evaluation.closed_at.is_not(None))
    )


class Figure(NamedTuple):
    """A closed evaluation with its project's details, for the CSV export."""

    project: str
    title: str
    kind: str
    place: str
    year: int
    contractor: str
    credit_code: str
    evaluation: Evaluation


def figures() -> Sequence[Figure]:
    query = _join_closed_evaluations(
        select(
            SubjectRow.code,
            Project.title,
            Project.kind,
            Place.code,
            Cycle.year,
            func.coalesce(_PROVIDER, ""),
            func.coalesce(Contractor.credit_code, ""),
            Evaluation,
        )
    )
    return [Figure(*row) for row in db.session.execute(query.order_by(Evaluation.id))]

"""The populations from which audit samples are drawn."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from sqlalchemy import func, literal, select, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds.models import Round


@dataclass(frozen=True, slots=True)
class PopulationItem:
    code: str
    title: str
    url: str


@dataclass(frozen=True, slots=True)
class Population:
    """`query` selects rows, `when` and `where` are its date and path columns, `thing` converts a row."""

    name: str
    query: Any
    when: Any
    where: Any
    thing: Callable[[Any], PopulationItem]


def _select_with_subject_code(model: Any) -> Any:
    return select(SubjectRow.code, model).join(SubjectRow, SubjectRow.id == model.id)


POPULATIONS: Mapping[str, Population] = {
    "proposals": Population(
        N_("提案"),
        _select_with_subject_code(Proposal).where(Proposal.submitted_at.is_not(None)),
        Proposal.submitted_at,
        SubjectRow.path,
        lambda row: PopulationItem(row[0], row[1].title, f"/proposals/{row[0]}"),
    ),
    "rounds": Population(
        N_("投票"),
        _select_with_subject_code(Round),
        Round.opens_at,
        SubjectRow.path,
        lambda row: PopulationItem(row[0], row[1].title, f"/rounds/{row[0]}"),
    ),
    "sessions": Population(
        N_("议事会会议"),
        _select_with_subject_code(CouncilSession),
        CouncilSession.starts_at,
        SubjectRow.path,
        lambda row: PopulationItem(row[0], row[1].venue, f"/sessions/{row[0]}"),
    ),
    "notices": Population(
        N_("公示"),
        select(Notice.code, Notice),
        Notice.posted_at,
        Notice.path,
        lambda row: PopulationItem(row[0], row[0], f"/notices/{row[0]}"),
    ),
    "objections": Population(
        N_("异议"),
        select(Objection.code, Objection).join(Notice, Notice.id == Objection.notice_id),
        Objection.received_at,
        Notice.path,
        lambda row: PopulationItem(row[0], row[0], f"/objections/{row[0]}"),
    ),
    "projects": Population(
        N_("项目"),
        _select_with_subject_code(Project),
        Project.born_at,
        SubjectRow.path,
        lambda row: PopulationItem(row[0], row[1].title, f"/projects/{row[0]}"),
    ),
    "contracts": Population(
        N_("合同或报销单"),
        select(SubjectRow.code, Contract)
        .join(SubjectRow, SubjectRow.id == Contract.project_id)
        .order_by(Contract.id),
        Contract.at,
        SubjectRow.path,
        lambda row: PopulationItem(f"{row[0]}:{row[1].number}", row[1].number, f"/projects/{row[0]}"),
    ),
    "payments": Population(
        N_("付款"),
        select(SubjectRow.code, PaymentRequest)
        .join(SubjectRow, SubjectRow.id == PaymentRequest.project_id)
        .where(PaymentRequest.released_at.is_not(None)),
        PaymentRequest.released_at,
        SubjectRow.path,
        lambda row: PopulationItem(
            f"{row[0]}:{row[1].number}", str(row[1].amount), f"/projects/{row[0]}/payments/{row[1].number}"
        ),
    ),
}
"""Sampling populations, by kind."""


def counts(path: str, since: datetime, until: datetime) -> list[tuple[str, int]]:
    """Return (kind, number of items) for each kind of record that an audit can sample."""
    branches = [
        select(literal(kind), func.count()).select_from(
            _select_in_scope(population, path, since, until).subquery()
        )
        for kind, population in POPULATIONS.items()
    ]
    sizes = {row[0]: row[1] for row in db.session.execute(union_all(*branches))}
    return [(kind, sizes[kind]) for kind in POPULATIONS]


def _select_in_scope(population: Population, path: str, since: datetime, until: datetime) -> Any:
    return population.query.where(
        population.where.startswith(path, autoescape=True), population.when >= since, population.when < until
    )


def list_items(what: str, path: str, since: datetime, until: datetime) -> list[PopulationItem]:
    """Return all records of kind `what` that an audit can sample, sorted by unique code."""
    population = POPULATIONS[what]
    rows = db.session.execute(_select_in_scope(population, path, since, until))
    items = []
    code_counts = Counter[str]()
    for item in map(population.thing, rows):
        code_counts[item.code] += 1  # two contracts of a project may share a number
        occurrence = code_counts[item.code]
        items.append(item if occurrence == 1 else replace(item, code=f"{item.code}#{occurrence}"))
    return sorted(items, key=lambda item: item.code)

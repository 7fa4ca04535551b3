"""The populations from which audit samples are drawn."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from sqlalchemy import Subquery, func, literal, select, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.facts.queries import is_between, select_facts
from micro_projects.execution.facts.rules import PAYING
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO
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
    """`query` selects rows, `when` is its date or its facts, `where` its path; `thing` converts a row."""

    name: str
    query: Any
    when: Any
    where: Any
    thing: Callable[[Any], PopulationItem]


def _select_with_subject_code(model: Any) -> Any:
    return select(SubjectRow.code, model).join(SubjectRow, SubjectRow.id == model.id)


def _build_from_facts(name: str, *kinds: str) -> Population:
    """What an imported ledger says has no paper or request to inspect."""
    facts = select_facts(*kinds)
    query = (
        select(SubjectRow.code, facts.c.kind, facts.c.paper_id, facts.c.number, facts.c.reference)
        .add_columns(facts.c.amount, facts.c.withheld)
        .join_from(facts, SubjectRow, SubjectRow.id == facts.c.project_id)
        .where(facts.c.number.is_not(None) | facts.c.reference.is_not(None))
        .order_by(facts.c.deal.desc())
    )
    return Population(name, query, facts, SubjectRow.path, _describe_fact)


def _describe_fact(row: Any) -> PopulationItem:
    url, amount = f"/projects/{row.code}", str(row.amount + (row.withheld or ZERO))
    if row.paper_id:
        return PopulationItem(f"{row.code}:D{row.number}", amount, f"{url}#paper-{row.number}")
    if row.number:
        return PopulationItem(f"{row.code}:{row.number}", amount, f"{url}/payments/{row.number}")
    return PopulationItem(f"{row.code}:{row.reference}", row.reference, url)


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
    "contracts": _build_from_facts(N_("合同或报销单"), "contract", "reimbursement"),
    "payments": _build_from_facts(N_("付款"), *PAYING),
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
    when = population.when
    is_dated = (
        is_between(when, since, until) if isinstance(when, Subquery) else (when >= since) & (when < until)
    )
    return population.query.where(population.where.startswith(path, autoescape=True), is_dated)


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

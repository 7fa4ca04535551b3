"""Queries for searching the project library and building its entries."""

from __future__ import annotations

from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, func, select
from sqlalchemy.orm import undefer

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import find_for_new_proposal
from micro_projects.db.query_cache import built_once
from micro_projects.db.text_search import match_words
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.settlement.models import Settlement
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.similar import queries as similar_queries
from micro_projects.proposals.similar import rules as similar_rules
from micro_projects.supervision.library import imported_queries, rules
from micro_projects.supervision.library.models import PastProject, PastTerm
from micro_projects.supervision.library.rules import PastPrice

MOST = 60
"""The maximum results of a substring search."""


class LibraryEntry(NamedTuple):
    past: PastProject
    code: str
    place: Place


def _select_entries() -> Select[PastProject, str, Place]:
    return (
        select(PastProject, SubjectRow.code, Place)
        .join(SubjectRow, SubjectRow.id == PastProject.project_id)
        .join(Place, Place.id == PastProject.place_id)
    )


def past(code: str) -> LibraryEntry:
    query = _select_entries().where(SubjectRow.kind == "project", SubjectRow.code == code)
    query = query.options(undefer(PastProject.any_withheld))
    return LibraryEntry(*require_found(db.session.execute(query).first(), rules.NOT_LISTED))


def newest(kind: str, place_id: int | None, before: int, limit: int) -> list[LibraryEntry]:
    query = _apply_filters(_select_entries(), kind, place_id)
    if before:
        query = query.where(PastProject.project_id < before)
    rows = db.session.execute(query.order_by(PastProject.project_id.desc()).limit(limit))
    return [LibraryEntry(*row) for row in rows]


def search(words: str, kind: str = "", place_id: int | None = None) -> list[LibraryEntry]:
    """Return the past projects most similar to the search text, then the others whose title or code matches it."""
    weights = similar_rules.weights(words, "")
    rows = _find_candidates(weights, kind, place_id) if weights else {}
    texts = [
        similar_rules.Text(entry.past.project_id, entry.past.title, entry.past.wish)
        for entry in rows.values()
    ]
    found = {key: rows[key] for _likeness, key in similar_rules.ranked(weights, texts)}
    query = _apply_filters(_select_entries(), kind, place_id)
    query = query.where(match_words(words, PastProject.title, SubjectRow.code))
    for row in db.session.execute(query.order_by(PastProject.project_id.desc()).limit(MOST)):
        found.setdefault(row[0].project_id, LibraryEntry(*row))
    return list(found.values())


def find_similar_projects(title: str, wish: str, kind: str, path: str) -> list[PastPrice]:
    """Return the past projects of this kind most similar to a proposal's text, those in the area `path` first."""
    weights = similar_rules.weights(title, wish)
    rows = _find_candidates(weights, kind, None) if weights else {}
    texts = [
        similar_rules.Text(entry.past.project_id, entry.past.title, entry.past.wish)
        for entry in rows.values()
    ]
    prices = {key: _to_past_price(row) for key, row in rows.items()}
    # Negative keys cannot clash with project ids, and lose ties against projects that were verified here.
    for number, price in enumerate(imported_queries.list_prices(weights, kind) if weights else (), 1):
        prices[-number] = price
        texts.append(similar_rules.Text(-number, price.title, ""))
    best = similar_rules.most_alike(weights, texts, most=rules.SHOWN)
    return sorted((prices[key] for key in best), key=lambda price: not price.path.startswith(path))


def _to_past_price(entry: LibraryEntry) -> PastPrice:
    row = entry.past
    return PastPrice(entry.code, row.title, row.unit, row.quantity, row.spent, row.path, row.in_use_on.year)


def _find_candidates(weights: dict[str, float], kind: str, place_id: int | None) -> dict[int, LibraryEntry]:
    """Return, by id, the past projects that share the rarest of the weighted search terms `weights`."""

    def select_by_term(term: str) -> Select[int]:
        query = select(PastTerm.project_id.label("id")).where(PastTerm.term == term, PastTerm.kind == kind)
        if place_id:
            same_project = PastProject.project_id == PastTerm.project_id
            query = query.join(PastProject, same_project).where(PastProject.place_id == place_id)
        return query

    term_counts = similar_queries.frequencies(select_by_term, list(weights)[: similar_rules.MOST_TERMS])
    ids = similar_queries.candidates(select_by_term, similar_rules.rarest(term_counts))
    rows = db.session.execute(_select_entries().where(PastProject.project_id.in_(ids))) if ids else ()
    return {row[0].project_id: LibraryEntry(*row) for row in rows}


def _apply_filters(query: Any, kind: str, place_id: int | None) -> Any:
    if kind:
        query = query.where(PastProject.kind == kind)
    return query.where(PastProject.place_id == place_id) if place_id else query


# Source data for entries


def cycle_for(place_id: int, now: datetime) -> Cycle | None:
    """Return the cycle in which a copied proposal is drafted, or None before the community's first one opens."""
    cycle = find_for_new_proposal(place_id, now)
    return cycle if cycle is not None and cycle.pack_hash is not None else None


class Source(NamedTuple):
    project: Project
    settlement: Settlement | None
    """Like the next two, None if the step was taken on paper."""
    acceptance: Acceptance | None
    started: Contract | None
    text: ProposalVersion | None


def source(project_id: int) -> Source:
    return Source(*db.session.execute(*_select_source(project_id)).one())


@built_once
def _select_source(project_id: int) -> Select[Project, Settlement, Acceptance, Contract, ProposalVersion]:
    first = select(func.min(Contract.id)).where(Contract.project_id == project_id).scalar_subquery()
    last = select(func.max(Acceptance.id)).where(Acceptance.project_id == project_id).scalar_subquery()
    return (
        select(Project, Settlement, Acceptance, Contract, ProposalVersion)
        .outerjoin(Settlement, Settlement.project_id == Project.id)
        .outerjoin(Acceptance, Acceptance.id == last)
        .outerjoin(Contract, Contract.id == first)
        .outerjoin(Proposal, Proposal.id == Project.proposal_id)
        .outerjoin(
            ProposalVersion,
            (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
        )
        .where(Project.id == project_id)
    )


def measured(proposal_id: int) -> rules.Measure | None:
    """Return the main item, unit and quantity in a proposal's current expert estimate, or None."""
    row = opinion_queries.in_force([proposal_id]).get(proposal_id)
    price = row.of.get("price") if row else None
    return rules.measure(opinion_queries.items([price.id]).get(price.id, ())) if price else None


def unlisted() -> list[int]:
    listed_ids = select(PastProject.project_id)
    return list(
        db.session.scalars(select(Settlement.project_id).where(Settlement.project_id.not_in(listed_ids)))
    )


def evaluated(project_id: int) -> Evaluation | None:
    query = select(Evaluation).where(Evaluation.project_id == project_id, Evaluation.closed_at.is_not(None))
    return db.session.scalar(query.order_by(Evaluation.number.desc()).limit(1))

"""Finished projects from imported ledgers, as library entries and price guidance."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import reduce
from operator import add

from sqlalchemy import Select, case, select

from micro_projects.execution.imported.models import ImportedProject
from micro_projects.extensions import db
from micro_projects.proposals.similar import rules as similar_rules
from micro_projects.supervision.library.rules import PastPrice

MOST = 60


def _select_finished(kind: str, place_id: int | None) -> Select[ImportedProject]:
    query = select(ImportedProject).where(
        ImportedProject.stage == "finished", ImportedProject.withdrawn_at.is_(None)
    )
    query = query.where(ImportedProject.kind == kind) if kind else query
    return query.where(ImportedProject.place_id == place_id) if place_id else query


def list_newest(kind: str, place_id: int | None, before: int, limit: int) -> Sequence[ImportedProject]:
    query = _select_finished(kind, place_id)
    query = query.where(ImportedProject.id < before) if before else query
    return db.session.scalars(query.order_by(ImportedProject.id.desc()).limit(limit)).all()


def search(terms: Mapping[str, float], kind: str, place_id: int | None = None) -> Sequence[ImportedProject]:
    """Return the projects whose titles contain most of the weighted terms. A ledger has no other text to index."""
    term_scores = [
        case((ImportedProject.title.icontains(term, autoescape=True), weight), else_=0)
        for term, weight in list(terms.items())[: similar_rules.MOST_TERMS]
    ]
    score = reduce(add, term_scores)
    query = _select_finished(kind, place_id).where(score > 0)
    return db.session.scalars(query.order_by(score.desc(), ImportedProject.id.desc()).limit(MOST)).all()


def list_prices(terms: Mapping[str, float], kind: str) -> list[PastPrice]:
    """Return candidates for price guidance. A budget alone is not a price."""
    return [
        PastPrice(row.code, row.title, "", None, row.cost, row.path, row.year)
        for row in search(terms, kind)
        if row.cost
    ]

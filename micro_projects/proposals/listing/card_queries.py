"""Queries for lists of proposal cards."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from sqlalchemy import Row, Select, select, tuple_

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.text_search import match_words
from micro_projects.extensions import db
from micro_projects.proposals import hookspecs
from micro_projects.proposals.listing.models import ProposalNumber
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.proposal.models import Proposal

_CARD_COLUMNS = (
    Proposal.title,
    Proposal.kind,
    Proposal.estimate,
    Proposal.seconds,
    Proposal.state,
    Proposal.by_committee,
    Proposal.prior_review,
)
_SORT_KEYS: dict[str, Any] = {
    "newest": -ProposalNumber.number,
    "support": -Proposal.seconds,
    "dearest": -Proposal.estimate,
    "cheapest": Proposal.estimate,
}


@dataclass(frozen=True, slots=True)
class ProposalFilter:
    """Which proposals to list, and in what order (by default, by number). Empty fields match everything."""

    states: Sequence[str] = ()
    kind: str = ""
    words: str = ""
    sort: str = ""


def select_cards(cycle_id: int) -> Select[*tuple[Any, ...]]:
    return (
        select(
            ProposalNumber.number,
            SubjectRow.code,
            *_CARD_COLUMNS,
            hookspecs.select_project_terminated(Proposal.id).label("is_terminated"),
            photo_queries.first(Proposal.id).label("photo"),
        )
        .select_from(ProposalNumber)
        .join(Proposal, Proposal.id == ProposalNumber.proposal_id)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .where(ProposalNumber.cycle_id == cycle_id)
    )


def list_cards(
    cycle_id: int, wanted: ProposalFilter, after: int, limit: int
) -> Sequence[Row[*tuple[Any, ...]]]:
    """Return a page of cards that follows the proposal numbered `after`."""
    query = select_cards(cycle_id)
    number = ProposalNumber.number
    if (key := _SORT_KEYS.get(wanted.sort)) is None:
        query = query.where(number > after).order_by(number)
    else:
        if after:
            last = query.with_only_columns(key, number).where(number == after).correlate(None)
            query = query.where(tuple_(key, number) > last.scalar_subquery())
        query = query.order_by(key, number)
    if wanted.states:
        query = query.where(Proposal.state.in_(wanted.states))
    if wanted.kind:
        query = query.where(Proposal.kind == wanted.kind)
    if wanted.words:
        query = query.where(match_words(wanted.words, Proposal.title, SubjectRow.code))
    return db.session.execute(query.limit(limit)).all()


def load_pool_cards(ids: Sequence[int]) -> Sequence[Row[*tuple[Any, ...]]]:
    """Return the cards of proposals that wait in the pool and so have no number in a cycle."""
    query = select(SubjectRow.code, *_CARD_COLUMNS, photo_queries.first(Proposal.id).label("photo"))
    query = query.join_from(Proposal, SubjectRow, SubjectRow.id == Proposal.id).where(Proposal.id.in_(ids))
    return db.session.execute(query.order_by(Proposal.pool_number)).all()

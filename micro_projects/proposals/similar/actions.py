"""Maintenance of the similar-proposal index."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import delete, insert, select

from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.similar import rules
from micro_projects.proposals.similar.models import SimilarTerm


def index(proposal: Proposal, title: str, problem: str) -> None:
    """Replace a proposal's terms in the similarity index with those of its new title and problem."""
    db.session.execute(delete(SimilarTerm).where(SimilarTerm.proposal_id == proposal.id))
    rows = rows_of(proposal.id, proposal.place_id, title, problem)
    if rows:
        db.session.execute(insert(SimilarTerm), rows)


def reindex(proposal_id: int, now: datetime) -> None:
    """Index a proposal's current text after it was masked or put back."""
    proposal = db.session.get_one(Proposal, proposal_id)
    if version := db.session.get(ProposalVersion, (proposal.id, proposal.version)):
        index(proposal, version.title, version.problem)


def rows_of(proposal_id: int, place_id: int, title: str, problem: str) -> list[dict[str, int | str]]:
    return [
        {"place_id": place_id, "term": term, "proposal_id": proposal_id}
        for term in rules.weights(title, problem)
    ]


def index_all() -> int:
    """Rebuild the index and return the number of proposals; data older than the index needs this."""
    query = select(Proposal, ProposalVersion).join(
        ProposalVersion,
        (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
    )
    pairs = [(row[0], row[1]) for row in db.session.execute(query)]
    for proposal, version in pairs:
        index(proposal, version.title, version.problem)
    return len(pairs)

"""A cycle's counts as they are kept; list and counts as the proposals themselves give them."""

from __future__ import annotations

from typing import Any

from sqlalchemy import Select, func, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.extensions import Base
from micro_projects.proposals.listing.models import ProposalCount, ProposalNumber
from micro_projects.proposals.proposal.models import Proposal


def select_counts(cycle_id: int) -> Select[str, int]:
    """Each state that a cycle has submitted proposals in, and how many."""
    query = select(ProposalCount.in_state, ProposalCount.proposals)
    return query.where(ProposalCount.cycle_id == cycle_id, ProposalCount.proposals > 0)


def derived() -> dict[type[Base], Select[*tuple[Any, ...]]]:
    """The rows that each table has to hold."""
    submitted = select(SubjectRow.cycle_id).join(Proposal, Proposal.id == SubjectRow.id)
    submitted = submitted.where(Proposal.number.is_not(None), SubjectRow.cycle_id.is_not(None))
    by_state = submitted.group_by(SubjectRow.cycle_id, Proposal.state)
    return {
        ProposalNumber: submitted.add_columns(Proposal.number, Proposal.id),
        ProposalCount: by_state.add_columns(Proposal.state, func.count()),
    }

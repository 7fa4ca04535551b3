"""Queries for a proposal's text versions."""

from __future__ import annotations

from typing import NamedTuple

from sqlalchemy import func, select

from micro_projects.community.people.models import Person
from micro_projects.extensions import db
from micro_projects.proposals.proposal import authorship
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion, Second


class VersionRow(NamedTuple):
    version: ProposalVersion
    name: str


def list_versions(proposal_id: int) -> list[VersionRow]:
    query = (
        select(ProposalVersion, authorship.PUBLIC_NAME)
        .join_from(ProposalVersion, Proposal, Proposal.id == ProposalVersion.proposal_id)
        .join(Person, Person.id == ProposalVersion.made_by)
        .where(ProposalVersion.proposal_id == proposal_id)
    )
    return [VersionRow(row[0], row[1]) for row in db.session.execute(query.order_by(ProposalVersion.number))]


def first_seconded(proposal_id: int) -> ProposalVersion:
    """Return the version that was current when the proposal received its first second."""
    first = select(func.min(Second.at)).where(Second.proposal_id == proposal_id).scalar_subquery()
    query = select(ProposalVersion).where(
        ProposalVersion.proposal_id == proposal_id,
        (ProposalVersion.made_at <= first) | (ProposalVersion.number == 1),
    )
    return db.session.scalars(query.order_by(ProposalVersion.number.desc()).limit(1)).one()

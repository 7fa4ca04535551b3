"""Queries for drafting contracts and checking variations."""

from __future__ import annotations

from typing import NamedTuple

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.cycles.queries import select_year_ids
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.year import queries as year_queries
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.procurement.models import Award, Quotation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import ProposalVersion


class ContractBasis(NamedTuple):
    """The inputs for drafting a contract: award, winning quotation, contractor and approved proposal text."""

    award: Award
    quotation: Quotation
    firm: Contractor
    resolved: ProposalVersion | None


def basis(project: Project) -> ContractBasis | None:
    query = (
        select(Award, Quotation, Contractor)
        .join(Quotation, Quotation.id == Award.quotation_id)
        .join(Contractor, Contractor.id == Award.contractor_id)
        .where(Award.project_id == project.id, Award.cancelled_at.is_(None))
    )
    row = db.session.execute(query).first()
    if row is None:
        return None
    return ContractBasis(
        row[0],
        row[1],
        row[2],
        proposal_queries.versions([project.proposal_id or 0]).get(project.proposal_id or 0),
    )


def office(project: Project) -> str:
    """Return the name of the sub-district that signs the project's contracts, or else of its community."""
    community = (
        select(func.coalesce(Place.parent_id, Place.id)).where(Place.id == project.place_id).scalar_subquery()
    )
    return db.session.scalars(select(Place.name).where(Place.id == community)).one()


def on_notice_elsewhere(project: Project) -> Money:
    """Return how much of the variation reserve other projects' variations on public notice will use."""
    query = select(func.sum(Variation.amount)).join(SubjectRow, SubjectRow.id == Variation.project_id)
    assert project.cycle_id is not None
    others = (SubjectRow.cycle_id.in_(select_year_ids(project.cycle_id)), Variation.project_id != project.id)
    return (
        db.session.scalar(query.where(*others, Variation.state == "noticed", Variation.amount > ZERO)) or ZERO
    )


def find_unallocated_for(project: Project) -> Money:
    """Return the year's unallocated money that the council may add: none unless a contractor was replaced."""
    replaced = select(Contract.id).where(Contract.project_id == project.id, Contract.ended_at.is_not(None))
    if project.cycle_id is None or db.session.scalar(replaced.limit(1)) is None:
        return ZERO
    own = min(
        funds_queries.balance(project.cycle_id, "pool"), year_queries.find_spare(project.cycle_id, "pool")
    )
    return own + year_queries.find_spare_elsewhere(project.cycle_id, "pool")

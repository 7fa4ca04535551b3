"""Who has an interest in which project."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any

from sqlalchemy import (
    Executable,
    Select,
    case,
    literal,
    select,
    union_all,
)

from micro_projects.community.people.models import RollEntry
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.procurement.models import Award, BidderTie, Procurement
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.proposals.proposal.author_queries import is_part_of
from micro_projects.proposals.proposal.models import Proposal

PROPOSERS = ("author", "author_household", "committee")
"""`committee` entered a proposal in the residents' committee's name."""
INTERESTED = ("author", "committee", "provider", "buyer")
RECUSED = (*PROPOSERS, "provider", "buyer", "buyer_household")


def find_people(project_id: int, reasons: Collection[str]) -> set[int]:
    """Return the people who have an interest in a project for one of these reasons."""
    rows = db.session.execute(*_select_for_project(project_id))
    return {person_id for _project_id, reason, person_id in rows if reason in reasons}


@built_once
def _select_for_project(project_id: int) -> Executable:
    return union_all(*select_interests([project_id]))


def select_interests(project_ids: Sequence[int] | Select[int]) -> list[Select[*tuple[Any, ...]]]:
    """Return queries for (project id, one of `RECUSED`, person id)."""
    columns = (Proposal.id, Proposal.author_id, Proposal.by_committee, Proposal.carried_from_id)
    parts = (
        select(Project.id.label("project_id"), *columns)
        .join(Proposal, Proposal.id == Project.proposal_id)
        .where(Project.id.in_(project_ids))
        .cte(recursive=True)
    )
    parts = parts.union(select(parts.c.project_id, *columns).where(is_part_of(Proposal, parts)))
    authors = select(
        parts.c.project_id, case((parts.c.by_committee, "committee"), else_="author"), parts.c.author_id
    )
    provider = case((Contractor.kind == "staff", "buyer"), else_="provider")
    awardees, signatories, repairers = (
        select(model.project_id, provider, Contractor.person_id).where(
            Contractor.id == model.contractor_id, model.project_id.in_(project_ids)
        )
        for model in (Award, Contract, RepairOrder)
    )
    tied = select(Award.project_id, literal("provider"), BidderTie.person_id).where(
        Award.project_id.in_(project_ids),
        Award.cancelled_at.is_(None),
        Procurement.project_id == Award.project_id,
        BidderTie.procurement_id == Procurement.id,
        BidderTie.contractor_id == Award.contractor_id,
        BidderTie.person_id.is_not(None),
    )
    payers = select(PaymentRequest.project_id, literal("buyer"), Contractor.person_id).where(
        PaymentRequest.project_id.in_(project_ids),
        PaymentRequest.state != "returned",
        Contractor.credit_code == PaymentRequest.direct_payee,
        Contractor.kind == "staff",
    )
    papers = select(Paper.project_id).where(Paper.project_id.in_(project_ids), STANDS)
    suppliers = papers.add_columns(provider, Contractor.person_id).where(Contractor.id == Paper.contractor_id)
    payees = papers.add_columns(literal("buyer"), Paper.payee_id).where(Paper.payee_id.is_not(None))
    return [
        suppliers,
        payees,
        _select_housemates(payees, "buyer_household"),
        authors,
        payers,
        _select_housemates(payers, "buyer_household"),
        awardees.where(Award.cancelled_at.is_(None)),
        signatories,
        repairers,
        tied,
        _select_housemates(authors, "author_household"),
        _select_housemates(signatories.where(Contractor.kind == "staff"), "buyer_household"),
    ]


def _select_housemates(people: Select[*tuple[Any, ...]], reason: str) -> Select[*tuple[Any, ...]]:
    project_id, _reason, person_id = people.selected_columns
    own = get_alias(RollEntry, "mine")
    other = get_alias(RollEntry, "theirs")
    return people.with_only_columns(project_id, literal(reason), other.person_id).where(
        own.person_id == person_id,
        own.household != "",
        own.removed_at.is_(None),
        other.place_id == own.place_id,
        other.household == own.household,
        other.person_id != own.person_id,
        other.removed_at.is_(None),
    )

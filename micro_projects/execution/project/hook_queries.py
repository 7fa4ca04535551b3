"""Queries about projects that back hook implementations: interests, council business and unfinished work."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import (
    ColumnElement,
    Executable,
    Select,
    SQLColumnExpression,
    exists,
    func,
    literal,
    or_,
    select,
    union,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.milestones.models import EvidenceFile, Milestone
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.procurement.models import Award, BidderTie, Procurement
from micro_projects.execution.on_screen.settlement.models import RepairOrder, Termination
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project import interest_queries
from micro_projects.execution.project.machine import KEPT
from micro_projects.execution.project.models import IS_RUNNING, Project, ProjectTask
from micro_projects.execution.project.queries import OPEN_PAYMENTS
from micro_projects.execution.project.rules import ASKS
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal.author_queries import select_households, select_written
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.voting.rounds.models import FINAL_COST, RoundProject


def interested(project_id: int) -> set[int]:
    """Return the authors, the contractors' representatives and anyone in conflict with the winner."""
    return interest_queries.find_people(project_id, interest_queries.INTERESTED)


def list_recused_people(project_id: int) -> set[int]:
    """Return the ids of people recused from a project: those with an interest and the authors' households."""
    return interest_queries.find_people(project_id, interest_queries.RECUSED)


def proposers(project: Project) -> set[int]:
    """Return the ids of a project's authors and their households, whose companies may not be awarded it."""
    return interest_queries.find_people(project.id, interest_queries.PROPOSERS)


def has_interest(person_id: int) -> ColumnElement[bool]:
    """Match projects where the person is an author, lives with one or is tied to the contractor."""
    # NULL IN (...) would make the negation of this condition unknown for an imported project.
    return or_(
        func.coalesce(Project.proposal_id, 0).in_(select_written(person_id)),
        _has_tie_to_winner(BidderTie.person_id == person_id),
    )


def _has_tie_to_winner(person_filter: ColumnElement[bool]) -> ColumnElement[bool]:
    """Match a `BidderTie` that meets `person_filter`, with the winner of the outer `Project`."""
    award = get_alias(Award, "won")
    invitation = get_alias(Procurement, "invited")
    return exists().where(
        award.project_id == Project.id,
        award.cancelled_at.is_(None),
        invitation.project_id == Project.id,
        BidderTie.procurement_id == invitation.id,
        BidderTie.contractor_id == award.contractor_id,
        person_filter,
    )


def has_interest_in(person_id: int, project_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    """Return a SQL condition that a person or their household has an interest in the project `project_id`."""
    reader = get_alias(Person, "reader")
    person = select(reader.id).where(reader.id == person_id)
    household = select_households(person).union(person)
    contractor_ids = select(Contractor.id).where(Contractor.person_id.in_(household))
    contractor_conditions = (
        exists().where(
            Award.project_id == Project.id,
            Award.cancelled_at.is_(None),
            Award.contractor_id.in_(contractor_ids),
        ),
        exists().where(Contract.project_id == Project.id, Contract.contractor_id.in_(contractor_ids)),
        exists().where(RepairOrder.project_id == Project.id, RepairOrder.contractor_id.in_(contractor_ids)),
        exists().where(Paper.project_id == Project.id, Paper.contractor_id.in_(contractor_ids), STANDS),
    )
    is_involved = or_(
        Project.proposal_id.in_(select_written(person_id)),
        _has_tie_to_winner(BidderTie.person_id.in_(household)),
        *contractor_conditions,
    )
    return exists().where(Project.id == project_id, is_involved).correlate_except(Project)


def get_contractor_credit_codes(project_id: int) -> set[str]:
    """Return the credit codes of the companies that hold a project's award or have signed one of its contracts."""
    awarded = (
        select(Contractor.credit_code)
        .join(Award, Award.contractor_id == Contractor.id)
        .where(Award.project_id == project_id, Award.cancelled_at.is_(None))
    )
    signed = (
        select(Contractor.credit_code)
        .join(Contract, Contract.contractor_id == Contractor.id)
        .where(Contract.project_id == project_id)
    )
    named = select(Contractor.credit_code).join(Paper, Paper.contractor_id == Contractor.id)
    return set(
        db.session.scalars(union(awarded, signed, named.where(Paper.project_id == project_id, STANDS)))
    )


def owns_file(by: Actor, file: File) -> bool | None:
    """Return whether `by` represents the contractor whose invoice or evidence this file is; None for other files."""
    invoice = (
        select(Contractor.person_id)
        .join(PaymentRequest, PaymentRequest.invoice_issuer == Contractor.credit_code)
        .where(PaymentRequest.project_id == file.subject_id, PaymentRequest.file_id == file.id)
    )
    evidence = (
        select(Contractor.person_id)
        .join(Contract, Contract.contractor_id == Contractor.id)
        .join(Milestone, Milestone.contract_id == Contract.id)
        .join(EvidenceFile, EvidenceFile.milestone_id == Milestone.id)
        .where(EvidenceFile.file_id == file.id)
    )
    representative_id = db.session.scalar(union(invoice, evidence))
    return (
        None if representative_id is None else representative_id == by.person_id and "contractor" in by.roles
    )


def location(proposal_id: int, version: int) -> str:
    proposal_version = db.session.get(ProposalVersion, (proposal_id, version))
    return proposal_version.location if proposal_version else ""


def resolved_cost(proposal_id: int) -> Money | None:
    """Return a proposal's cost as decided in its latest voting round, or None if it was in none."""
    query = (
        select(FINAL_COST)
        .select_from(RoundProject)
        .where(RoundProject.proposal_id == proposal_id)
        .order_by(RoundProject.round_id.desc())
    )
    cost: Money | None = db.session.scalar(query.limit(1))
    return cost


def find_cost(proposal: Proposal) -> Money:
    """Return what a proposal would be approved at: as voted on, or else as priced, or else as estimated."""
    cost = resolved_cost(proposal.id)
    if cost is None:
        cost = opinion_queries.price(proposal.id)
    return proposal.estimate if cost is None else cost


def find_asked_cost(proposal_id: int) -> Money | None:
    """Return a proposal's cost before the council reduced it in its latest round; None if it was not reduced."""
    query = select(RoundProject.cost, FINAL_COST).where(RoundProject.proposal_id == proposal_id)
    row = db.session.execute(query.order_by(RoundProject.round_id.desc()).limit(1)).first()
    return row[0] if row and row[0] != row[1] else None


def of_proposal(proposal_id: int) -> Project | None:
    return db.session.scalars(*_select_by_proposal(proposal_id)).first()


@built_once
def _select_by_proposal(proposal_id: int) -> Select[Project]:
    return select(Project).where(Project.proposal_id == proposal_id)


def variations_for_council(place_id: int) -> Sequence[tuple[Project, Variation]]:
    return [(row[0], row[1]) for row in db.session.execute(*_select_variations_for_council(place_id))]


@built_once
def _select_variations_for_council(place_id: int) -> Executable:
    query = (
        select(Project, Variation)
        .join(Variation, Variation.project_id == Project.id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(SubjectRow.place_id == place_id, Variation.state == "proposed", Variation.council)
        .order_by(Variation.id)
    )
    return query


def variation_amounts(ids: Sequence[int]) -> dict[int, Money]:
    query = select(Variation.project_id, Variation.amount).where(
        Variation.project_id.in_(ids), Variation.state == "proposed", Variation.council
    )
    # Descending order makes the earliest variation win in the dict.
    return {row[0]: row[1] for row in db.session.execute(query.order_by(Variation.id.desc()))}


def terminations_for_council(place_id: int, now: datetime) -> Sequence[tuple[Project, Termination]]:
    """Return the proposed terminations that are ready for the council's vote.

    A termination is ready once the contractor has responded or run out of time, or if there is none.
    """
    return [(row[0], row[1]) for row in db.session.execute(*_select_terminations_for_council(place_id, now))]


@built_once
def _select_terminations_for_council(place_id: int, now: datetime) -> Executable:
    """Build the query for terminations ready for a council vote, once the contractor has had its chance to respond."""
    query = (
        select(Project, Termination)
        .join(Termination, Termination.project_id == Project.id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(
            SubjectRow.place_id == place_id,
            Termination.closed_at.is_(None),
            Termination.contract_id.is_(None),
            Termination.carried.is_(None),
            or_(
                Termination.hear_until.is_(None),
                Termination.heard_at <= now,
                Termination.hear_until <= now,
            ),
        )
        .order_by(Termination.id)
    )
    return query


def is_unfinished(cycle_id: int) -> bool:
    """Return whether a cycle has an unfinished project, open payment, or pending claim or repayment."""
    return bool(db.session.scalar(select(cycle_waits(literal(cycle_id)))))


def cycle_waits(cycle_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    """Match an unfinished project, an open payment, or a pending claim or repayment not yet overdue."""
    unfinished = or_(*build_unfinished_conditions().values())
    query = select(Project.id).join(SubjectRow, SubjectRow.id == Project.id)
    return query.where(SubjectRow.cycle_id == cycle_id, SubjectRow.kind == Project.KIND, unfinished).exists()


def build_unfinished_conditions() -> dict[str, ColumnElement[bool]]:
    """Return the SQL conditions under which a `Project` keeps its batch open, by name."""
    # Overdue claims and repayments stay open but no longer hold up the cycle.
    has_open_claim = exists().where(
        ProjectTask.project_id == Project.id,
        ProjectTask.what.in_((*ASKS, "reclaim")),
        ProjectTask.met_at.is_(None),
        ProjectTask.overdue_at.is_(None),
    )
    has_open_payment = exists().where(
        PaymentRequest.project_id == Project.id,
        PaymentRequest.state.in_(OPEN_PAYMENTS),
        PaymentRequest.kind.not_in(KEPT),
    )
    return {
        "running": IS_RUNNING,
        "claim": has_open_claim,
        "payment": has_open_payment,
    }

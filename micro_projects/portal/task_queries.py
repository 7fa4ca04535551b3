"""Find the next steps that are one person's tasks, wherever their records are."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime

from sqlalchemy import Select, or_, select, union_all

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import in_or_below
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections.models import Objection, ObjectionVote
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.procurement.models import Award, Procurement
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.neighbourhood.exchange.models import Need, Partner
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.supervision.oversight.models import Supervisor
from micro_projects.voting.trustees.models import KeyShare


def find_handled_codes(actor: Actor, since: datetime) -> set[str]:
    """Return the codes of the proposals, sessions, rounds and projects on which the actor has acted since then."""
    handled = select(AuditEntry.about_id).where(AuditEntry.person_id == actor.id, AuditEntry.at >= since)
    return set(db.session.scalars(select(SubjectRow.code).where(SubjectRow.id.in_(handled))))


def list_own_places(actor: Actor) -> Sequence[Place]:
    """Return the areas in, above and below the actor's own, and any other in which they take part in a record."""
    paths = {holding.path for holding in actor.holdings if holding.role != "contractor"}
    paths |= {roll.path for roll in actor.rolls}
    bidding_paths = {holding.path for holding in actor.holdings if holding.role == "contractor"}
    above = {
        ancestor for path in paths | bidding_paths for ancestor in people_queries.list_ancestor_paths(path)
    }
    involved = _select_involved_places(actor.id)
    if bidding_paths:
        involved.append(_select_contractor_places(actor.id, bidding_paths))
    return db.session.scalars(
        select(Place).where(
            or_(in_or_below(Place.path, paths), Place.path.in_(above), Place.id.in_(union_all(*involved)))
        )
    ).all()


def _select_contractor_places(person_id: int, bidding_paths: Collection[str]) -> Select[int]:
    """Select the areas in which a representative's firm has had work, or is invited to quote."""
    firm = select(Contractor.id).where(Contractor.person_id == person_id)
    invited = (
        select(Procurement.project_id)
        .join(SubjectRow, SubjectRow.id == Procurement.project_id)
        .where(Procurement.opened_at.is_(None), Procurement.void_at.is_(None))
        .where(in_or_below(SubjectRow.path, bidding_paths))
    )
    subject_ids = union_all(
        invited,
        select(Award.project_id).where(Award.contractor_id.in_(firm)),
        select(Contract.project_id).where(Contract.contractor_id.in_(firm)),
        select(RepairOrder.project_id).where(RepairOrder.contractor_id.in_(firm)),
        select(ServiceRequest.id).where(ServiceRequest.firm_id.in_(firm)),
    )
    return select(SubjectRow.place_id).where(SubjectRow.id.in_(subject_ids))


def _select_involved_places(person_id: int) -> list[Select[int]]:
    """Select the areas of the records in which a person has a part that outlasts their role or residence."""
    subject_ids = union_all(
        select(Proposal.id).where(Proposal.author_id == person_id),
        select(Project.id)
        .join(Supervisor, Supervisor.project_id == Project.id)
        .where(Supervisor.person_id == person_id),
        select(KeyShare.round_id).where(KeyShare.person_id == person_id),
        select(ServiceRequest.id).where(ServiceRequest.reporter_id == person_id),
        select(Need.id).where(Need.person_id == person_id),
        select(Partner.id).where(Partner.person_id == person_id),
    )
    objected = select(Notice.place_id).join(Objection, Objection.notice_id == Notice.id)
    return [
        select(RollEntry.place_id).where(RollEntry.person_id == person_id),
        select(SubjectRow.place_id).where(SubjectRow.id.in_(subject_ids)),
        objected.where(Objection.person_id == person_id),
        objected.where(Objection.handler_id == person_id),
        objected.join(ObjectionVote, ObjectionVote.objection_id == Objection.id).where(
            ObjectionVote.person_id == person_id
        ),
    ]

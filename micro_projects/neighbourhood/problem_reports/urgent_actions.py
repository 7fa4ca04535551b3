"""Urgent projects for neighbourhood problems, funded from the urgent reserve."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.people import queries as people_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution.project import actions as project_actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require, require_found
from micro_projects.neighbourhood.problem_reports import rules
from micro_projects.neighbourhood.problem_reports.funding_actions import (
    _resume_handling,
    build_proposal_text,
    close_as_funded,
)
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests.actions import clean_public_text
from micro_projects.neighbourhood.service_requests.dispatching import add_history_entry
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.rules import MACHINE
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import urgent_actions
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.text_fields import Text
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE


def order(
    by: Actor, matter: ServiceRequest, why: str, wish: str, kind: str, estimate: Money, now: datetime
) -> Proposal:
    """Order an urgent project for a service request and return its proposal.

    A community worker other than the actor is its author.
    """
    permit(by, "proposal.urge", matter.place_id, matter.path)
    require(matter.about_id is None, rules.NOT_URGENT)
    add_history_entry(matter, "price", by, now, clean_public_text(why), office="officer")
    cycle = require_found(
        cycle_queries.find_paying_cycle(matter.place_id, now.astimezone(ZONE).year), rules.NO_CYCLE
    )
    workers = people_queries.holders(matter.home, now, ("worker",))
    author_id = require_found(
        next((worker.person_id for worker in workers if worker.person_id != by.id), None), rules.NO_WORKER
    )
    base_text = build_proposal_text(matter)
    text = Text(
        title=base_text.title,
        problem=base_text.problem,
        wish=clean_public_text(wish),
        location=base_text.location,
        beneficiaries=rules.BENEFIT % (len(queries.reporters(matter))),
        kind=kind,
        estimate=estimate,
    )
    proposal = urgent_actions.order(by, author_id, cycle, text, now, matter=matter.id)
    _link_to_urgent_proposal(by, matter, proposal, now)
    return proposal


def gate_opened(subject_id: int, kind: str, by: Actor, now: datetime) -> None:
    """Handle the end of an urgent order's public notice (kind E8): create the project and close its service
    requests, or resume them if the council refused it. Other notice kinds are ignored.
    """
    if kind != "E8":
        return
    proposal = proposal_queries.by_id(subject_id)
    if proposal.state == "not_ratified":
        for service_request in queries.proposed(proposal.id):
            _resume_handling(service_request, "resume", service_request.office, now)
        return
    text = proposal_queries.text_of(proposal_queries.version(proposal.id, proposal.version))
    project_actions.create_project(proposal, proposal.estimate, text.location, by, now, urgent=True)
    for service_request in queries.proposed(proposal.id):
        close_as_funded(service_request, proposal, now)


def _link_to_urgent_proposal(
    by: Actor, service_request: ServiceRequest, proposal: Proposal, now: datetime
) -> None:
    """Link the service request to the urgent proposal and suspend its deadline."""
    if service_request.state == "dispatched":
        apply_transition(service_request, MACHINE, "price", by=by, at=now, office=service_request.office)
    add_history_entry(service_request, "propose", by, now, proposal.code, office="officer")
    service_request.proposal_id = proposal.id
    apply_transition(service_request, MACHINE, "propose", by=CLOCK_ACTOR, at=now, proposal=proposal.id)
    service_request.due_at = None
    db.session.flush()

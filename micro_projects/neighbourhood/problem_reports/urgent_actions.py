"""Urgent projects for neighbourhood problems, funded from the urgent reserve."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.execution.project import actions as project_actions
from micro_projects.execution.project import hook_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.kernel.text import clean_line
from micro_projects.neighbourhood.problem_reports import rules, urgent_queries
from micro_projects.neighbourhood.problem_reports.funding_actions import (
    _resume_handling,
    build_proposal_text,
    close_as_funded,
)
from micro_projects.neighbourhood.problem_reports.models import UrgentRequest
from micro_projects.neighbourhood.service_requests import notifications, queries
from micro_projects.neighbourhood.service_requests.actions import clean_public_text
from micro_projects.neighbourhood.service_requests.dispatching import add_history_entry
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.rules import MACHINE
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.rules import FIELDS_MISSING
from micro_projects.proposals.proposal.text_fields import LONGEST_TITLE, Text
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
lazy from micro_projects.execution.project import overdue_actions
lazy from micro_projects.execution.project.urgent.early_repair import explain_repair
lazy from micro_projects.proposals.proposal import urgent_actions

DECLINED = "不按应急办：%s"  # zh only
_MUST_WAIT = Refusal(
    "repair_before_notice",
    N_("按本批次的实施细则，应急项目须公示期满后才能开工。"),
    N_("已完成的抢修请另找物业费等其他来源；尚未完成的部分可以立项。"),
    422,
)


def request_approval(
    by: Actor,
    matter: ServiceRequest,
    why: str,
    wish: str,
    kind: str,
    estimate: Money,
    now: datetime,
    *,
    title: str = "",
) -> None:
    """Ask the officers to approve an urgent project. It replaces any earlier request, and publishes nothing."""
    permit(by, "matter.request_urgent", matter.place_id, matter.path)
    require(kind in KINDS and estimate > ZERO, FIELDS_MISSING)
    urgent_actions.require_fundable(_find_paying_cycle(matter, now), kind, estimate)
    close_requests(matter, now)
    db.session.add(
        UrgentRequest(
            matter_id=matter.id,
            by_id=by.id,
            at=now,
            title=_choose_title(matter, title, wish),
            why=clean_public_text(why),
            wish=clean_public_text(wish),
            kind=kind,
            estimate=estimate,
        )
    )
    audit_trail.write_audit_entry(by, "matter.request_urgent", matter.ref, now, fen=estimate.fen)
    officers = people_queries.holders(matter.home, now, ("officer", "district"))
    notifications.notify_about_request(
        {holder.person_id for holder in officers}, notifications.URGENT_REQUESTED, matter, now
    )


def decline_request(by: Actor, matter: ServiceRequest, reason: str, now: datetime) -> None:
    """Decline a worker's request with a public reason; the problem stays with its handler."""
    permit(by, "proposal.urge", matter.place_id, matter.path)
    worker_ids = close_requests(matter, now)
    require(worker_ids, rules.NOT_REQUESTED)
    add_history_entry(matter, "progress", by, now, DECLINED % clean_public_text(reason), office="officer")
    audit_trail.write_audit_entry(by, "matter.decline_urgent", matter.ref, now)
    notifications.notify_about_request(worker_ids, notifications.URGENT_DECLINED, matter, now)


def close_requests(matter: ServiceRequest, now: datetime) -> set[int]:
    """Close the problem's undecided requests, and return the ids of the workers who made them."""
    requests = [request for _, request in urgent_queries.list_open_requests([matter.id])]
    for request in requests:
        request.closed_at = now
    return {request.by_id for request in requests}


def _find_paying_cycle(matter: ServiceRequest, now: datetime) -> Cycle:
    """Return the batch that would pay. Raises `Refused` if the problem cannot become an urgent project."""
    require(matter.about_id is None, rules.NOT_URGENT)
    require(matter.state in rules.UNFUNDED, WRONG_STATE)
    return require_found(
        cycle_queries.find_paying_cycle(matter.place_id, now.astimezone(ZONE).year), rules.NO_CYCLE
    )


def _choose_title(matter: ServiceRequest, title: str, wish: str) -> str:
    """Return the typed title or else the problem's category or, without one, the work to be done."""
    return clean_line(clean_public_text(title or (matter.about_title if matter.line_id else wish)))[
        :LONGEST_TITLE
    ]


def order(
    by: Actor,
    matter: ServiceRequest,
    why: str,
    wish: str,
    kind: str,
    estimate: Money,
    now: datetime,
    *,
    title: str = "",
    repaired_on: date | None = None,
    early_reason: str = "",
) -> Proposal:
    """Order an urgent project for a request, and return its proposal.

    The proposal's author stands for the community, so that nobody is recused from carrying it out.
    """
    permit(by, "proposal.urge", matter.place_id, matter.path)
    cycle = _find_paying_cycle(matter, now)
    add_history_entry(matter, "price", by, now, clean_public_text(why), office="officer")
    author = people_actions.add_person(by, place_queries.by_id(matter.place_id).name, now, in_full=True)
    base_text = build_proposal_text(matter)
    text = Text(
        title=_choose_title(matter, title, wish),
        problem=base_text.problem,
        wish=clean_public_text(wish),
        location=base_text.location,
        beneficiaries=rules.BENEFIT % (len(queries.reporters(matter))),
        kind=kind,
        estimate=estimate,
    )
    require(repaired_on or not early_reason, FIELDS_MISSING)
    require(cycle.pack.urgent_start or not repaired_on, _MUST_WAIT)
    proposal = urgent_actions.order(
        by, author.id, cycle, text, now, matter=matter.id, repaired_on=repaired_on
    )
    _link_to_urgent_proposal(by, matter, proposal, now)
    close_requests(matter, now)
    if cycle.pack.urgent_start:
        project = project_actions.create_project(proposal, estimate, text.location, by, now, urgent=True)
        if repaired_on:
            explain_repair(by, project, repaired_on, early_reason, now)
        notifications.notify_about_request(
            queries.reporters(matter), notifications.REPAIR_STARTS, matter, now
        )
    return proposal


def gate_opened(subject_id: int, kind: str, by: Actor, now: datetime) -> None:
    """After notice E8, create the project and close its requests, or resume them if it was refused."""
    if kind != "E8":
        return
    proposal = proposal_queries.by_id(subject_id)
    if proposal.state == "not_ratified":
        for service_request in queries.proposed(proposal.id):
            _resume_handling(service_request, "resume", service_request.office, now)
        return
    if project := hook_queries.of_proposal(proposal.id):  # it started at once, and can now be paid
        overdue_actions.recompute_deadlines(by, project, now)
    else:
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

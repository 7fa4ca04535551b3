"""Actions that turn a service request needing money into a proposal and follow the outcome."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import require, require_found
from micro_projects.neighbourhood.deadline_jobs import whole_days
from micro_projects.neighbourhood.exchange.queries import time_to_propose
from micro_projects.neighbourhood.problem_reports import rules
from micro_projects.neighbourhood.service_requests import log_entries, notifications, page_queries, queries
from micro_projects.neighbourhood.service_requests import rules as service_request_rules
from micro_projects.neighbourhood.service_requests.actions import clean_public_text
from micro_projects.neighbourhood.service_requests.dispatching import add_history_entry, assign, handles
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.rules import ABOVE, ASK_AGAIN, MACHINE
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.machine import MACHINE as PROPOSAL
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.page_queries import decided_by_office
from micro_projects.proposals.proposal.text_fields import LONGEST_TEXT, LONGEST_TITLE, Text
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.web.access import permit


def mark_needs_funding(by: Actor, matter: ServiceRequest, text: str, now: datetime) -> None:
    """Mark a request as needing money.

    Any resident on the roll can then make the request a proposal within four weeks.
    """
    permit(by, "matter.price", matter.place_id, matter.path)
    require(handles(by, matter), service_request_rules.NOT_YOURS)
    require(matter.kind != "defect", rules.FIRM_PAYS)
    MACHINE.target(matter.state, "price")
    add_history_entry(matter, "price", by, now, clean_public_text(text))
    apply_transition(matter, MACHINE, "price", by=by, at=now, office=matter.office)
    matter.due_at = until = whole_days(now, ASK_AGAIN)
    db.session.flush()
    throughout = bool(db.session.scalar(select(time_to_propose(matter.place_id, until))))
    notifications.notify_about_request(
        queries.reporters(matter),
        notifications.COSTLY if throughout else notifications.COSTLY_WHILE,
        matter,
        now,
    )
    log_entries.costly(matter, now, throughout=throughout)


def propose(by: Actor, matter: ServiceRequest, now: datetime) -> Proposal:
    """Return the author's draft proposal for a service request, which stays open until one is submitted.

    A worker may do so only for a reporter on the roll whom they may know, since the draft names its author.
    """
    permit(by, "matter.propose", matter.place_id, matter.path)
    MACHINE.target(matter.state, "propose")
    cycle = require_found(cycle_queries.find_for_new_proposal(matter.place_id, now), rules.NO_CYCLE)
    proposal_actions.require_opened(cycle)
    entry = None
    if by.roll_entry(matter.place_id) is None and is_worker(by, matter.home):
        require(page_queries.knows_reporter(by.id, matter), rules.NOT_AT_COUNTER)
        entry = require_found(
            proposal_queries.entry_of(matter.reporter_id, matter.place_id), rules.NOT_LISTED
        )
    drafts = select(Proposal).filter_by(
        author_id=entry.person_id if entry else by.id, copied_from_id=matter.id, state="draft"
    )
    if earlier := db.session.scalar(drafts.limit(1)):
        return earlier
    proposal = proposal_actions.draft(by, cycle, build_proposal_text(matter), now, entry=entry)
    proposal.copied_from_id = matter.id
    return proposal


def _link_to_proposal(proposal: Proposal, service_request: ServiceRequest, by: Actor, now: datetime) -> None:
    add_history_entry(service_request, "propose", by, now)
    service_request.proposal_id = proposal.id
    apply_transition(service_request, MACHINE, "propose", by=by, at=now, proposal=proposal.id)
    service_request.due_at = None
    db.session.flush()
    by_council = _is_decided_by_council(proposal)
    template = notifications.PROPOSED_TO_COUNCIL if by_council else notifications.PROPOSED
    notifications.notify_about_request(
        queries.reporters(service_request) - {proposal.author_id}, template, service_request, now
    )
    log_entries.proposed(service_request, now, by_council=by_council)


def _is_decided_by_council(proposal: Proposal) -> bool:
    """The council decides instead of residents by the cycle's rules, or because of low turnout."""
    row = round_queries.on_ballot_of(proposal.id)
    return (row[1] if row else proposal_queries.cycle_of(proposal).pack).resolve_by == "council"


def build_proposal_text(matter: ServiceRequest) -> Text:
    """Build a proposal's initial text from a service request's public reports and the reason it needs funding."""
    entries = [
        entry
        for entry in queries.load_history(matter)
        if entry.act in ("report", "deny", "price") and entry.text
    ]
    hidden = moderation_queries.hidden("matter", [entry.id for entry in entries if entry.act != "price"])
    texts = [entry.text for entry in entries if entry.id not in hidden and entry.shown_at is not None]
    *first, last = [*dict.fromkeys(texts), f"（居民反映 {matter.code}）"]  # zh only
    while len("\n".join([*first, last])) > LONGEST_TEXT:  # drop earlier reports but keep the reason
        del first[-2]
    area = place_queries.at(matter.path)
    return Text(
        title=matter.about_title[:LONGEST_TITLE],
        problem="\n".join([*first, last]),
        wish="",
        location=area.name if matter.about_id is None else matter.about_title,
        beneficiaries="",
        kind="",
        estimate=ZERO,
    )


def expire(by: Actor, matter: ServiceRequest, now: datetime) -> None:
    """Escalate a service request that nobody made into a proposal within four weeks. Called by the scheduler."""
    permit(by, "matter.settle_proposal", matter.place_id, matter.path)
    require(
        matter.state == "costly" and matter.due_at and matter.due_at <= now, service_request_rules.NOT_DUE
    )
    _resume_handling(matter, "expire", ABOVE[matter.office], now)


def proposal_moved(proposal: Proposal, act: str, now: datetime) -> None:
    """Update the service requests linked to a proposal that was submitted, approved, merged, ended or carried over."""
    if act == "submit" and proposal.carried_from_id is not None:
        _link_to_carried_proposal(proposal, now)
    elif (
        act in ("submit", "pool")
        and proposal.copied_from_id
        and (origin := db.session.get(ServiceRequest, proposal.copied_from_id))
    ):
        _link_if_unanswered(proposal, origin, now)
    if proposal.state not in PROPOSAL.finals or (
        proposal.state in ("ratified", "not_ratified") and act != "stop"
    ):
        return  # an urgent project starts when its notice ends
    for service_request in queries.proposed(proposal.id):
        if proposal.state == "merged":  # follow the merge
            service_request.proposal_id = proposal.merged_into_id
        elif proposal.state == "approved":
            close_as_funded(service_request, proposal, now)
        else:
            _resume_handling(service_request, "resume", service_request.office, now)


def _link_to_carried_proposal(carried: Proposal, now: datetime) -> None:
    """Link unanswered service requests to their proposal's copy in the next cycle."""
    query = (
        select(ServiceRequest)
        .where(ServiceRequest.proposal_id == carried.carried_from_id)
        .order_by(ServiceRequest.id)
    )
    for service_request in db.session.scalars(query).all():
        service_request.proposal_id = carried.id
        _link_if_unanswered(carried, service_request, now)


def _link_if_unanswered(proposal: Proposal, service_request: ServiceRequest, now: datetime) -> None:
    """Link a service request to a submitted proposal, unless it was answered or got another one meanwhile."""
    if service_request.state == "dispatched":
        apply_transition(
            service_request, MACHINE, "price", by=CLOCK_ACTOR, at=now, office=service_request.office
        )
    if service_request.state == "costly":
        _link_to_proposal(proposal, service_request, CLOCK_ACTOR, now)


def close_as_funded(matter: ServiceRequest, proposal: Proposal, now: datetime) -> None:
    """Close a service request because its proposal became a project, and notify the reporters."""
    add_history_entry(matter, "build", CLOCK_ACTOR, now, proposal.code)
    apply_transition(matter, MACHINE, "build", by=CLOCK_ACTOR, at=now, proposal=proposal.id)
    urgent = proposal.state != "approved"
    by_council = _is_decided_by_council(proposal)
    by_office = by_council and bool(decided_by_office([proposal.id]))
    template = (
        notifications.BUILT_BY_OFFICE
        if by_office
        else notifications.BUILT_BY_COUNCIL
        if by_council
        else notifications.BUILT
    )
    notifications.notify_about_request(
        queries.reporters(matter), notifications.ORDERED if urgent else template, matter, now
    )
    log_entries.built(matter, proposal.code, now, urgent=urgent, by_council=by_council, by_office=by_office)


def _resume_handling(service_request: ServiceRequest, act: str, office: str, now: datetime) -> None:
    """Resume handling of a service request under the role `office` after no project resulted."""
    add_history_entry(service_request, act, CLOCK_ACTOR, now)
    assign(service_request, office, now)  # also sets the deadline that every open request needs
    apply_transition(service_request, MACHINE, act, by=CLOCK_ACTOR, at=now)
    audit_trail.write_audit_entry(
        CLOCK_ACTOR, "matter.settle_proposal", service_request.ref, now, office=service_request.office
    )
    notifications.notify_about_request(
        queries.reporters(service_request), notifications.RESUMED, service_request, now
    )
    log_entries.resumed(service_request, now)

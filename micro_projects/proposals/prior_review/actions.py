"""Recording a prior review, asking for it and publishing that it is late."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.models import File
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import queries as people_queries
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.proposals.prior_review import queries, rules
from micro_projects.proposals.prior_review.models import PriorReview
from micro_projects.proposals.proposal import notifications
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.authorship import build_author_facts
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.real_days import check_earlier_day
from micro_projects.proposals.proposal.rules import REASON_NEEDED
from micro_projects.proposals.proposal.transitions import require_no_interest, transition_proposal
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import Sentence, build_message

RECORDED = N_(
    "%(body)s审议了%(cycle)s的提案：%(forwarded)d件同意提交，%(returned)d件退回。"
    "被退回的，提案人可以在提议公开期满前向居民议事会申诉一次。"
)
REQUESTED = N_("%(cycle)s的初审已经结束，请%(body)s在%(until)s前审议，并登记结果。")
OVERDUE = N_("逾期公开：%(cycle)s的提案应在%(until)s前由%(body)s审议，目前尚无办结记录；没有记录不视为同意。")


def record_decision(
    by: Actor, proposal: Proposal, forwarded: bool, reason: str, meeting: rules.Meeting, now: datetime
) -> None:
    """Record that the body forwarded or returned a proposal. Call `publish_record` in the same transaction."""
    permit(by, "proposal.prior_review", proposal.place_id, proposal.path)
    require(queries.is_pending(proposal), rules.NOT_WAITING)
    cycle = proposal_queries.cycle_of(proposal)
    require(queries.find_wait(cycle, now), rules.TOO_EARLY)
    if not proposal.by_committee:
        require_no_interest(by, proposal)
    require(reason.strip(), REASON_NEEDED)
    check_earlier_day(proposal, meeting.held_on, now)
    appeal = proposal_queries.appeal(proposal.id)
    require(forwarded or not (appeal and appeal.readmitted), rules.READMITTED)  # no appeal would be left
    db.session.add(
        PriorReview(
            proposal_id=proposal.id,
            forwarded=forwarded,
            reason=reason,
            held_on=meeting.held_on,
            file_id=meeting.file_id,
            by_id=by.id,
            at=now,
        )
    )
    db.session.flush()
    proposal.prior_review = "forwarded" if forwarded else "returned"
    audit_trail.write_audit_entry(by, "proposal.prior_review", proposal.ref, now, forwarded=forwarded)
    if proposal.state == "screened_out":
        return
    if not forwarded:
        transition_proposal(proposal, "send_back", by=by, at=now)
        notifications.pass_on([proposal], notifications.TELL_OF_RETURN, now)
        notifications.send(
            [proposal.author_id], notifications.RETURNED, proposal, now, body=cycle.pack.prior_review_body
        )


def publish_record(
    by: Actor, cycle: Cycle, proposals: Sequence[Proposal], meeting: rules.Meeting, now: datetime
) -> None:
    """Disclose the decisions just recorded on these proposals as one entry, with the hash of the scan."""
    permit(by, "proposal.prior_review", cycle.place_id, cycle.path)
    body = cycle.pack.prior_review_body
    returned = sum(proposal.prior_review == "returned" for proposal in proposals)
    disclose_about(
        cycle,
        queries.RECORD_KIND,
        build_message(
            RECORDED, body=body, cycle=cycle.code, forwarded=len(proposals) - returned, returned=returned
        ),
        at=now,
        facts={
            "review_body": body,
            "meeting_on": meeting.held_on.isoformat(),
            "document": db.session.get_one(File, meeting.file_id).sha256.hex(),
            "review_entered_by": mark_person_name(people_queries.names([by.id])[by.id]),
            "reviewed_proposals": [
                {
                    "proposal": proposal.code,
                    "title": mark_user_text(proposal.title),
                    "version": proposal.version,
                    "prior_review": proposal.prior_review,
                    "reason": mark_user_text(db.session.get_one(PriorReview, proposal.id).reason),
                    **build_author_facts(proposal),
                }
                for proposal in proposals
            ],
        },
    )


def request_review(by: Actor, cycle: Cycle, until: datetime, now: datetime) -> None:
    """Tell those who record the review that the batch is ready for it."""
    permit(by, "proposal.request_review", cycle.place_id, cycle.path)
    audit_trail.write_audit_entry(by, "proposal.request_review", cycle.ref, now)
    message = build_message(REQUESTED, cycle=cycle.code, body=cycle.pack.prior_review_body, until=until)
    _notify_roles(rules.RECORDERS, message, cycle, now)


def note_overdue(by: Actor, cycle: Cycle, until: datetime, now: datetime) -> None:
    """Publish that the review is late. The proposals keep waiting (invariant 11)."""
    permit(by, "proposal.note_overdue", cycle.place_id, cycle.path)
    audit_trail.write_audit_entry(by, "proposal.review_overdue", cycle.ref, now, until=until.isoformat())
    body = cycle.pack.prior_review_body
    message = build_message(OVERDUE, cycle=cycle.code, body=body, until=until)
    _notify_roles((*rules.RECORDERS, *rules.STAND_INS, "moderator"), message, cycle, now)
    facts = {"review_body": body, "until": until.isoformat()}
    disclose_about(cycle, "prior_review.overdue", message, at=now, facts=facts)


def _notify_roles(roles: Sequence[str], message: Sentence, cycle: Cycle, now: datetime) -> None:
    person_ids = {holder.person_id for holder in people_queries.holders(cycle.path, now, roles)}
    send_notification(
        sorted(person_ids), message, "/c/{place}/{year}/prior-review".format(**cycle.url_args), now
    )

"""Dispute a confirmed paper record, and decide the dispute."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.disputes import queries, rules
from micro_projects.deliberation.council.disputes.models import RecordDispute
from micro_projects.deliberation.council.motions.repeat_votes import send_to_new_vote
from micro_projects.deliberation.council.paper_records.queries import find_record
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.state import load_session_state
from micro_projects.disclosure.corrections.queries import list_published
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

DISPUTED = N_("会议%(session)s到会名单中的一位成员反映纸面记录不实，将于%(due)s前核查。")
_DISPUTED_WITH_HOLD = N_("一位成员对提前或改日召开的会议%(session)s提出意见，最迟%(due)s核查，其间暂停审定。")
_DISPUTED_LATE = N_("一位成员对会议%(session)s逾期补录的记录提出意见，最迟%(due)s核查，其间暂停审定。")
DECIDED = N_("会议%(session)s的纸面记录核查完毕：%(outcome)s。")
_DECIDED_WITHIN = N_("会议%(session)s的纸面记录核查完毕：%(outcome)s。核查人参加了该次会议。")


def dispute_record(by: Actor, session: CouncilSession, reason: str, now: datetime) -> None:
    """Publish that a member disputes the record, and tell those who examine it and the other attendees."""
    permit(by, "session.dispute_record", session.place_id, session.path)
    record = require_found(find_record(session.id), rules.NOT_LISTED)
    require(queries.may_dispute(session, record, by.id), rules.NOT_LISTED)
    require(all(earlier.person_id != by.id for earlier in queries.list_disputes(session.id)), rules.ALREADY)
    require(reason.strip(), refusals.EMPTY_REASON)
    due = place_queries.due_after(now, rules.DECIDE_DAYS)
    db.session.add(
        RecordDispute(
            session_id=session.id,
            person_id=by.id,
            reason=reason,
            at=now,
            due_at=due,
            holds_approval=record.is_off_plan,
        )
    )
    audit_trail.write_audit_entry(by, "session.dispute_record", session.ref, now, record=record.id)
    msgid = _DISPUTED_WITH_HOLD if record.is_moved else _DISPUTED_LATE if record.is_off_plan else DISPUTED
    message = build_message(msgid, session=session.code, due=due)
    disclose_about(session, "session.disputed", message, at=now, facts={"session": session.code})
    overseers = {
        holder.person_id for holder in people_queries.holders(session.path, now, ("officer", "affairs"))
    }
    recipients = {record.entered_by, *record.proceedings.attendance, *overseers} - {by.id}
    inbox.send_notification(recipients, message, f"/sessions/{session.code}/disputes", now)


def decide_disputes(by: Actor, session: CouncilSession, outcome: str, answer: str, now: datetime) -> None:
    """Decide a record's open disputes together. An untrue record sends all its decisions to a new vote."""
    permit(by, "session.decide_dispute", session.place_id, session.path)
    disputes = [dispute for dispute in queries.list_disputes(session.id) if dispute.outcome is None]
    require(disputes and outcome in rules.OUTCOMES, rules.DECIDED)
    record = require_found(find_record(session.id), rules.DECIDED)
    disputer_ids = [dispute.person_id for dispute in disputes]
    require(outcome in queries.list_outcomes(record, by, disputer_ids), rules.INVOLVED)
    people_actions.require_own_password(by, now)
    require(answer.strip(), refusals.EMPTY_REASON)
    if outcome == "corrected":
        corrections = (published.correction for published in list_published(session.code))
        times = [row.decided_at for row in corrections if row.kind != "note"]  # a note mends nothing
        require(any(at and at >= disputes[0].at for at in times), rules.NOT_CORRECTED)
    for dispute in disputes:
        dispute.outcome = outcome
        dispute.answer = answer
        dispute.decided_by = by.id
        dispute.decided_at = now
    audit_trail.write_audit_entry(by, "session.decide_dispute", session.ref, now, outcome=outcome)
    msgid = DECIDED if queries.is_uninvolved(record, by) or record.is_off_plan else _DECIDED_WITHIN
    message = build_message(msgid, session=session.code, outcome=build_message(rules.OUTCOMES[outcome]))
    facts = {"decided_by": mark_person_name(by.name), "dispute_outcome": outcome, "session": session.code}
    disclose_about(session, "session.dispute_decided", message, at=now, facts=facts)
    if outcome == "void":
        decisions = load_session_state(session).decisive()
        if motions := [motion for _item, motion, _choice in decisions if motion.state in ("carried", "lost")]:
            send_to_new_vote(by, session, motions, now)
    inbox.send_notification(
        {record.entered_by, *record.proceedings.attendance, *disputer_ids},
        message,
        f"/sessions/{session.code}/disputes",
        now,
    )

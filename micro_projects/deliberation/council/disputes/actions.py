"""Dispute a confirmed paper record, decide the dispute, and close it once the record is corrected."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.next_steps.scope import Scope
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
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.jobs import require_due
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

DISPUTED = N_("会议%(session)s到会名单中的一位成员反映纸面记录不实，将于%(due)s前核查。")
_DISPUTED_WITH_HOLD = N_("一位成员对提前或改日召开的会议%(session)s提出意见，最迟%(due)s核查，其间暂停审定。")
_DISPUTED_LATE = N_("一位成员对会议%(session)s逾期补录的记录提出意见，最迟%(due)s核查，其间暂停审定。")
_DISPUTED_CORRECTED = N_("一位成员对更正过时间的会议%(session)s提出意见，最迟%(due)s核查，其间暂停审定。")
DECIDED = N_("会议%(session)s的纸面记录核查完毕：%(outcome)s。")
_BY_MEMBERS = N_("会议%(session)s的纸面记录没有可不回避的核查人，经两位其他成员核查：%(outcome)s。")


def dispute_record(
    by: Actor, session: CouncilSession, reason: str, now: datetime, about: str = "own"
) -> None:
    """Publish that a member disputes the record, and tell those who examine it and the other attendees."""
    permit(by, "session.dispute_record", session.place_id, session.path)
    record = require_found(find_record(session.id), rules.NOT_LISTED)
    require(queries.may_dispute(session, record, by.id), rules.NOT_LISTED)
    require(all(earlier.person_id != by.id for earlier in queries.list_disputes(session.id)), rules.ALREADY)
    require(reason.strip(), refusals.EMPTY_REASON)
    due = place_queries.due_after(now, rules.DECIDE_DAYS)
    is_off_plan = queries.is_off_plan(session, record)
    db.session.add(
        RecordDispute(
            session_id=session.id,
            person_id=by.id,
            reason=reason,
            at=now,
            due_at=due,
            holds_approval=is_off_plan,
            about=about,
            fact_hash=queries.hash_fact(session, about, by.id),
        )
    )
    audit_trail.write_audit_entry(by, "session.dispute_record", session.ref, now, record=record.id)
    if queries.is_moved(session):
        msgid = _DISPUTED_WITH_HOLD
    elif record.proceedings.late_reason:
        msgid = _DISPUTED_LATE
    else:
        msgid = _DISPUTED_CORRECTED if is_off_plan else DISPUTED
    message = build_message(msgid, session=session.code, due=due)
    disclose_about(session, "session.disputed", message, at=now, facts={"session": session.code})
    overseers = {
        holder.person_id for holder in people_queries.holders(session.path, now, ("officer", "affairs"))
    }
    recipients = {record.entered_by, *record.proceedings.attendance, *overseers} - {by.id}
    inbox.send_notification(recipients, message, f"/sessions/{session.code}/disputes", now)


def decide_dispute(by: Actor, session: CouncilSession, outcome: str, answer: str, now: datetime) -> None:
    """Decide a record's next dispute. An upheld one waits for its correction; `void` ends all with a new vote."""
    permit(by, "session.decide_dispute", session.place_id, session.path)
    disputes = queries.list_disputes(session.id)
    dispute = require_found(queries.find_next(disputes), rules.DECIDED)
    record = require_found(find_record(session.id), rules.DECIDED)
    people_actions.require_own_password(by, now)
    scope = Scope({session.place_id: session.path}, now, by)
    roles, examiners = queries.find_examiners(scope, session, record, dispute)
    require(by.id in examiners, rules.INVOLVED)
    require(answer.strip(), refusals.EMPTY_REASON)
    has_changed = queries.has_changed(session, dispute)
    require(outcome != "corrected" or has_changed, rules.NOT_CORRECTED)
    require(
        outcome in rules.list_outcomes(is_upheld=bool(dispute.upheld_at), has_changed=has_changed),
        rules.DECIDED,
    )
    audit_trail.write_audit_entry(by, "session.decide_dispute", session.ref, now, outcome=outcome)
    if has_changed and dispute.proposed_outcome == "upheld":
        dispute.proposed_outcome = "corrected"
    if not dispute.agree(roles, by.id, outcome):
        return
    first_id = dispute.proposed_by
    for ended in (row for row in disputes if row is dispute or (outcome == "void" and row.outcome is None)):
        ended.answer = answer
        ended.decided_by = by.id if by.id != ended.person_id else None
        if outcome == "upheld":
            ended.upheld_at = now
            ended.proposed_by = ended.proposed_outcome = None
        else:
            ended.outcome, ended.decided_at = outcome, now
    _publish_outcome(session, outcome, by.id, first_id, now)
    if outcome == "void":
        decisions = load_session_state(session).decisive()
        if motions := [motion for _item, motion, _choice in decisions if motion.state in ("carried", "lost")]:
            send_to_new_vote(by, session, motions, now)


def close_dispute(by: Actor, session: CouncilSession, dispute: RecordDispute, now: datetime) -> None:
    """End an upheld dispute whose fact has changed. Called by the scheduler."""
    permit(by, "session.close_dispute", session.place_id, session.path)
    require_due(dispute.outcome is None and queries.has_changed(session, dispute))
    assert dispute.decided_by is not None
    dispute.outcome, dispute.decided_at = "corrected", now
    audit_trail.write_audit_entry(by, "session.close_dispute", session.ref, now)
    _publish_outcome(session, "corrected", dispute.decided_by, None, now)


def _publish_outcome(
    session: CouncilSession, outcome: str, decider_id: int, first_member_id: int | None, now: datetime
) -> None:
    record = require_found(find_record(session.id), rules.DECIDED)
    disputes = queries.list_disputes(session.id)
    names = people_queries.names([decider_id, first_member_id or decider_id])
    facts: dict[str, object] = {
        "decided_by": mark_person_name(names[decider_id]),
        "dispute_outcome": outcome,
        "session": session.code,
    }
    if first_member_id:
        facts["agreed_by"] = mark_person_name(names[first_member_id])
    if queries.find_next(disputes):
        facts["still_disputed"] = True
    msgid = _BY_MEMBERS if first_member_id else DECIDED
    message = build_message(msgid, session=session.code, outcome=build_message(rules.OUTCOMES[outcome]))
    disclose_about(session, "session.dispute_decided", message, at=now, facts=facts)
    told = {record.entered_by, *record.proceedings.attendance, *(dispute.person_id for dispute in disputes)}
    inbox.send_notification(told, message, f"/sessions/{session.code}/disputes", now)

"""Commands to enter, confirm and return the record of a session held on paper."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import office_queries
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.actions import require_own_password
from micro_projects.community.people.rules import THEIRS_AFTER
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.convening.actions import call_off
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.paper_records import late_entry, queries, replay, rules
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.seats.member_queries import members_of
from micro_projects.deliberation.council.sessions.actions import url
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import may, permit
from micro_projects.web.i18n.messages import build_message

ENTERED = N_("会议%(session)s的纸面记录已录入，请到会成员核对确认。如有出入，请退回。")
RETURNED = N_("会议%(session)s的纸面记录被退回，请更正后重新提交。")
CONFIRMED = N_("会议%(session)s的纸面记录已经确认，结果已公开。")


def enter_record(
    by: Actor,
    session: CouncilSession,
    started_at: datetime,
    ended_at: datetime,
    proceedings: rules.Proceedings,
    scan_id: int,
    now: datetime,
) -> PaperRecord:
    """Store a meeting's paper record, and ask the members to check it.

    The record supersedes any earlier one, and has no effect until it is confirmed.
    """
    permit(by, "session.enter_record", session.place_id, session.path)
    if late_entry.has_lapsed(session):
        late_entry.resume(by, session, now)
    require(session.state in rules.RECORDABLE, rules.NOT_RECORDABLE)
    queries.require_unused_scan(session.id, scan_id)
    rules.check_end(started_at, ended_at, now)
    require(proceedings.attendance.keys() - {by.id}, rules.NOBODY_ELSE)
    record = PaperRecord(
        session_id=session.id,
        started_at=started_at,
        ended_at=ended_at,
        proceedings_json=proceedings.to_json(),
        scan_id=scan_id,
        entered_by=by.id,
        entered_at=now,
    )
    record.results_json = replay.compute_results(by, session, record, now)
    db.session.add(record)
    db.session.flush()
    audit_trail.write_audit_entry(by, "session.enter_record", session.ref, now, record=record.id)
    members = [member.person_id for member in members_of(session)]
    message = build_message(ENTERED, session=session.code)
    send_notification(members, message, f"{url(session)}/paper/review", now)
    return record


def confirm_record(by: Actor, session: CouncilSession, now: datetime) -> None:
    """Confirm the paper record as a second attendee: its decisions take effect and the minutes are published."""
    permit(by, "session.review_record", session.place_id, session.path)
    record = _get_record_to_review(by, session)
    require_own_password(by, now)
    if by.is_bound_by(frozenset({"admin"})):
        resets = office_queries.list_resets([record.entered_by], record.entered_at - THEIRS_AFTER)
        require(
            not office_queries.follows_reset(resets, record.entered_by, record.entered_at), rules.CHAIR_RESET
        )
    chair = require_found(people_queries.actor(record.entered_by, now), rules.ENTER_AGAIN)
    require(may(chair, "session.enter_record", session.place_id, session.path), rules.ENTER_AGAIN)
    record.reviewed_by = by.id
    record.reviewed_at = now
    record.confirmed = True
    audit_trail.write_audit_entry(by, "session.confirm_record", session.ref, now, record=record.id)
    announced_at = session.starts_at
    expected = replay.read_standing_results(session, record)
    require(replay.replay_record(chair, session, record, now) == expected, rules.ENTER_AGAIN)
    recipients = {chair.id, *(member.person_id for member in members_of(session))}
    # A later message would fold away the absent members' warning.
    if session.announced_on or session.starts_at != announced_at:
        recipients &= {chair.id, *record.proceedings.attendance}
    if session.state == "closed":
        minutes_actions.publish_paper_minutes(by, chair, session, now)
        recipients -= record.proceedings.attendance.keys()  # they were just notified of the minutes
    send_notification(sorted(recipients), build_message(CONFIRMED, session=session.code), url(session), now)


def return_record(by: Actor, session: CouncilSession, reason: str, now: datetime) -> None:
    """Send the paper record back to the moderator; nobody can confirm it until it is entered again."""
    permit(by, "session.review_record", session.place_id, session.path)
    record = _get_record_to_review(by, session)
    require(reason, refusals.EMPTY_REASON)
    record.reviewed_by = by.id
    record.reviewed_at = now
    record.return_reason = reason
    audit_trail.write_audit_entry(by, "session.return_record", session.ref, now, record=record.id)
    message = build_message(RETURNED, session=session.code)
    send_notification([record.entered_by], message, f"{url(session)}/paper", now)


def report_not_held(by: Actor, session: CouncilSession, reason: str, now: datetime) -> None:
    """Publish why a session did not take place, so that its items can go on another agenda at once."""
    permit(by, "session.enter_record", session.place_id, session.path)
    require(session.state in rules.RECORDABLE, rules.NOT_RECORDABLE)
    require(session.state == "convened" and queries.find_record(session.id) is None, rules.WAS_HELD)
    require(reason, refusals.EMPTY_REASON)
    call_off(by, session, reason, now)


def _get_record_to_review(by: Actor, session: CouncilSession) -> PaperRecord:
    """Return the record that awaits confirmation. Raises `Refused` unless `by` attended and did not enter it."""
    record = require_found(queries.find_record(session.id), rules.NO_RECORD)
    require(session.state in rules.RECORDABLE and record.reviewed_by is None, rules.NO_RECORD)
    require(record.may_be_reviewed_by(by.id), rules.NOT_SECOND_ATTENDEE)
    return record

"""Check and disclose how a meeting on paper departed from its notice. Callers check permissions."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from micro_projects.community.inbox.actions import send_notification
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.paper_notices.readiness import require_ready_then
from micro_projects.deliberation.council.paper_records import late_entry, queries, rules, timing_rules
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.paper_records.timing_queries import load_readiness
from micro_projects.deliberation.council.paper_records.timing_rules import MeetingTimes, Readiness
from micro_projects.deliberation.council.seats.member_queries import names_in
from micro_projects.deliberation.council.sessions.actions import disclose_real_start
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.disclosure.departures.actions import disclose_departure
from micro_projects.disclosure.departures.rules import is_as_announced
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_BEFORE_EFFECT = N_("会议%(session)s表决时，公示%(notice)s已期满，尚未生效；事后确认没有未决异议，表决有效。")
_TELL_ABSENT = N_(
    "会议%(session)s改在%(at)s召开，会议记录称已事先告知您。如与事实不符，请及时反映，核查期间相关提案将暂停审定。"
)


def apply_real_start(chair: Actor, session: CouncilSession, record: PaperRecord, now: datetime) -> None:
    """Move a meeting that was held early or on another day, so that its real day decides who counts as a member."""
    announced_at = session.starts_at
    proceedings = record.proceedings
    if is_as_announced(announced_at, record.started_at, ZONE):
        require(not proceedings.departure_reason, rules.NOT_MOVED)
        return
    require(record.started_at >= session.convened_at, rules.BEFORE_CALL, starts=session.convened_at)
    require(proceedings.departure_reason.strip(), rules.REASON_NEEDED, starts=announced_at)
    invited = names_in(session)
    session.starts_at = record.started_at
    db.session.flush()
    members = names_in(session)
    require(proceedings.attendance.keys() <= members.keys() <= invited.keys(), rules.OTHER_MEMBERS)
    absent = {
        person_id: name for person_id, name in members.items() if person_id not in proceedings.attendance
    }
    require(not absent or proceedings.absent_told, rules.ABSENT_NOT_TOLD, count=len(absent))
    started = {"moment": record.started_at.isoformat()}
    disclose_real_start(chair, session, announced_at, proceedings.departure_reason, absent.values(), now)
    message = build_message(_TELL_ABSENT, session=session.code, at=started, alert=True)
    send_notification(absent, message, f"/sessions/{session.code}/disputes", now)


def accept_vote_times(
    chair: Actor, state: SessionState, proceedings: rules.Proceedings, times: MeetingTimes, now: datetime
) -> None:
    """Refuse a vote that came too early, and disclose those taken between a notice's end and its taking effect."""
    items = [item for item in state.items if proceedings.find_vote(item.number)]
    agenda = load_readiness(items)
    # Resuming a meeting overwrites when each item was added; its last supplement is the latest possible time.
    supplemented_at = max(late_entry.list_entry_times(state.session, "session.supplemented"), default=None)
    for item in items:
        with refusals.name_item(item.number):
            added_at = min(item.state_since, supplemented_at or state.session.convened_at)
            require(state.session.announced_on or added_at <= times.ended_at, rules.ADDED_LATER)
            is_lost = proceedings.is_lost(item.number)
            require_due(state.session, item, agenda.get(item), times, now, is_lost=is_lost)
    late = {readiness.notice: readiness for readiness in agenda.values() if readiness.is_late_for(times)}
    for notice, readiness in late.items():
        facts: dict[str, object] = {"notice": notice, "started_at": times.started_at.isoformat()}
        if readiness.is_box_unchecked:
            require(proceedings.box_empty, timing_rules.BOX_UNCONFIRMED, notice=notice)
            facts["box_empty"] = True
        summary = build_message(_BEFORE_EFFECT, session=state.session.code, notice=notice)
        disclose_departure(chair, state.session, "vote_before_effect", summary, now, reason="", facts=facts)


def require_due(
    session: CouncilSession,
    item: AgendaItem,
    readiness: Readiness | None,
    times: MeetingTimes,
    now: datetime,
    *,
    is_lost: bool,
) -> None:
    """Refuse a vote that the council could not yet take, or whose record must wait."""
    refusal = timing_rules.find_refusal(readiness, times, now, is_lost=is_lost) if readiness else None
    if session.announced_on and refusal in (None, *timing_rules.WAITS):
        require_ready_then(session, item, times)
    if readiness is None:
        is_early = queries.became_due_after(item.purpose, item.subject_id, times.ended_at)
        require(not is_early, rules.VOTED_TOO_EARLY)
    elif refusal:
        effective_at = max(now, times.announced_at if readiness.is_released else readiness.effective_at)
        raise Refused(refusal, notice=readiness.notice, ends=readiness.ends_at, effective=effective_at)


def needs_box_statement(agenda: Iterable[Readiness], started_at: datetime) -> bool:
    """Return whether a notice took effect after the meeting began, without anybody recording a look in the box."""
    return any(
        readiness.is_released and readiness.is_box_unchecked and readiness.effective_at > started_at
        for readiness in agenda
    )

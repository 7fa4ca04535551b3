"""Commands for a session's lifecycle: check-in, opening, postponing items, closing and adjourning."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council import notifications, refusals
from micro_projects.deliberation.council.committee import limits as committee_limits
from micro_projects.deliberation.council.live import queries as live_queries
from micro_projects.deliberation.council.live import refusals as live_refusals
from micro_projects.deliberation.council.live.state_updates import in_session, settle
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.motions import vote_refusals
from micro_projects.deliberation.council.motions.vote_removal import has_voted_now, lapse, take_back_vote
from micro_projects.deliberation.council.observers.queries import observers
from micro_projects.deliberation.council.paper_notices.rules import NOT_LIVE
from micro_projects.deliberation.council.sessions import queries, rules, state
from micro_projects.deliberation.council.sessions.models import (
    AgendaItem,
    Attendance,
    CouncilSession,
    QuorumCheck,
)
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.deliberation.council.sessions.stored_messages import facts_of
from micro_projects.disclosure.departures.actions import disclose_departure
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import AgendaDue, Sentence, build_message

ADJOURNED = N_(
    "居民议事会会议%(session)s因人数不足休会：应到%(base)d人，法定人数%(needed)d人，到会%(present)d人；"
    "已经议决的有效，其余留待下次会议。"
)
LEFT_LYING = N_("居民议事会会议%(session)s过了一天还没有结束，自行休会：已经议决的有效，其余留待下次会议。")
UNRECORDED = N_("居民议事会会议%(session)s在期限内没有经确认的会议记录，议题留待下次会议。")
_MOVED = N_("会议%(session)s原定%(announced)s召开，实际于%(at)s召开。")
TOPIC = N_("讨论：%(topic)s")
AS_TYPED = "%(text)s"


def url(session: CouncilSession) -> str:
    return f"/sessions/{session.code}"


def new_item(
    session: CouncilSession,
    number: int,
    now: datetime,
    purpose: str,
    title: Sentence,
    text: Sentence,
    due: AgendaDue | None = None,
    url: str = "",
) -> AgendaItem:
    """Build an unsaved agenda item, with a snapshot of its title, motion text and paper hash."""
    return AgendaItem(
        session_id=session.id,
        number=number,
        purpose=purpose,
        subject_kind=due.subject.kind if due else None,
        subject_id=due.subject.id if due else None,
        subject_code=due.code if due else "",
        url=url,
        title=title.msgid,
        title_facts=facts_of(title),
        text=text.msgid,
        text_facts=facts_of(text),
        text_zh=text.chinese(),
        paper_hash=due.text_hash if due else None,
        separate=False,  # left to its default, it would make SQLite insert the rows one at a time
        state=rules.ITEM.start,
        state_since=now,
    )


def add_free_item(session: CouncilSession, topic: str, now: datetime) -> AgendaItem:
    committee_limits.require_within(session, [(rules.FREE, None)])
    number = 1 + max((existing.number for existing in state.load_session_state(session).items), default=0)
    item = new_item(
        session,
        number,
        now,
        rules.FREE,
        title=build_message(TOPIC, topic=topic),
        text=build_message(AS_TYPED, text=topic),
    )
    db.session.add(item)
    db.session.flush()
    return item


@in_session
def begin(by: Actor, session: CouncilSession, now: datetime) -> None:
    """Start check-in for a session. Raises `Refused` more than two hours before its start time."""
    permit(by, "session.begin", session.place_id, session.path)
    require(session.announced_on is None, NOT_LIVE)
    require(rules.may_check_in(now, session.starts_at), refusals.TOO_EARLY, starts=session.starts_at)
    require(not rules.is_too_late_to_open(now, session.starts_at), refusals.TOO_LATE_TO_OPEN)
    committee_limits.require_runs(session, queries.day_of(session))
    audit_trail.apply_transition(session, rules.SESSION, "check_in", by=by, at=now)


@in_session
def check_in_all(
    by: Actor, session: CouncilSession, people: Sequence[int], channel: str, now: datetime
) -> None:
    """Check in the members `people` by `channel`. Anyone but the chair may only check themselves in, as online."""
    permit(by, "session.check_in", session.place_id, session.path)
    require(session.state in ("checking_in", "open"), refusals.NOT_OPEN)
    session_state = state.load_session_state(session)
    chairs = queries.chairs(by, session)
    for person_id in dict.fromkeys(people):
        require(chairs or (by.id == person_id and channel == "online"), refusals.ONLINE_ONLY)
        record_presence(by, session_state, person_id, channel, now)


@in_session
def check_in_others(by: Actor, session: CouncilSession, people: Sequence[int], now: datetime) -> None:
    """Check in `people` as present in person, skipping those already checked in. Only the chair may do this."""
    permit(by, "session.check_in", session.place_id, session.path)
    require(session.state in ("checking_in", "open"), refusals.NOT_OPEN)
    require(queries.chairs(by, session), refusals.ONLINE_ONLY)
    session_state = state.load_session_state(session)
    for person in dict.fromkeys(people):
        if person not in session_state.here:
            record_presence(by, session_state, person, "in_person", now)


def record_presence(
    by: Actor,
    hall: SessionState,
    person_id: int,
    channel: str,
    now: datetime,
    *,
    came_at: datetime | None = None,
) -> None:
    """Record a member's arrival by `channel`, at `came_at` if it is entered afterwards."""
    require(person_id in hall.names, refusals.NO_SUCH_MEMBER)
    require(person_id not in hall.here, refusals.ALREADY_HERE)
    db.session.add(
        Attendance(
            session_id=hall.session.id,
            person_id=person_id,
            channel=channel,
            came_at=came_at or now,
            left_at=None,
            entered_by=by.id,
        )
    )
    audit_trail.write_audit_entry(
        by, "session.check_in", hall.session.ref, now, person=person_id, channel=channel
    )


@in_session
def leave(by: Actor, session: CouncilSession, person_id: int, now: datetime) -> None:
    """Record that a member has left the meeting.

    Leaving removes a vote in progress, so the chair cannot do it for a member who has cast one.
    """
    permit(by, "session.leave", session.place_id, session.path)
    require(session.state in ("checking_in", "open"), refusals.NOT_OPEN)
    require(queries.chairs(by, session) or by.id == person_id, refusals.FOR_ANOTHER)
    session_state = state.load_session_state(session)
    require(person_id in session_state.here, refusals.NOT_HERE)
    require(by.id == person_id or not has_voted_now(session_state, person_id), vote_refusals.VOTED_NOW)
    take_back_vote(session_state, person_id, now)
    session_state.here[person_id].left_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "session.leave", session.ref, now, person=person_id)


def without_former_members(hall: SessionState, now: datetime) -> SessionState:
    """Check out attendees whose term has ended, removing any vote in progress; return the refreshed session state."""
    former = [row for row in hall.attendance if row.left_at is None and row.person_id not in hall.names]
    for attendance in former:
        take_back_vote(hall, attendance.person_id, now)
        attendance.left_at = now
    db.session.flush()
    return state.load_session_state(hall.session) if former else hall


@in_session
def open_session(
    by: Actor, session: CouncilSession, now: datetime, *, early_reason: str = "", observers_here: bool = False
) -> None:
    """Open a session with `by` as chair. It needs a quorum or, shortly before its start time, every member."""
    permit(by, "session.open", session.place_id, session.path)
    if now < session.starts_at:
        _start_early(by, session, early_reason, observers_here, now)
    require(not rules.is_too_late_to_open(now, session.starts_at), refusals.TOO_LATE_TO_OPEN)
    committee_limits.require_runs(session, queries.day_of(session))
    mark_opened(by, state.load_session_state(session), now, now)


def _start_early(
    by: Actor, session: CouncilSession, reason: str, observers_here: bool, now: datetime
) -> None:
    """Move the start to now, if that keeps no member or registered observer out."""
    announced_at = session.starts_at
    require(announced_at - now <= rules.OPEN_EARLY, refusals.NOT_ALL_HERE, starts=announced_at)
    session.starts_at = now
    count = state.load_session_state(session).count()
    require(count.present == count.base, refusals.NOT_ALL_HERE, starts=announced_at)
    require(reason.strip(), refusals.EARLY_UNEXPLAINED, starts=announced_at)
    require(observers_here or not observers(session), refusals.OBSERVERS_AWAITED, starts=announced_at)
    disclose_real_start(by, session, announced_at, reason, (), now)


def disclose_real_start(
    by: Actor,
    session: CouncilSession,
    announced_at: datetime,
    reason: str,
    told: Iterable[str],
    now: datetime,
) -> None:
    """Publish that a session began at another time than announced. `told` names the absent members."""
    announced = announced_at.isoformat()
    started = session.starts_at.isoformat()
    summary = build_message(
        _MOVED, session=session.code, announced={"moment": announced}, at={"moment": started}
    )
    facts = {
        "absent_told": [mark_person_name(name) for name in told],
        "announced_at": announced,
        "started_at": started,
    }
    disclose_departure(by, session, "meeting_time", summary, now, reason=reason, facts=facts)


def mark_opened(by: Actor, hall: SessionState, opened_at: datetime, now: datetime) -> None:
    """Record that `by` opened the session at `opened_at` with a quorum. The caller must check the permission."""
    session = hall.session
    count = hall.count()
    require(count.met, refusals.NO_QUORUM, **count._asdict())
    note_count(session, "opening", count, opened_at)
    session.chair_id = by.id
    session.opened_at = opened_at
    audit_trail.apply_transition(
        session, rules.SESSION, "open", by=by, at=now, present=count.present, base=count.base
    )


def note_count(
    session: CouncilSession, occasion: str, count: rules.Count, now: datetime, motion_id: int | None = None
) -> None:
    """Record a head count against the quorum.

    `occasion` is `opening`, `call` or `declaration` (of a vote), or `closing`.
    """
    db.session.add(
        QuorumCheck(session_id=session.id, occasion=occasion, motion_id=motion_id, at=now, **count._asdict())
    )
    db.session.flush()


@in_session
def put_off(by: Actor, session: CouncilSession, item: AgendaItem, now: datetime) -> None:
    """Postpone an item to the next session; its motions lapse. Raises `Refused` during a named vote on it."""
    permit(by, "item.put_off", session.place_id, session.path)
    require(session.state == "open", refusals.NOT_OPEN)
    session_state = state.load_session_state(session)
    open_vote_running = (
        session_state.voting is not None
        and session_state.voting.item_id == item.id
        and session_state.voting.form != "secret"
    )
    require(not open_vote_running, refusals.VOTE_RUNNING)  # nobody may stop a vote they see going badly
    postpone_item(by, session_state, item, now)


def postpone_item(by: Actor, hall: SessionState, item: AgendaItem, now: datetime) -> None:
    """Postpone an undecided item and let its motions lapse. The caller must check the permission."""
    _postpone_items(by, hall, [item], now)


@in_session
def close(by: Actor, session: CouncilSession, now: datetime) -> bool:
    """Close the meeting.

    Postpone remaining items and draft the minutes; return False if adjourned for lack of a quorum.
    """
    permit(by, "session.close", session.place_id, session.path)
    require(session.state == "open", refusals.NOT_OPEN)
    session_state = state.load_session_state(session)
    require(session_state.voting is None, refusals.VOTE_RUNNING)
    if not session_state.count().met:
        end_without_quorum(by, session, session_state, now)
        return False
    mark_closed(by, session_state, now, now)
    minutes_actions.draft(by, session, now)
    return True


def mark_closed(by: Actor, hall: SessionState, ended_at: datetime, now: datetime) -> None:
    """End a quorate session, postponing its remaining items. The caller checks the permission."""
    session = hall.session
    count = hall.count()
    note_count(session, "closing", count, ended_at)
    session.ended_at = ended_at
    _postpone_remaining_items(by, hall, now)
    audit_trail.apply_transition(
        session, rules.SESSION, "close", by=by, at=now, present=count.present, base=count.base
    )


@in_session
def adjourn(by: Actor, session: CouncilSession, now: datetime) -> None:
    """Adjourn a session for lack of quorum. Raises `Refused` if it has a quorum or its start time has not come."""
    permit(by, "session.adjourn", session.place_id, session.path)
    require(now >= session.starts_at, refusals.NOT_YET_DUE, starts=session.starts_at)
    session_state = state.load_session_state(session)
    require(not session_state.count().met, refusals.HAS_QUORUM)
    end_without_quorum(by, session, session_state, now)


@in_session
def adjourn_forgotten(by: Actor, session: CouncilSession, now: datetime) -> None:
    """End a session that was left open, or never opened or recorded; run by the scheduler."""
    permit(by, "session.adjourn_forgotten", session.place_id, session.path)
    session_state = state.load_session_state(session)
    if session.opened_at is not None:
        end_without_quorum(by, session, session_state, now)
        return
    # It may have been held on paper, so nothing is claimed about its attendance.
    _postpone_remaining_items(by, session_state, now)
    session.ended_at = now
    audit_trail.apply_transition(session, rules.SESSION, "adjourn", by=by, at=now)
    message = build_message(UNRECORDED, session=session.code)
    disclose_about(session, "session.unrecorded", message, now, {"session": session.code})


@in_session
def adjourn_unrecalled(by: Actor, session: CouncilSession, now: datetime) -> None:
    """Adjourn an open session that did not regain its quorum within the recall period; run by the scheduler."""
    permit(by, "session.adjourn_unrecalled", session.place_id, session.path)
    session_state = state.load_session_state(session)
    lost = session.quorum_lost_at
    waited = lost is not None and now - lost >= timedelta(minutes=session.recall_minutes)
    require(session.state == "open" and waited and not session_state.count().met, live_refusals.WITHIN_RECALL)
    end_without_quorum(by, session, session_state, now)


def end_without_quorum(by: Actor, session: CouncilSession, hall: SessionState, now: datetime) -> None:
    """Adjourn a session and publish that. Earlier decisions remain valid and the remaining items are postponed.

    Drafts minutes if it had opened, and notifies officers after two consecutive sessions without quorum.
    """
    opened = session.opened_at is not None
    count = hall.count()
    if opened:
        note_count(session, "closing", count, now)
    _postpone_remaining_items(by, hall, now)
    session.ended_at = now
    session.without_quorum = not (count.met or hall.decisive())
    audit_trail.apply_transition(
        session, rules.SESSION, "adjourn", by=by, at=now, present=count.present, base=count.base
    )
    disclose_about(
        session,
        "session.adjourned",
        build_message(LEFT_LYING, session=session.code)
        if count.met
        else build_message(ADJOURNED, session=session.code, **count._asdict()),
        now,
        {**count._asdict(), "decided": len(hall.decisive())},
    )
    if opened:
        minutes_actions.draft(by, session, now)
    if rules.may_call_third(queries.without_quorum(session.place_id, session.form)):
        _notify_officers(session, now)


def _notify_officers(session: CouncilSession, now: datetime) -> None:
    """Notify the sub-district's officers that they may convene a third session after two without quorum."""
    place = db.session.get_one(Place, session.place_id)
    officers = people_queries.holders(session.path, now, ["officer"])
    message = build_message(notifications.THIRD, place=place.name)
    form_url = f"/c/{place.code}/sessions/new" + ("?committee=1" if session.committee_id else "")
    inbox.send_notification((officer.person_id for officer in officers), message, form_url, now, at_once=True)


def _postpone_remaining_items(by: Actor, session_state: SessionState, now: datetime) -> None:
    _postpone_items(
        by, session_state, [item for item in session_state.items if item.state in ("waiting", "open")], now
    )


def _postpone_items(
    by: Actor, session_state: SessionState, items: Sequence[AgendaItem], now: datetime
) -> None:
    lapse(by, [motion for item in items for motion in session_state.pending(item)], now)
    audit_trail.transition_each(items, rules.ITEM, "put_off", by=by, at=now)


def members_changed(holding: RoleHolding, now: datetime) -> None:
    """When a term starts or ends, check ex-members out of running sessions and recheck the quorum."""
    if holding.role == "council_member":
        for session in live_queries.running_in(holding.place_id):
            without_former_members(state.load_session_state(session), now)
            settle(CLOCK_ACTOR, session, now)

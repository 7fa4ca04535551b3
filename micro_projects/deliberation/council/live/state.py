"""Serialise a session's public state as JSON-ready data for the projector, mobile page and polling endpoint.

It contains names but never person ids, and only the turnout of a running secret vote. Times are ISO 8601 in UTC.
"""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any

from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.models import AgendaItem, Motion
from micro_projects.deliberation.council.sessions.quotations import correct_quotations
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.deliberation.council.speeches.models import Speech
from micro_projects.deliberation.council.speeches.queries import Floor

RUNNING = ("convened", "checking_in", "open")


def state(hall: SessionState, floor: Floor) -> dict[str, Any]:
    """Return the public state as JSON data; items, speakers and attendance are empty after the end."""
    session = hall.session
    running = session.state in RUNNING
    joined = [item.number for item in hall.joined_items]
    return {
        "code": session.code,
        "state": session.state if running or session.state == "cancelled" else "over",
        "form": session.form,
        "starts_at": _format_instant(session.starts_at),
        "without_quorum": session.without_quorum,
        "count": _serialize_count(hall.count()),
        "quorum_lost_at": _format_instant(session.quorum_lost_at) if running else None,
        "recall_until": _format_instant(recall_until(hall)) if running else None,
        "current": hall.current.number if running and hall.current else None,
        "last": _find_last_decided_number(hall) if running else None,
        "items": [_serialize_item(hall, item) for item in hall.items] if running else [],
        "speaking": _serialize_floor(hall, floor)
        if running
        else {"now": None, "paused": None, "waiting": []},
        "presence": _serialize_presence(hall) if running else {},
        **({"joined": joined} if joined else {}),
    }


def recall_until(hall: SessionState) -> datetime | None:
    """Return when the scheduler will adjourn a session that has lost its quorum, or None if it has not lost it."""
    session = hall.session
    if session.quorum_lost_at is None:
        return None
    return session.quorum_lost_at + timedelta(minutes=session.recall_minutes)


def _find_last_decided_number(session_state: SessionState) -> int | None:
    """Return the number of the agenda item decided last. That item's result is displayed until the next item opens."""
    decided = [item for item in session_state.items if item.state == "decided"]
    return max(decided, key=lambda item: (item.state_since, item.number)).number if decided else None


def _format_instant(instant: datetime | None) -> str | None:
    return instant.isoformat() if instant is not None else None


def _serialize_count(count: rules.Count) -> dict[str, Any]:
    return {"present": count.present, "base": count.base, "needed": count.needed, "met": count.met}


def _serialize_item(session_state: SessionState, item: AgendaItem) -> dict[str, Any]:
    recused = [
        {"name": recusal.name, "source": recusal.source, "reason": recusal.reason}
        for recusal in session_state.recusals.get(item.id, [])
    ]
    return {
        "number": item.number,
        "state": item.state,
        "title": item.title,
        "title_facts": correct_quotations(item.title_facts, item),
        "url": item.url,
        "recused": recused,
        "count": _serialize_count(session_state.count(item)),
        "motions": [_serialize_motion(session_state, motion) for motion in session_state.motions_on(item)],
    }


def _serialize_motion(session_state: SessionState, motion: Motion) -> dict[str, Any]:
    names = session_state.names
    data: dict[str, Any] = {
        "number": motion.number,
        "kind": motion.kind,
        "state": motion.state,
        "form": motion.form,
        "text": motion.text,
        "text_facts": motion.text_facts,
        "by_program": motion.moved_by is None,
        "mover": names.get(motion.moved_by or 0, ""),
        "seconder": names.get(motion.seconded_by or 0, ""),
        "target": names.get(motion.target_id or 0, ""),
        "part": motion.part,
        "declared": motion.declared_at is not None,
    }
    if motion.declared_at is not None:
        result = ("ayes", "noes", "abstentions", "entitled", "needed")
        data |= {name: getattr(motion, name) for name in result}
    elif motion.state == "voting":
        voted = session_state.voted(motion)
        data |= {"voted": len(voted), "may_vote": len(session_state.voters(motion))}
        if motion.form != "secret":
            data["voters"] = [member.name for member in session_state.members if member.person_id in voted]
        if motion.form == "roll_call":
            called = session_state.turn(motion)
            data["called"] = called.name if called is not None else ""
    return data


def _serialize_floor(session_state: SessionState, floor: Floor) -> dict[str, Any]:
    current = floor.now
    return {
        "now": _serialize_speech(session_state, current) if current is not None else None,
        "paused": _serialize_speech(session_state, floor.paused) if floor.paused is not None else None,
        "waiting": [_serialize_speech(session_state, speech) for speech in floor.waiting],
    }


def _serialize_speech(session_state: SessionState, speech: Speech) -> dict[str, Any]:
    until = None
    if speech.given_at is not None:
        until = speech.given_at + timedelta(
            seconds=session_state.session.speech_seconds + speech.paused_seconds
        )
    return {
        "number": speech.number,
        "name": session_state.names.get(speech.person_id, ""),
        "member": list(session_state.names).index(speech.person_id)
        if speech.person_id in session_state.names
        else None,
        "kind": speech.kind,
        "since": _format_instant(speech.given_at),
        "until": _format_instant(until),
        "limit": session_state.session.speech_seconds,
        "out_of_order": speech.out_of_order_reason,
    }


def _serialize_presence(session_state: SessionState) -> dict[str, list[str]]:
    """Return the names of present members by attendance channel, and of the others under "absent"."""
    present = session_state.here
    by_channel = {
        channel: [
            member.name
            for member in session_state.members
            if member.person_id in present and present[member.person_id].channel == channel
        ]
        for channel in rules.CHANNELS
    }
    return {
        **by_channel,
        "absent": [member.name for member in session_state.members if member.person_id not in present],
    }

"""Serialise a session's public state as JSON-ready data for the projector, mobile page and polling endpoint.

It contains names but never person ids, and only the turnout of a running secret vote. Times are ISO 8601 in UTC.
"""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any

from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.hall import SessionState
from micro_projects.deliberation.council.sessions.models import AgendaItem, Motion
from micro_projects.deliberation.council.speaking.models import Speech
from micro_projects.deliberation.council.speaking.queries import Floor

RUNNING = ("convened", "checking_in", "open")


def state(hall: SessionState, floor: Floor) -> dict[str, Any]:
    """Return a session's public state as a JSON-ready dict.

    Items, speakers and attendance are empty once it has ended.
    """
    session = hall.session
    running = session.state in RUNNING
    joined = [item.number for item in hall.joined_items]
    return {
        "code": session.code,
        "state": session.state if running or session.state == "cancelled" else "over",
        "form": session.form,
        "starts_at": _at(session.starts_at),
        "without_quorum": session.without_quorum,
        "count": _count(hall.count()),
        "quorum_lost_at": _at(session.quorum_lost_at) if running else None,
        "recall_until": _at(recall_until(hall)) if running else None,
        "current": hall.current.number if running and hall.current else None,
        "last": _last(hall) if running else None,
        "items": [_item(hall, item) for item in hall.items] if running else [],
        "speaking": _speaking(hall, floor) if running else {"now": None, "paused": None, "waiting": []},
        "presence": _presence(hall) if running else {},
        **({"joined": joined} if joined else {}),
    }


def recall_until(hall: SessionState) -> datetime | None:
    """Return when the scheduler will adjourn a session that has lost its quorum, or None if it has not lost it."""
    session = hall.session
    if session.quorum_lost_at is None:
        return None
    return session.quorum_lost_at + timedelta(minutes=session.recall_minutes)


def _last(hall: SessionState) -> int | None:
    """Return the number of the council session's most recently decided agenda item, or None.

    Its result is displayed until the next item opens.
    """
    decided = [i for i in hall.items if i.state == "decided"]
    return max(decided, key=lambda i: (i.state_since, i.number)).number if decided else None


def _at(instant: datetime | None) -> str | None:
    """Format a time as ISO 8601; None stays None."""
    return instant.isoformat() if instant is not None else None


def _count(count: rules.Count) -> dict[str, Any]:
    """Serialise a quorum count."""
    return {"present": count.present, "base": count.base, "needed": count.needed, "met": count.met}


def _item(hall: SessionState, item: AgendaItem) -> dict[str, Any]:
    """Serialise an agenda item with its recusals, quorum count and motions."""
    aside = [{"name": r.name, "source": r.source, "reason": r.reason} for r in hall.recusals.get(item.id, [])]
    return {
        "number": item.number,
        "state": item.state,
        "title": item.title,
        "title_facts": item.title_facts,
        "url": item.url,
        "recused": aside,
        "count": _count(hall.count(item)),
        "motions": [_motion(hall, motion) for motion in hall.motions_on(item)],
    }


def _motion(hall: SessionState, motion: Motion) -> dict[str, Any]:
    """Serialise a motion with its result or voting progress. Voters in a secret vote are not named."""
    names = hall.names
    seen: dict[str, Any] = {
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
        seen |= {name: getattr(motion, name) for name in result}
    elif motion.state == "voting":
        voted = hall.voted(motion)
        seen |= {"voted": len(voted), "may_vote": len(hall.voters(motion))}
        if motion.form != "secret":
            seen["voters"] = [m.name for m in hall.members if m.person_id in voted]
        if motion.form == "roll_call":
            called = hall.turn(motion)
            seen["called"] = called.name if called is not None else ""
    return seen


def _speaking(hall: SessionState, floor: Floor) -> dict[str, Any]:
    """Serialise the current speech, the paused speech and the speaking queue."""
    now = floor.now
    return {
        "now": _speech(hall, now) if now is not None else None,
        "paused": _speech(hall, floor.paused) if floor.paused is not None else None,
        "waiting": [_speech(hall, s) for s in floor.waiting],
    }


def _speech(hall: SessionState, speech: Speech) -> dict[str, Any]:
    """Serialise a speech with its speaker and time limit."""
    until = None
    if speech.given_at is not None:
        until = speech.given_at + timedelta(seconds=hall.session.speech_seconds + speech.paused_seconds)
    return {
        "number": speech.number,
        "name": hall.names.get(speech.person_id, ""),
        "member": list(hall.names).index(speech.person_id) if speech.person_id in hall.names else None,
        "kind": speech.kind,
        "since": _at(speech.given_at),
        "until": _at(until),
        "limit": hall.session.speech_seconds,
        "out_of_order": speech.out_of_order_reason,
    }


def _presence(hall: SessionState) -> dict[str, list[str]]:
    """Return the names of present members by attendance channel, and of the others under "absent"."""
    here = hall.here
    by_channel = {
        channel: [
            m.name for m in hall.members if m.person_id in here and here[m.person_id].channel == channel
        ]
        for channel in rules.CHANNELS
    }
    return {**by_channel, "absent": [m.name for m in hall.members if m.person_id not in here]}

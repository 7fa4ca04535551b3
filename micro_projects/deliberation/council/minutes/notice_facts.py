"""What notices say of the council's meetings and votes, when they are posted and when rebuilt."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from micro_projects.deliberation.council.sessions import queries, state
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.outcomes import is_decision
from micro_projects.deliberation.council.sessions.quotations import read_motion_text
from micro_projects.deliberation.discussion.council_actions import build_vote_facts
from micro_projects.disclosure.log.models import Notice
from micro_projects.extensions import db


@dataclass(frozen=True, slots=True)
class FinalizedMotion:
    """A session's decision on one subject, as passed to `minutes_finalized` listeners."""

    purpose: str
    subject_id: int | None
    choice: str
    """``carry``, ``lose``, ``defer``, ``refer``, ``to_residents``, ``to_office``."""
    yes: int
    no: int
    abstain: int
    text: str


def describe_decision(item: AgendaItem, motion: Motion, choice: str) -> FinalizedMotion:
    """Return a decision with its counts and text as corrected."""
    return FinalizedMotion(item.purpose, item.subject_id, choice, *motion.counts, text=read_motion_text(item))


def build_meeting_facts(session_id: int) -> dict[str, object]:
    """Return a meeting's day and attendance as corrected, or nothing if no such meeting is recorded."""
    session = db.session.get(CouncilSession, session_id)
    if session is None:
        return {}
    hall = state.load_session_state(session)
    return {"held_on": queries.day_of(hall.session).isoformat(), "present": len(hall.load_attendees())}


def rebuild_votes(notice: Notice, facts: dict[str, Any], arguments: dict[str, Any]) -> None:
    """Build the meeting and the votes in a notice of deliberation again."""
    if "session" not in facts:
        return
    hall = state.load_session_state(queries.session(facts["session"]))
    facts |= build_meeting_facts(hall.session.id)
    rows = {row["proposal"]: row for row in facts["proposals"] if "vote" in row}
    for item in hall.items:
        for motion in filter(is_decision, hall.motions_on(item)):
            if item.purpose == "proposal.advance" and item.subject_code in rows:
                rows[item.subject_code] |= build_vote_facts(describe_decision(item, motion, "carry"))

"""Ending and resuming speeches, whether the chair does it or it follows from another action."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.deliberation.council.speeches import queries, rules
from micro_projects.deliberation.council.speeches.models import Speech
from micro_projects.deliberation.council.speeches.queries import Floor
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor


def lapse(by: Actor, hall: SessionState, floor: Floor, now: datetime) -> bool:
    """End speeches and withdraw requests that are no longer valid; return whether anything changed.

    That applies when the member has left or is recused, or the item is over. A vote in progress also ends the
    current speech but leaves the queue intact.
    """
    item = hall.current
    entitled_ids = {member.person_id for member in hall.entitled(item)} if item is not None else set()

    def may_continue(speech: Speech) -> bool:
        """Return whether the speech belongs to the current item and its speaker may still speak."""
        return item is not None and speech.item_id == item.id and speech.person_id in entitled_ids

    changed = False
    for speaking in floor.given:
        if not may_continue(speaking) or (hall.voting is not None and speaking.kind == "speech"):
            end_speech(by, hall.session, speaking, now)
            changed = True
    for speech in floor.waiting:
        if not may_continue(speech):
            speech.withdrawn_at = now
            db.session.flush()
            audit_trail.write_audit_entry(by, "speech.lapse", hall.session.ref, now, speech=speech.number)
            changed = True
    return changed


def end_speech(by: Actor, session: CouncilSession, speech: Speech, now: datetime) -> None:
    """End a speech and record its duration. After a point of order, the interrupted speech resumes."""
    assert speech.given_at is not None
    resume_speech(speech, now)
    speech.ended_at = now
    speech.seconds = rules.seconds(speech.given_at, now, speech.paused_seconds)
    db.session.flush()
    if speech.kind == "point_of_order":
        interrupted = queries.Floor(queries.speeches(session.id), {}).paused
        if interrupted is not None:
            resume_speech(interrupted, now)
            db.session.flush()
    audit_trail.write_audit_entry(
        by,
        "speech.end",
        session.ref,
        now,
        speech=speech.number,
        person=speech.person_id,
        seconds=speech.seconds,
    )


def resume_speech(speech: Speech, now: datetime) -> None:
    """The interruption goes into `paused_seconds`, so that it does not count as speaking time."""
    if speech.paused_at is not None:
        speech.paused_seconds += rules.seconds(speech.paused_at, now)
        speech.paused_at = None

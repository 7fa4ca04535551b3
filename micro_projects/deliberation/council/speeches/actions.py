"""Commands to request the floor, give it, end a speech and rule on points of order."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.live import refusals as live_refusals
from micro_projects.deliberation.council.live.state_updates import in_session
from micro_projects.deliberation.council.sessions import state
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.queries import chairs
from micro_projects.deliberation.council.speeches import queries, rules
from micro_projects.deliberation.council.speeches.floor import end_speech
from micro_projects.deliberation.council.speeches.models import Speech
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit


@in_session
def ask(by: Actor, session: CouncilSession, person_id: int, kind: str, now: datetime) -> Speech:
    """Create and return a member's request to speak on the open item; `kind` is a speech or a point of order.

    The chair may record it for them. Raises `Refused` if they are absent, recused or already waiting.
    """
    permit(by, "speech.ask", session.place_id, session.path)
    require(session.state == "open", refusals.NOT_OPEN)
    require(kind in rules.KINDS, refusals.WRONG_CHOICE)
    session_state = state.load_session_state(session)
    require(by.id == person_id or chairs(by, session), live_refusals.NOT_YOUR_SPEECH)
    require(person_id in session_state.here, refusals.NOT_HERE)
    item = session_state.current
    require(item is not None, live_refusals.NO_ITEM_TO_SPEAK_ON)
    assert item is not None
    require(person_id not in session_state.recused(item), live_refusals.RECUSED_SILENT)
    require(session_state.voting is None or kind == "point_of_order", live_refusals.NO_SPEECH_WHILE_VOTING)
    speeches = queries.speeches(session.id)
    open_requests = {
        (other.person_id, other.kind)
        for other in speeches
        if other.ended_at is None and other.withdrawn_at is None
    }
    require((person_id, kind) not in open_requests, live_refusals.ALREADY_ASKED)
    speech = Speech(
        session_id=session.id,
        item_id=item.id,
        number=1 + max((other.number for other in speeches), default=0),
        person_id=person_id,
        kind=kind,
        asked_at=now,
        entered_by=by.id,
        given_at=None,
        ended_at=None,
        withdrawn_at=None,
        seconds=None,
        out_of_order_reason="",
        paused_at=None,
        paused_seconds=0,
        ruling="",
        ruling_reason="",
    )
    db.session.add(speech)
    db.session.flush()
    audit_trail.write_audit_entry(
        by,
        "speech.ask",
        session.ref,
        now,
        speech=speech.number,
        person=person_id,
        kind=kind,
        item=item.number,
    )
    return speech


@in_session
def give(by: Actor, session: CouncilSession, speech: Speech, reason: str, now: datetime) -> None:
    """Give the floor to a waiting request.

    Going out of order needs a public `reason`. A point of order pauses the speech it interrupts.
    """
    permit(by, "speech.give", session.place_id, session.path)
    require(session.state == "open", refusals.NOT_OPEN)
    require(speech.given_at is None and speech.withdrawn_at is None, live_refusals.SPEECH_OVER)
    floor = queries.floor(session)
    interrupts = speech.kind == "point_of_order" and floor.now is not None and floor.now.kind == "speech"
    require(floor.now is None or interrupts, live_refusals.SOMEBODY_SPEAKS)
    session_state = state.load_session_state(session)
    require(
        session_state.voting is None or speech.kind == "point_of_order", live_refusals.NO_SPEECH_WHILE_VOTING
    )
    first = floor.waiting[0]
    in_turn = first.number == speech.number
    require(in_turn or reason, live_refusals.OUT_OF_ORDER, name=session_state.names.get(first.person_id, ""))
    if floor.now is not None:
        floor.now.paused_at = now
        db.session.flush()
    speech.given_at = now
    speech.out_of_order_reason = "" if in_turn else reason
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "speech.give", session.ref, now, speech=speech.number, person=speech.person_id, in_turn=in_turn
    )


@in_session
def end(by: Actor, session: CouncilSession, speech: Speech, now: datetime) -> None:
    """End a speech, as the speaker or the chair.

    Only the member who raised a point of order can end it this way; the chair uses `rule_on`.
    """
    permit(by, "speech.end", session.place_id, session.path)
    require(by.id == speech.person_id or chairs(by, session), live_refusals.NOT_YOUR_SPEECH)
    require(speech.given_at is not None and speech.ended_at is None, live_refusals.SPEECH_OVER)
    require(speech.kind == "speech" or by.id == speech.person_id, live_refusals.POINT_NEEDS_RULING)
    end_speech(by, session, speech, now)


@in_session
def write_down(by: Actor, session: CouncilSession, speech: Speech, said: str, now: datetime) -> None:
    """Store the chair's summary of a speech for the minutes. Allowed while the session is open."""
    permit(by, "speech.write_down", session.place_id, session.path)
    require(session.state == "open", refusals.NOT_OPEN)
    require(speech.kind == "speech" and speech.given_at is not None, live_refusals.NO_SPEECH)
    if said != speech.said:
        speech.said = said
        db.session.flush()
        audit_trail.write_audit_entry(by, "speech.write_down", session.ref, now, speech=speech.number)


@in_session
def rule_on(
    by: Actor, session: CouncilSession, speech: Speech, ruling: str, reason: str, now: datetime
) -> None:
    """Record the chair's public ruling on a point of order, and resume any interrupted speech."""
    permit(by, "speech.rule", session.place_id, session.path)
    require(speech.kind == "point_of_order", live_refusals.NO_SPEECH)
    require(speech.given_at is not None and speech.ended_at is None, live_refusals.SPEECH_OVER)
    require(ruling in rules.RULINGS, live_refusals.RULING_MISSING)
    require(reason, live_refusals.RULING_NEEDS_REASON)
    speech.ruling = ruling
    speech.ruling_reason = reason
    audit_trail.write_audit_entry(by, "speech.rule", session.ref, now, speech=speech.number, ruling=ruling)
    end_speech(by, session, speech, now)


@in_session
def withdraw(by: Actor, session: CouncilSession, speech: Speech, now: datetime) -> None:
    permit(by, "speech.withdraw", session.place_id, session.path)
    require(by.id == speech.person_id or chairs(by, session), live_refusals.NOT_YOUR_SPEECH)
    require(speech.given_at is None and speech.withdrawn_at is None, live_refusals.SPEECH_OVER)
    speech.withdrawn_at = now
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "speech.withdraw", session.ref, now, speech=speech.number, person=speech.person_id
    )

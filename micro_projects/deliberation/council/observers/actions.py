"""Commands to sign up as an observer of a session and to cancel."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import directory
from micro_projects.deliberation.council import notifications, refusals
from micro_projects.deliberation.council.observers import queries
from micro_projects.deliberation.council.observers.models import SessionObserver
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.sessions.actions import url
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import NOT_ON_ROLL, permit
from micro_projects.web.i18n.messages import build_message

OPEN = ("convened", "checking_in")
"""Session states in which observers can sign up or cancel."""


def sign_up(by: Actor, session: CouncilSession, now: datetime, *, entry_code: str = "") -> int | None:
    """Sign a resident up as an observer; return the seat number, or None if they are on the waiting list.

    A community worker passes the resident's name or roll code as `entry_code` to act on their behalf.
    """
    permit(by, "observer.sign_up", session.place_id, session.path)
    require(session.state in OPEN, refusals.OBSERVERS_CLOSED)
    require(session.observers, refusals.NO_OBSERVER_SEATS)
    person = _get_observer_id(by, session, entry_code)
    members = {member.person_id for member in member_queries.members_of(session)}
    require(person not in members, refusals.MEMBER_IS_NO_OBSERVER)
    observers = queries.observers(session)
    require(all(observer.row.person_id != person for observer in observers), refusals.ALREADY_OBSERVER)
    row = SessionObserver(
        session_id=session.id, person_id=person, at=now, entered_by=by.id, cancelled_at=None
    )
    db.session.add(row)
    db.session.flush()
    behalf = person if person != by.id else None
    audit_trail.write_audit_entry(by, "observer.sign_up", session.ref, now, on_behalf_of=behalf)
    rank = len(observers) + 1
    return rank if rank <= session.observers else None


def cancel(by: Actor, session: CouncilSession, now: datetime, *, entry_code: str = "") -> None:
    """Cancel an observer's sign-up. A freed seat goes to the first person on the waiting list, who is notified."""
    permit(by, "observer.cancel", session.place_id, session.path)
    require(session.state in OPEN, refusals.OBSERVERS_CLOSED)
    person = _get_observer_id(by, session, entry_code)
    observers = queries.observers(session)
    sign_up_entry = require_found(
        next((observer for observer in observers if observer.row.person_id == person), None),
        refusals.NOT_OBSERVER,
    )
    sign_up_entry.row.cancelled_at = now
    db.session.flush()
    behalf = person if person != by.id else None
    audit_trail.write_audit_entry(by, "observer.cancel", session.ref, now, on_behalf_of=behalf)
    next_waiting = next((observer for observer in observers if observer.seat is None), None)
    if sign_up_entry.seat is not None and next_waiting is not None:
        message = build_message(notifications.OBSERVER_SEAT, session=session.code)
        inbox.send_notification([next_waiting.row.person_id], message, url(session), now, at_once=True)


def _get_observer_id(by: Actor, session: CouncilSession, entry_code: str) -> int:
    """Return `by`, who must be on the roll, or the resident whom a worker names by `entry_code`."""
    if entry_code:
        require(by.holds(frozenset({"worker"}), session.path), refusals.COUNTER_ONLY)
        return directory.get_typed_entry(by, session.place_id, entry_code).person_id
    require(by.roll_entry(session.place_id) is not None, NOT_ON_ROLL)
    return by.id

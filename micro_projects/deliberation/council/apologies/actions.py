"""Commands to record and withdraw apologies for absence."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import delete

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.apologies.models import Apology
from micro_projects.deliberation.council.live.state_updates import in_session
from micro_projects.deliberation.council.sessions import state
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.queries import chairs
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit

BEFORE = ("convened", "checking_in")


@in_session
def excuse(by: Actor, session: CouncilSession, people: Sequence[int], now: datetime) -> None:
    """Record that members cannot attend.

    Before a session opens, members may excuse themselves, and the chair may excuse any member.
    """
    permit(by, "session.excuse", session.place_id, session.path)
    _require_may_excuse(by, session, people)
    session_state = state.load_session_state(session)
    for person in dict.fromkeys(people):
        require(person in session_state.names, refusals.NO_SUCH_MEMBER)
        require(person not in session_state.here, refusals.ALREADY_HERE)
        if person not in session_state.excused:
            db.session.add(Apology(session_id=session.id, person_id=person, at=now, entered_by=by.id))
            audit_trail.write_audit_entry(by, "session.excuse", session.ref, now, person=person)


@in_session
def come_after_all(by: Actor, session: CouncilSession, people: Sequence[int], now: datetime) -> None:
    """Withdraw the apologies for absence of the members `people`."""
    permit(by, "session.excuse", session.place_id, session.path)
    _require_may_excuse(by, session, people)
    for person in state.load_session_state(session).excused & set(people):
        db.session.execute(
            delete(Apology).where(Apology.session_id == session.id, Apology.person_id == person)
        )
        audit_trail.write_audit_entry(by, "session.come_after_all", session.ref, now, person=person)


def _require_may_excuse(by: Actor, session: CouncilSession, people: Sequence[int]) -> None:
    """Raise `Refused` if it is too late for apologies, or if `by` acts for others without being the chair."""
    require(session.state in BEFORE, refusals.APOLOGY_LATE)
    require(chairs(by, session) or set(people) == {by.id}, refusals.FOR_ANOTHER)


def drop(session: CouncilSession) -> None:
    """Delete all apologies for a session, because it was rescheduled."""
    db.session.execute(delete(Apology).where(Apology.session_id == session.id))

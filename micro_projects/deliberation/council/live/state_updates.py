"""Maintain a session's stored live state, in the same transaction as each command that changes the session."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import datetime
from functools import wraps
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.deliberation.council.live import change_signal, queries
from micro_projects.deliberation.council.live.models import SessionLive
from micro_projects.deliberation.council.sessions import state as session_state
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
lazy from micro_projects.deliberation.council.live import state as live_state
lazy from micro_projects.deliberation.council.speeches import queries as speech_queries
lazy from micro_projects.deliberation.council.speeches.floor import lapse
lazy from micro_projects.deliberation.council.speeches.queries import Floor

_is_batching: ContextVar[bool] = ContextVar("several acts of one press", default=False)


def in_session[**P, T](action: Callable[P, T]) -> Callable[P, T]:
    """Run `settle` after a command, which must have parameters named `by`, `session` and `now`."""
    signature = inspect.signature(action)

    @wraps(action)
    def run_and_settle(*args: P.args, **kwargs: P.kwargs) -> T:
        """Run the command, then update the quorum, speeches and live view.

        A batch of commands defers the settling to its end.
        """
        result = action(*args, **kwargs)
        if not _is_batching.get():
            bound = signature.bind(*args, **kwargs).arguments
            settle(bound["by"], bound["session"], bound["now"])
        return result

    return run_and_settle


@contextmanager
def batch_commands(by: Actor, session: CouncilSession, now: datetime) -> Iterator[None]:
    """Update the quorum, speeches and live view only once, after all the commands in the block."""
    token = _is_batching.set(True)
    try:
        yield
    finally:
        _is_batching.reset(token)
    settle(by, session, now)


def settle(by: Actor, session: CouncilSession, now: datetime) -> None:
    """After any change, record the quorum, end speeches no longer allowed and rewrite the live state."""
    db.session.flush()
    current = session_state.load_session_state(session)
    _record_quorum_change(by, current, now)
    floor = speech_queries.floor(session)
    if lapse(by, current, floor, now):
        floor = speech_queries.floor(session)
    _store_live_state(current, floor, now)


def publish(session: CouncilSession, now: datetime) -> None:
    """Rebuild and store a session's live state, incrementing its version."""
    db.session.flush()
    _store_live_state(session_state.load_session_state(session), speech_queries.floor(session), now)


def publish_called(session: CouncilSession, items: list[AgendaItem], now: datetime) -> None:
    """Store the initial live state of a session that was just convened with the agenda `items`."""
    _store_live_state(session_state.build_initial_state(session, items), Floor([], {}), now)


def write_missing(now: datetime) -> None:
    """Create the live state of sessions that have none because they predate that table."""
    for session in queries.list_without_live_state():
        publish(session, now)


def state(session: CouncilSession) -> dict[str, Any]:
    """Compute a session's public state from its rows. After any command it must equal the stored live state."""
    return live_state.state(session_state.load_session_state(session), speech_queries.floor(session))


def _record_quorum_change(by: Actor, current: SessionState, now: datetime) -> None:
    """Record when an open session loses or regains its quorum. The scheduler adjourns it if the loss lasts."""
    session = current.session
    count = current.count()
    if session.state != "open" or count.met == (session.quorum_lost_at is None):
        return
    session.quorum_lost_at = None if count.met else now
    act = "session.quorum_back" if count.met else "session.quorum_lost"
    audit_trail.write_audit_entry(by, act, session.ref, now, **count._asdict())


def _store_live_state(current: SessionState, floor: Floor, now: datetime) -> None:
    """Store the session's live state under a new version and signal the change after the commit."""
    session = current.session
    state_json = canonical.dump(live_state.state(current, floor)).decode()
    row = db.session.get(SessionLive, session.id)
    if row is None:
        db.session.add(SessionLive(session_id=session.id, version=1, state=state_json, at=now))
    else:
        row.version = row.version + 1
        row.state = state_json
        row.at = now
    db.session.flush()
    change_signal.signal_after_commit(session.code)

"""Check-in at the door by a signed-in member who scans the rotating QR code."""

from __future__ import annotations

from datetime import datetime

from flask import current_app

from micro_projects.deliberation.council.live import door_rules, refusals
from micro_projects.deliberation.council.live.state_updates import in_session
from micro_projects.deliberation.council.sessions import actions
from micro_projects.deliberation.council.sessions import state as session_state
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit


@in_session
def check_in_at_door(by: Actor, session: CouncilSession, scan: str, now: datetime) -> None:
    """Check a member in as present in person. `scan` must be the member's own recent scan token."""
    permit(by, "session.check_in_at_door", session.place_id, session.path)
    require(session.state in ("checking_in", "open"), refusals.NOT_CHECKING_IN)
    require(
        door_rules.is_valid_scan(secret(), session.code, by.id, scan, now),
        refusals.DOOR_CODE_OLD,
    )
    actions.record_presence(by, session_state.load_session_state(session), by.id, "in_person", now)


def scan_of(by: Actor, session: CouncilSession, code: str, now: datetime) -> str:
    """Exchange a scanned door code for the member's check-in token."""
    permit(by, "session.check_in_at_door", session.place_id, session.path)
    require(door_rules.is_valid_code(secret(), session.code, code, now), refusals.DOOR_CODE_OLD)
    return door_rules.scan(secret(), session.code, by.id, now)


def secret() -> str:
    """Return the application's secret key, which signs door codes as well as forms and sign-in cookies."""
    key: str = current_app.extensions["settings"].secret_key
    return key

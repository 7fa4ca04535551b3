"""The invariant that a council session's live state matches its records."""

from __future__ import annotations

from micro_projects.deliberation.council.live import state_updates
from micro_projects.deliberation.council.live.models import SessionLive
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.extensions import db
from micro_projects.kernel import canonical


def assert_live_state_matches_records(session: CouncilSession) -> None:
    """Assert that the session's stored live state equals one computed from its records."""
    row = db.session.get(SessionLive, session.id, populate_existing=True)
    assert row is not None
    assert row.state == canonical.dump(state_updates.state(session)).decode()

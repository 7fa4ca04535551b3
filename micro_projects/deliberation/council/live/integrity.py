"""Integrity checks on sessions' live state and speeches, run by the `doctor` command."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import and_, exists, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.council.live import queries, state_updates
from micro_projects.deliberation.council.live.models import SessionLive
from micro_projects.deliberation.council.sessions.models import Attendance, CouncilSession, Recusal
from micro_projects.deliberation.council.speeches.models import Speech
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.check_result import Finding

CHECK = "sessions as seen"


def check_live_state() -> Iterator[Finding]:
    """Report stored live-view JSON that is missing or, while the session runs, out of date."""
    for session in queries.list_without_live_state():
        yield Finding(CHECK, f"session {session.code}: the data for its live view is missing")
    running = select(CouncilSession).where(CouncilSession.state.in_(("checking_in", "open")))
    for session in db.session.scalars(running.order_by(CouncilSession.id)).all():
        row = db.session.get(SessionLive, session.id)
        if row is not None and row.state != canonical.dump(state_updates.state(session)).decode():
            yield Finding(CHECK, f"session {session.code}: its live view differs from its records")


def check_speeches() -> Iterator[Finding]:
    """Yield a finding for each speech by an absent member, or left unfinished in a session that is not open."""
    was_present = exists().where(
        Attendance.session_id == Speech.session_id,
        Attendance.person_id == Speech.person_id,
        Attendance.came_at <= Speech.given_at,
        or_(Attendance.left_at.is_(None), Attendance.left_at >= Speech.given_at),
    )
    query = (
        select(SubjectRow.code, Speech.number)
        .join(SubjectRow, SubjectRow.id == Speech.session_id)
        .where(Speech.given_at.is_not(None), ~was_present)
    )
    for code, number in db.session.execute(query):
        yield Finding(CHECK, f"speech {number} of session {code}: the speaker was absent")
    unfinished = (
        select(SubjectRow.code, Speech.number)
        .join(SubjectRow, SubjectRow.id == Speech.session_id)
        .join(CouncilSession, CouncilSession.id == Speech.session_id)
        .where(Speech.ended_at.is_(None), Speech.withdrawn_at.is_(None), CouncilSession.state != "open")
    )
    for code, number in db.session.execute(unfinished):
        yield Finding(
            CHECK, f"speech {number} of session {code}: unfinished although the session is not open"
        )


def paused() -> Iterator[Finding]:
    """Yield a finding for each speech paused without a running point of order, or given by a recused member."""
    point = aliased(Speech)
    has_running_point = exists().where(
        point.session_id == Speech.session_id,
        point.kind == "point_of_order",
        point.given_at.is_not(None),
        point.ended_at.is_(None),
    )
    query = select(SubjectRow.code, Speech.number).join(SubjectRow, SubjectRow.id == Speech.session_id)
    for code, number in db.session.execute(query.where(Speech.paused_at.is_not(None), ~has_running_point)):
        yield Finding(CHECK, f"speech {number} of session {code}: paused without a running point of order")
    by_recused = query.join(
        Recusal, and_(Recusal.item_id == Speech.item_id, Recusal.person_id == Speech.person_id)
    ).where(Speech.given_at > Recusal.at)
    for code, number in db.session.execute(by_recused):
        yield Finding(CHECK, f"speech {number} of session {code}: the speaker was recused")

"""The scheduled job that closes an upheld dispute once its fact has changed."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.queries import newest_act
from micro_projects.deliberation.council.disputes import actions, queries
from micro_projects.deliberation.council.disputes.models import RecordDispute
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job

_WAITS = (
    RecordDispute.decided_at.is_(None)
    & RecordDispute.upheld_at.is_not(None)
    & RecordDispute.fact_hash.is_not(None)
)


def _list_corrected(now: datetime) -> Iterator[Due]:
    query = select(CouncilSession, RecordDispute).where(CouncilSession.id == RecordDispute.session_id, _WAITS)
    for session, dispute in db.session.execute(query).all():
        if queries.has_changed(session, dispute):
            yield Due(str(dispute.id), now)


def _close(due: Due, now: datetime) -> None:
    dispute = db.session.get_one(RecordDispute, int(due.key))
    actions.close_dispute(CLOCK_ACTOR, db.session.get_one(CouncilSession, dispute.session_id), dispute, now)


CLOSE_JOB = Job("session.close_dispute", _list_corrected, _close, among=_WAITS, turns_on=newest_act)

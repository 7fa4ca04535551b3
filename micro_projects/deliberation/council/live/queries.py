"""Queries on running sessions, for scheduled jobs and for handling membership changes."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import Select, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.live.models import SessionLive
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.extensions import db


def without_quorum() -> Sequence[CouncilSession]:
    query = select(CouncilSession).where(
        CouncilSession.state == "open", CouncilSession.quorum_lost_at.is_not(None)
    )
    return db.session.scalars(query.order_by(CouncilSession.id)).all()


def running_in(place_id: int) -> Sequence[CouncilSession]:
    return db.session.scalars(*_select_running(place_id)).all()


@built_once
def _select_running(place_id: int) -> Select[CouncilSession]:
    query = select(CouncilSession).join(SubjectRow, SubjectRow.id == CouncilSession.id)
    query = query.where(SubjectRow.place_id == place_id, CouncilSession.state.in_(("checking_in", "open")))
    return query.order_by(CouncilSession.id)


def list_without_live_state() -> Sequence[CouncilSession]:
    with_state = select(SessionLive.session_id)
    query = select(CouncilSession).where(CouncilSession.id.not_in(with_state))
    return db.session.scalars(query.order_by(CouncilSession.id)).all()

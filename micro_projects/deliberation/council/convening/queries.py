"""Queries for what a new session takes over from earlier sessions."""

from __future__ import annotations

from sqlalchemy import and_, func, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.extensions import db


def topics_left(place_id: int) -> list[str]:
    """Return the free topics to carry over to the next council session, each as one line of text.

    These are the topics that the latest session postponed (all of them if it was cancelled), and those that any
    other session has postponed or passed back since it was convened.
    """
    newest = (
        select(func.max(CouncilSession.id))
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .where(SubjectRow.place_id == place_id, CouncilSession.form == "council")
        .correlate(None)
    )
    convened_at = select(CouncilSession.convened_at).where(CouncilSession.id == newest.scalar_subquery())
    since = AgendaItem.state_since > convened_at.correlate(None).scalar_subquery()
    query = (
        select(AgendaItem.text_zh)
        .join(CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .where(
            SubjectRow.place_id == place_id,
            SubjectRow.kind == CouncilSession.KIND,
            or_(
                CouncilSession.id == newest.scalar_subquery(),
                and_(AgendaItem.state == "put_off", since),
            ),
            AgendaItem.purpose == rules.FREE,
            or_(AgendaItem.state == "put_off", CouncilSession.state == "cancelled"),
        )
    )
    texts = db.session.scalars(query.order_by(AgendaItem.session_id, AgendaItem.number))
    return list(dict.fromkeys(" ".join(text.splitlines()) for text in texts))


def find_last_venue(place_id: int) -> str:
    """Return the room of the community's newest meeting; empty before the first."""
    query = (
        select(CouncilSession.venue)
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .where(SubjectRow.place_id == place_id, SubjectRow.kind == CouncilSession.KIND)
    )
    return db.session.scalar(query.order_by(CouncilSession.id.desc()).limit(1)) or ""

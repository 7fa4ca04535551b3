"""Queries on motions referred to the sub-district."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import Select, select

from micro_projects.deliberation.council.sessions.models import AgendaItem, Motion
from micro_projects.extensions import db


def decided_in_office(purpose: str, subject_ids: Sequence[int], since: datetime) -> int:
    """Count the subjects on which the sub-district has decided a `purpose` motion for the council since `since`.

    Subjects that the council itself also decided are excluded, since the sub-district's denial had no effect on
    them.
    """
    query = select(AgendaItem.subject_id, Motion.state)
    query = query.join(Motion, Motion.item_id == AgendaItem.id).where(
        AgendaItem.subject_id.in_(subject_ids),
        AgendaItem.purpose == purpose,
        Motion.kind.in_(("main", "defer", "refer")),
        (Motion.kind == "main") | (Motion.state == "carried"),
        Motion.state_since >= since,
    )
    rows = db.session.execute(query).all()
    by_office = {subject for subject, state in rows if state in ("granted", "denied")}
    return len(by_office - {subject for subject, state in rows if state in ("carried", "lost")})


def select_with_office(purpose: str, subject_id: object) -> Select[datetime | None]:
    """Build a subquery for the latest deadline of a subject's `purpose` motion that awaits the sub-district."""
    return (
        select(Motion.due_at)
        .join(AgendaItem, AgendaItem.id == Motion.item_id)
        .where(AgendaItem.subject_id == subject_id, AgendaItem.purpose == purpose)
        .where(Motion.state == "to_office", Motion.kind == "main")
        .order_by(Motion.due_at.desc())
        .limit(1)
        .correlate_except(Motion, AgendaItem)
    )

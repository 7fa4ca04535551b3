"""Reading what became of motions."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import Select, select

from micro_projects.deliberation.council.sessions.models import AgendaItem, Motion
from micro_projects.extensions import db


def decided_in_office(purpose: str, subject_ids: Sequence[int], since: datetime) -> int:
    """On how many of these the sub-district has decided in the council's place since an instant.

    Not on what the council itself has decided meanwhile: nothing followed from that denial.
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
    """By when the sub-district is to decide a motion about a subject that lies with it, the latest first."""
    return (
        select(Motion.due_at)
        .join(AgendaItem, AgendaItem.id == Motion.item_id)
        .where(AgendaItem.subject_id == subject_id, AgendaItem.purpose == purpose)
        .where(Motion.state == "to_office", Motion.kind == "main")
        .order_by(Motion.due_at.desc())
        .limit(1)
        .correlate_except(Motion, AgendaItem)
    )

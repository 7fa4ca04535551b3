"""What an earlier session leaves for the one that is being called."""

from __future__ import annotations

from sqlalchemy import func, or_, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.extensions import db


def topics_left(place_id: int) -> list[str]:
    """The topics that the council's newest session put off, or all of them when it was cancelled; a line each."""
    newest = (
        select(func.max(CouncilSession.id))
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .where(SubjectRow.place_id == place_id, CouncilSession.form == "council")
        .correlate(None)
    )
    query = (
        select(AgendaItem.text_zh)
        .join(CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .where(
            AgendaItem.session_id == newest.scalar_subquery(),
            AgendaItem.purpose == rules.FREE,
            or_(AgendaItem.state == "put_off", CouncilSession.state == "cancelled"),
        )
    )
    return [" ".join(text.splitlines()) for text in db.session.scalars(query.order_by(AgendaItem.number))]

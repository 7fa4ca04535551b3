"""Which proposals cannot be approved because a meeting that was held off plan is disputed."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import Select, case, exists, null, select

from micro_projects.deliberation.council.disputes.models import RecordDispute
from micro_projects.deliberation.council.sessions.models import AgendaItem, Motion
from micro_projects.proposals.proposal.models import Proposal


def select_hold_ends() -> Select[datetime | None]:
    """Select when each dispute stopped holding a `Proposal`; NULL until it is decided and a void vote repeated."""
    awaits_repeat = (
        exists().where(Motion.item_id == AgendaItem.id, Motion.awaits_repeat.is_(True)).correlate(AgendaItem)
    )
    return (
        select(case((~awaits_repeat, RecordDispute.decided_at), else_=null()))
        .join_from(AgendaItem, RecordDispute, RecordDispute.session_id == AgendaItem.session_id)
        .where(
            AgendaItem.subject_id == Proposal.id, AgendaItem.state != "put_off", RecordDispute.holds_approval
        )
        .correlate(Proposal)
    )

"""Upgrade steps for meetings and their votes."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from sqlalchemy import select

from micro_projects.deliberation.council.live import state_updates
from micro_projects.deliberation.council.sessions.models import AgendaItem, Motion
from micro_projects.disclosure.notices.voiding import review_notices
from micro_projects.extensions import db
from micro_projects.kernel.upgrade_steps import UpgradeStep


def _list_fallen_subjects() -> Iterable[str]:
    query = select(AgendaItem.subject_id).join(Motion, Motion.item_id == AgendaItem.id)
    fallen = query.where(
        Motion.state == "voided", Motion.awaits_repeat.is_not(None), AgendaItem.subject_id.is_not(None)
    )
    return map(str, db.session.scalars(fallen.distinct().order_by(AgendaItem.subject_id)))


def _mark_notices(subject_id: str, now: datetime) -> None:
    """Mark the notices of a vote that fell, which releases up to 1.5.0 did not."""
    review_notices([int(subject_id)], now)


STEPS = (
    UpgradeStep("session.write_live_state", state_updates.write_missing),
    UpgradeStep("motion.mark_notices", _mark_notices, _list_fallen_subjects),
)

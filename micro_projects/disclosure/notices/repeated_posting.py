"""Older clients confirm a posting that its first submission has already recorded."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.disclosure.log.models import Notice, PostingReport
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.web.idempotency import SAME
from micro_projects.web.preview import is_unneeded_confirmation


def is_repeated_posting(by: Actor, notice: Notice, board: str, now: datetime) -> bool:
    """Return whether the request only confirms a posting that this worker has just recorded."""
    if not is_unneeded_confirmation():
        return False
    query = select(PostingReport.id).filter_by(by_id=by.id, notice_id=notice.id, board=board)
    return db.session.scalar(query.where(PostingReport.at >= now - SAME).limit(1)) is not None

"""The scheduled job that asks for ratings when an activity ends."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.time_placeholders import NOW
from micro_projects.execution.activities.models import Activity
from micro_projects.execution.activities.participation_actions import request_ratings
from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due, Job


def list_ended(now: datetime) -> Iterator[Due]:
    """Yield the activities that have ended and whose participants are yet to be asked."""
    query = select(Activity.id, Activity.revision, Activity.ends_at).where(Activity.ask_at <= now)
    for row in db.session.execute(query).all():
        yield Due(f"{row.id}:{row.revision}", row.ends_at)


def ask_participants(due: Due, now: datetime) -> None:
    request_ratings(db.session.get_one(Activity, int(due.key.partition(":")[0])), now)


RATING_JOB = Job("project.request_ratings", list_ended, ask_participants, among=Activity.ask_at <= NOW)

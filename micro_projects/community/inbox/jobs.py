"""The scheduled job that turns queued mailings into notifications."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import func, select

from micro_projects.community.inbox import actions
from micro_projects.community.inbox.models import Mailing
from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due, Job


def mailings(now: datetime) -> Iterator[Due]:
    """Yield one due item covering all queued mailings, if there are any."""
    first, last = db.session.execute(select(func.min(Mailing.at), func.max(Mailing.at))).one()
    if first is not None:
        yield Due(last.isoformat(), first)


def finish_mailings(due: Due, now: datetime) -> None:
    """Do nothing: the scheduler requires a final step, but this job has already delivered the queued notifications
    in smaller steps.
    """


JOBS = (
    Job(
        "letters.mailing",
        mailings,
        finish_mailings,
        among=Mailing.id.is_not(None),
        piece=lambda due, now: actions.deliver_next(),
    ),
)

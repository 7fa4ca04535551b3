"""Scheduled jobs that turn queued mailings into notifications, and close disputes whose record was put right."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import func, select

from micro_projects.community.audit_trail.queries import newest_act
from micro_projects.community.inbox import actions
from micro_projects.community.inbox.disputes.actions import close_dispute, load_record
from micro_projects.community.inbox.disputes.models import AWAITS_REPAIR, Dispute
from micro_projects.community.inbox.disputes.queries import list_disputes
from micro_projects.community.inbox.models import Mailing
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job


def mailings(now: datetime) -> Iterator[Due]:
    first, last = db.session.execute(select(func.min(Mailing.at), func.max(Mailing.at))).one()
    if first is not None:
        yield Due(last.isoformat(), first)


def finish_mailings(due: Due, now: datetime) -> None:
    """Do nothing: the scheduler requires a final step, but the earlier ones delivered everything."""


def list_settled_disputes(now: datetime) -> Iterator[Due]:
    for dispute in list_disputes(AWAITS_REPAIR):
        if load_record(dispute).find_ending():
            yield Due(
                f"dispute:{dispute.id}", now
            )  # a bare number could repeat the key of an earlier release


def close_settled_dispute(due: Due, now: datetime) -> None:
    close_dispute(CLOCK_ACTOR, db.session.get_one(Dispute, int(due.key.partition(":")[2])), now)


JOBS = (
    Job(
        "letters.close_dispute",
        list_settled_disputes,
        close_settled_dispute,
        among=AWAITS_REPAIR,
        turns_on=newest_act,
    ),
    Job(
        "letters.mailing",
        mailings,
        finish_mailings,
        among=Mailing.id.is_not(None),
        piece=lambda due, now: actions.deliver_next(),
    ),
)

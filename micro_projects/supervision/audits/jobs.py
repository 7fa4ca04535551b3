"""Scheduled reminders for ended hearing periods and due follow-up checks."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.supervision.audits import actions, follow_up_actions, queries
from micro_projects.supervision.audits.models import Audit, FollowUp
from micro_projects.web.formatting import ZONE


def find_ended_hearings(now: datetime) -> Iterator[Due]:
    for audit in queries.list_ended_hearings(now):
        assert audit.hear_until is not None
        yield Due(f"{audit.id}:{audit.hear_until.isoformat()}", audit.hear_until)


def remind_heard(due: Due, now: datetime) -> None:
    audit = db.session.get_one(Audit, int(due.key.split(":")[0]))
    require_due(audit.state == "hearing" and audit.hear_until == due.due_at)
    actions.remind_heard(CLOCK_ACTOR, audit, now)


def find_due_follow_ups(now: datetime) -> Iterator[Due]:
    for follow_up in queries.list_due_follow_ups(now.astimezone(ZONE).date()):
        yield Due(str(follow_up.id), midnight(follow_up.due_on, ZONE))


def remind_follow_up(due: Due, now: datetime) -> None:
    follow_up_actions.remind_follow_up(CLOCK_ACTOR, db.session.get_one(FollowUp, int(due.key)), now)


JOBS = (
    Job("audit.heard", find_ended_hearings, remind_heard, among=Audit.state == "hearing"),
    Job("audit.look", find_due_follow_ups, remind_follow_up, among=FollowUp.done_at.is_(None)),
)

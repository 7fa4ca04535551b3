"""Scheduled jobs that ask for a prior review and publish its delay. They never forward a proposal."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from micro_projects.community.people.leave.duty_roster import load_roster
from micro_projects.cycles import queries as cycle_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.proposals.prior_review import actions, queries
from micro_projects.proposals.prior_review.rules import RECORDERS
from micro_projects.proposals.proposal.queries import done_keys

REQUEST = "proposal.request_review"
OVERDUE = "proposal.review_overdue"


def list_ready(now: datetime) -> Iterator[Due]:
    done = done_keys(REQUEST)
    for cycle, wait in queries.list_waiting_batches(now).items():
        if str(cycle.id) not in done:
            yield Due(str(cycle.id), wait.since)


def request_review(due: Due, now: datetime) -> None:
    cycle = cycle_queries.by_id(int(due.key))
    wait = queries.find_wait(cycle, now)
    require_due(wait)
    assert wait is not None
    actions.request_review(CLOCK_ACTOR, cycle, wait.until, now)


def list_late(now: datetime) -> Iterator[Due]:
    done = done_keys(OVERDUE)
    for cycle, wait in queries.list_waiting_batches(now).items():
        if wait.until <= now and str(cycle.id) not in done:
            until = load_roster([cycle.path]).extend_deadline(
                cycle.path, RECORDERS, wait.since, wait.until, now
            )
            if until <= now:
                yield Due(str(cycle.id), until)


def note_overdue(due: Due, now: datetime) -> None:
    cycle = cycle_queries.by_id(int(due.key))
    wait = queries.find_wait(cycle, now)
    require_due(wait and wait.until <= now)
    actions.note_overdue(CLOCK_ACTOR, cycle, due.due_at, now)


JOBS = (
    Job(REQUEST, list_ready, request_review, among=queries.IS_PENDING),
    Job(OVERDUE, list_late, note_overdue, among=queries.IS_PENDING),
)

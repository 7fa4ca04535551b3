"""Scheduled jobs for service requests. Items are keyed by their current deadline, so none runs twice."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job
from micro_projects.neighbourhood.exchange import jobs as exchange_jobs
from micro_projects.neighbourhood.indicators import jobs as indicator_jobs
from micro_projects.neighbourhood.mediation import jobs as mediation_jobs
from micro_projects.neighbourhood.problem_reports import funding_actions
from micro_projects.neighbourhood.service_requests import data_erasure, deadline_actions, queries
from micro_projects.neighbourhood.service_requests.models import ServiceRequest

TOGETHER = 15
"""Maximum number of service requests escalated in one transaction."""


def late(now: datetime) -> Iterator[Due]:
    """Yield one job item per group of similar overdue service requests."""
    first = {
        queries.get_escalation_key(service_request): service_request
        for service_request in reversed(queries.late(now))
    }
    return _to_due_items(
        sorted(first.values(), key=lambda service_request: (service_request.due_at, service_request.id))
    )


def note_late(due: Due, now: datetime) -> None:
    """Publish and escalate the overdue service request of `due` and those like it."""
    deadline_actions.note_all_overdue(
        CLOCK_ACTOR, queries.late_like(_load_service_request(due), TOGETHER), now
    )


def to_ask(now: datetime) -> Iterator[Due]:
    return _to_due_items(queries.to_ask(now))


def ask(due: Due, now: datetime) -> None:
    deadline_actions.ask_again(CLOCK_ACTOR, _load_service_request(due), now)


def find_unanswered_follow_ups(now: datetime) -> Iterator[Due]:
    return _to_due_items(queries.list_unanswered_follow_ups(now))


def close_unanswered(due: Due, now: datetime) -> None:
    deadline_actions.close_unanswered(CLOCK_ACTOR, _load_service_request(due), now)


def to_expire(now: datetime) -> Iterator[Due]:
    return _to_due_items(queries.to_expire(now))


def expire(due: Due, now: datetime) -> None:
    funding_actions.expire(CLOCK_ACTOR, _load_service_request(due), now)


def _to_due_items(service_requests: Sequence[ServiceRequest]) -> Iterator[Due]:
    for service_request in service_requests:
        assert service_request.due_at is not None
        yield Due(f"{service_request.id}:{service_request.due_at.isoformat()}", service_request.due_at)


def _load_service_request(due: Due) -> ServiceRequest:
    return queries.by_id(int(due.key.partition(":")[0]))


JOBS = (
    indicator_jobs.JOB,
    Job("matter.overdue", late, note_late, among=ServiceRequest.state == "dispatched"),
    Job("matter.expire", to_expire, expire, among=ServiceRequest.state == "costly"),
    Job("matter.ask_again", to_ask, ask, among=ServiceRequest.state.in_(("answered", "solved"))),
    Job(
        "matter.rest",
        find_unanswered_follow_ups,
        close_unanswered,
        among=ServiceRequest.state.in_(("answered", "solved")),
    ),
    data_erasure.JOB,
    *exchange_jobs.JOBS,
    *mediation_jobs.JOBS,
)

"""The clock's work on matters; each is found by its present limit, so that a long pause does nothing twice."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from micro_projects.community.journal.waiting import any_of
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job
from micro_projects.neighbourhood.exchange import jobs as exchange
from micro_projects.neighbourhood.indicators import jobs as indicators
from micro_projects.neighbourhood.mediation import jobs as mediation
from micro_projects.neighbourhood.service_requests import clock_actions, forgetting, queries
from micro_projects.neighbourhood.service_requests.models import Matter
from micro_projects.neighbourhood.troubles import proposing_actions, signals

TOGETHER = 15
"""Matters that are passed on in one act at most: each has its turn, its entry in the log and its letters."""


def late(now: datetime) -> Iterator[Due]:
    """Answers that did not come in time; the first of those that are passed on together stands for all."""
    first = {queries.alike(matter): matter for matter in reversed(queries.late(now))}
    return _due(sorted(first.values(), key=lambda one: (one.due_at, one.id)))


def note_late(due: Due, now: datetime) -> None:
    """Disclose it, and those like it, and hand them on."""
    clock_actions.note_all_overdue(CLOCK_ACTOR, queries.late_like(_matter(due), now, TOGETHER), now)


def to_ask(now: datetime) -> Iterator[Due]:
    """Reporters to be asked once more."""
    return _due(queries.to_ask(now))


def ask(due: Due, now: datetime) -> None:
    """Ask one."""
    clock_actions.ask_again(CLOCK_ACTOR, _matter(due), now)


def to_rest(now: datetime) -> Iterator[Due]:
    """Matters whose second question nobody answered."""
    return _due(queries.to_rest(now))


def rest(due: Due, now: datetime) -> None:
    """Let one rest."""
    clock_actions.rest(CLOCK_ACTOR, _matter(due), now)


def to_expire(now: datetime) -> Iterator[Due]:
    """What needs money and nobody proposed."""
    return _due(queries.to_expire(now))


def expire(due: Due, now: datetime) -> None:
    """Give one to the level above."""
    proposing_actions.expire(CLOCK_ACTOR, _matter(due), now)


def left_behind(now: datetime) -> Iterator[Due]:
    """Matters in a signal whose neighbours are not in it."""
    for matter_id, since in db.session.execute(signals.select_left_behind()).all():
        yield Due(str(matter_id), since)


def gather(due: Due, now: datetime) -> None:
    """Bring those of one."""
    signals.gather(CLOCK_ACTOR, _matter(due), now)


def _due(matters: Sequence[Matter]) -> Iterator[Due]:
    for matter in matters:
        assert matter.due_at is not None
        yield Due(f"{matter.id}:{matter.due_at.isoformat()}", matter.due_at)


def _matter(due: Due) -> Matter:
    return queries.by_id(int(due.key.partition(":")[0]))


JOBS = (
    indicators.JOB,
    Job("matter.gather", left_behind, gather, among=any_of(signals.select_left_behind())),
    Job("matter.overdue", late, note_late, among=Matter.state == "dispatched"),
    Job("matter.expire", to_expire, expire, among=Matter.state == "costly"),
    Job("matter.ask_again", to_ask, ask, among=Matter.state.in_(("answered", "solved"))),
    Job("matter.rest", to_rest, rest, among=Matter.state.in_(("answered", "solved"))),
    forgetting.JOB,
    *exchange.JOBS,
    *mediation.JOBS,
)

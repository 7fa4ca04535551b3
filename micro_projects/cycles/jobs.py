"""Scheduled jobs that end finished cycles (C3) and announce the proposing window."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import ColumnElement

from micro_projects.community.audit_trail.time_placeholders import NOW, any_of
from micro_projects.cycles import actions, hookspecs, queries, reminders
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job


def finished(now: datetime) -> Iterator[Due]:
    """Yield a due job for each open cycle whose proposing window is over and that has nothing unfinished."""
    for cycle_id, ends in queries.past_proposing(now, _build_unfinished_conditions()):
        if not any(hookspecs.check_cycle_unfinished.emit(cycle_id)):
            yield Due(str(cycle_id), ends)


def _build_unfinished_conditions() -> list[ColumnElement[bool]]:
    """Return the SQL conditions, any one of which means that a cycle is unfinished.

    Projects and money come first because they match most often. The others are correlated to `Phase`, so they run
    only where proposing is over.
    """
    first = hookspecs.select_cycle_unfinished.emit(Cycle.id)[-1:]
    return first + hookspecs.select_cycle_unfinished.emit(Phase.cycle_id)[-2::-1]


def wind_up(due: Due, now: datetime) -> bool:
    """Close one batch of items that end with a finished cycle, and return whether there were any."""
    cycle = queries.by_id(int(due.key))
    return _may_end(cycle) and any(hookspecs.wind_up_cycle.emit(cycle, CLOCK_ACTOR, now))


def _may_end(cycle: Cycle) -> bool:
    return cycle.state == "open" and not any(hookspecs.check_cycle_unfinished.emit(cycle.id))


def end(due: Due, now: datetime) -> None:
    """End the due cycle. Raises `Refused`, and is retried later, if new work has appeared in the meantime."""
    actions.end_cycle(CLOCK_ACTOR, queries.by_id(int(due.key)), now)


JOBS = (
    Job(
        "cycle.end",
        finished,
        end,
        among=lambda: any_of(queries.select_past_proposing(NOW, _build_unfinished_conditions())),
        piece=wind_up,
    ),
    reminders.JOB,
)

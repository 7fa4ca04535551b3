"""Scheduled job that counts the turnout of finished rounds."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from micro_projects.community.audit_trail.queries import watch_recent_transitions
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job
from micro_projects.neighbourhood.indicators import actions, queries
from micro_projects.neighbourhood.indicators.actions import Counted
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.voting.rounds.models import Round


def find_uncounted_rounds(now: datetime) -> Iterator[Due]:
    for round_id, since in queries.uncounted():
        yield Due(str(round_id), since)


def count(due: Due) -> Counted:
    """Count a round's turnout. Runs before the write transaction, since participation can no longer change."""
    return queries.turnout(round_queries.by_id(int(due.key)))


def store_turnout(due: Due, now: datetime, counted: Counted) -> None:
    actions.keep_turnout(CLOCK_ACTOR, round_queries.by_id(int(due.key)), counted, now)


JOB = Job(
    "round.turnout",
    find_uncounted_rounds,
    store_turnout,
    ahead=count,
    among=Round.mark_root.is_not(None),
    turns_on=watch_recent_transitions(Round),
)

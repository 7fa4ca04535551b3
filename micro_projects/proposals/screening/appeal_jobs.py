"""Scheduled jobs for screening appeals (P4). They never decide an appeal."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.community.places.queries import calendar
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.proposals import due_queries
from micro_projects.proposals.overdue_queries import MissedDeadline, filter_overdue
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import ScreeningAppeal
from micro_projects.proposals.screening import appeal_actions

REMIND = "proposal.remind_appeal"
OVERDUE = "proposal.appeal_overdue"
REMIND_DAYS = 5
"""Working days before the deadline at which the moderator is reminded (our default), leaving time to call a
session.
"""


def find_due_reminders(now: datetime) -> Iterator[Due]:
    waiting = due_queries.appeals()
    done_keys, working_days = (queries.done_keys(REMIND), calendar()) if waiting else (set(), None)
    passed_on = due_queries.get_office_appeal_deadlines([appeal.id for appeal in waiting])
    for appeal in waiting:
        assert working_days is not None
        days = max(appeal.cycle.pack.appeal_council_days - REMIND_DAYS, 1)
        at = add_working_days(appeal.since, days, working_days)
        if (
            at <= now < _get_council_deadline(appeal)
            and str(appeal.id) not in done_keys
            and appeal.id not in passed_on
        ):
            yield Due(str(appeal.id), at)


def late(now: datetime) -> Iterator[Due]:
    """Yield each overdue appeal once for the council, and again if it passes to the sub-district."""
    waiting = due_queries.appeals()
    done_keys = queries.done_keys(OVERDUE) if waiting else set()
    passed_on = due_queries.get_office_appeal_deadlines([appeal.id for appeal in waiting])
    missed = []
    for appeal in waiting:
        key = f"{appeal.id}:office" if appeal.id in passed_on else str(appeal.id)
        until = passed_on.get(appeal.id) or _get_council_deadline(appeal)
        if until <= now and key not in done_keys:
            missed.append(
                MissedDeadline(
                    key, appeal.id, appeal.since, until, "officer" if appeal.id in passed_on else "moderator"
                )
            )
    yield from filter_overdue(missed, now, with_recusal=False)


def _get_council_deadline(appeal: due_queries.WaitingProposal) -> datetime:
    return place_queries.due_after(appeal.since, appeal.cycle.pack.appeal_council_days)


def remind(due: Due, now: datetime) -> None:
    proposal = queries.by_id(int(due.key))
    until = queries.appeal_until(proposal)
    require_due(until)
    assert until is not None
    appeal_actions.remind(CLOCK_ACTOR, proposal, until, now)


def note(due: Due, now: datetime) -> None:
    proposal_id, _, office = due.key.partition(":")
    require_due(bool(office) == bool(due_queries.get_office_appeal_deadlines([int(proposal_id)])))
    appeal_actions.note_overdue(CLOCK_ACTOR, queries.by_id(int(proposal_id)), due.due_at, now)


JOBS = (
    Job(REMIND, find_due_reminders, remind, among=ScreeningAppeal.decided_at.is_(None)),
    Job(OVERDUE, late, note, among=ScreeningAppeal.decided_at.is_(None)),
)

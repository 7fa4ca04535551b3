"""The clock goes only into kinds of work that have a row to do them for (`Job.among`): now and then all are asked."""

from __future__ import annotations

import itertools
from datetime import datetime
from functools import wraps

EVERY = 100
"""Each hundredth time: over a run that is some hundred times, in the middle of every kind of story."""


def watch() -> None:
    """From now on this process finds a kind of work that is due though the clock would have passed it by."""
    from micro_projects.extensions import db
    from micro_projects.kernel.jobs import Due, Job
    from micro_projects.server import scheduler
    from micro_projects.web.context import now

    asked, awake = itertools.count(), scheduler.awake

    def due(of: set[str]) -> set[tuple[str, str]]:
        return {(job.name, one.key) for job in scheduler.jobs() if job.name in of for one in job.due(now())}

    def asleep(found: list[Job]) -> set[str]:
        return {job.name for job in scheduler.jobs()} - {job.name for job in found}

    @wraps(awake)
    def watched() -> list[Job]:
        found = awake()
        if next(asked) % EVERY == 0 and (missed := due(asleep(found))):
            passed_by = asleep(awake())  # somebody else may have made it due since, or done it
            missed = {one for one in missed & due(passed_by) if one[0] in passed_by}
            assert not missed, f"due, but not among what it says: {sorted(missed)}"
        return found

    due_of = scheduler.due_of

    @wraps(due_of)
    def compared(job: Job, at: datetime, read: scheduler.Read | None = None) -> list[Due]:
        found = due_of(job, at, read)
        if job.turns_on and not found and (missed := list(job.due(at))):
            db.session.rollback()  # another thread may have done it since this one began to read
            assert due_of(job, at) or not list(job.due(at)), f"due, but not by what it turns on: {missed}"
        return found

    scheduler.awake, scheduler.due_of = watched, compared

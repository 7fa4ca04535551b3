"""Check that the scheduler's shortcuts (`Job.among`, `Job.turns_on`) never skip work that is due."""

from __future__ import annotations

import itertools
from datetime import datetime
from functools import wraps

from flask import current_app

EVERY = 100
"""Check every this many scheduler passes."""


def watch() -> None:
    """Patch the scheduler in this process to fail if it skips a job that has due work."""
    from micro_projects.extensions import db
    from micro_projects.kernel.jobs import Due, Job
    from micro_projects.server import scheduler
    from micro_projects.web.context import now

    calls, awake = itertools.count(), scheduler.list_candidate_jobs

    def due(job_names: set[str]) -> set[tuple[str, str]]:
        """Return (job name, key) for the due items of the named jobs."""
        return {
            (job.name, item.key)
            for job in scheduler.jobs()
            if job.name in job_names
            for item in job.due(now())
        }

    def asleep(found: list[Job]) -> set[str]:
        """Return the names of the jobs that are not in `found`."""
        return {job.name for job in scheduler.jobs()} - {job.name for job in found}

    @wraps(awake)
    def checked_awake() -> list[Job]:
        """Call `scheduler.list_candidate_jobs`, occasionally asserting that no skipped job has due work."""
        found = awake()
        if next(calls) % EVERY == 0 and (missed := due(asleep(found))):
            passed_by = asleep(awake())  # recheck, as another thread may have changed it
            missed = {item for item in missed & due(passed_by) if item[0] in passed_by}
            assert not missed, f"due, but not among what it says: {sorted(missed)}"
        return found

    due_of = scheduler.due_of

    @wraps(due_of)
    def checked_due_of(job: Job, at: datetime, read: scheduler.Read | None = None) -> list[Due]:
        """Call `scheduler.due_of`, asserting that `turns_on` hides no due work."""
        quiet = current_app.extensions.setdefault("nothing_due", {})
        state = quiet.get(job.name)
        found = due_of(job, at, read)
        skipped = job.turns_on and not found and quiet.get(job.name) == state
        if skipped and (missed := list(job.due(at))):
            db.session.rollback()  # another thread may have done it since this one began to read
            assert due_of(job, at) or not list(job.due(at)), f"due, but not by what it turns on: {missed}"
        return found

    scheduler.list_candidate_jobs, scheduler.due_of = checked_awake, checked_due_of

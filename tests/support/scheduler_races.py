"""Test races in which something changes between the scheduler finding work and doing it."""

from __future__ import annotations

from collections.abc import Callable

from flask import Flask

from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due, Job
from micro_projects.server import scheduler
from micro_projects.web.context import now


def job_of(name: str) -> Job:
    """Return the scheduled job with this name."""
    return next(job for job in scheduler.jobs() if job.name == name)


def run_job_items(app: Flask, job: Job, found: list[Due]) -> int:
    """Run the given items of a scheduled job and return how many were completed."""
    with scheduler._set_context_var(
        scheduler._current_tick, scheduler._TickState(app, lambda: None, scheduler.PACE)
    ):
        done = sum(scheduler._run_item(job, due) for due in found)
    db.session.rollback()
    db.session.expire_all()
    return done


def run_job_after_change(app: Flask, name: str, other: Callable[[], object]) -> int:
    """Find the due items of job `name`, call `other`, then run the items; return how many were completed."""
    job = job_of(name)
    db.session.rollback()
    found = list(job.due(now()))
    assert found
    other()
    return run_job_items(app, job, found)

"""Between a job's batches the scheduler asks only the affected jobs, and still does the same work in the same order."""

from datetime import timedelta

import pytest
from sqlalchemy import select, text

from builders.cycles import opened
from micro_projects.community.audit_trail.models import DueWork
from micro_projects.extensions import db
from micro_projects.server import scheduler
from support.statements import record_statements

EVERY_ROUND, NEVER = 0, float("inf")
"""Heartbeat intervals. After a heartbeat every job is asked."""


@pytest.mark.founded
@pytest.mark.parametrize(("pace", "full_listings"), [(EVERY_ROUND, 6), (NEVER, 3)])
def test_batches_keep_their_order_with_fewer_listings(inside, founded, clock, pace, full_listings):
    opened(founded, clock.now())
    clock.forward(timedelta(days=12))
    with record_statements() as statements:
        scheduler.tick(inside, pace=pace)
    db.session.rollback()
    order = db.session.scalars(select(DueWork.job).order_by(text("rowid"))).all()
    assert order == ["notice.gate", "cycle.tell", *["roll.clues", "delivery.tell"] * 3]
    assert sum(" AS j0," in statement for statement in statements) == full_listings
    assert scheduler.tick(inside) == 0


def test_affected_jobs_exist():
    affected = {name for job in scheduler.jobs() for name in job.affects or ()}
    assert affected
    assert affected <= {job.name for job in scheduler.jobs()}

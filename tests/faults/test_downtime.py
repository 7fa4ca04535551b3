"""After forty days of downtime during a vote, each job runs once, in order, recording its due and actual times."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from pathlib import Path

import pytest
from flask import Flask
from sqlalchemy import event, func, select

from config import Settings
from micro_projects.app import create_app
from micro_projects.community.audit_trail.models import AuditEntry, DueWork
from micro_projects.demo.founding import again
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import doctor
from micro_projects.server.scheduler import tick
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import actions, queries
from micro_projects.web.transactions import begin_write
from support import ballot
from support.concurrency import reset_session, run_in_processes
from support.databases import Databases

pytestmark = pytest.mark.each_database
DOWN = timedelta(days=40)


@pytest.fixture
def database_url(databases: Databases, database_kind: str, run_folder: Path, home: Path) -> str:
    """A year in which residents are voting."""
    return ballot.url(databases, database_kind, run_folder, home)


@pytest.fixture
def clock(run_folder: Path, database_url: str) -> ManualClock:
    """While they vote."""
    return ManualClock(ballot.current_time(run_folder))


@pytest.fixture
def voted(inside: Flask, clock: ManualClock) -> Flask:
    """Thirty have voted."""
    vote(clock)
    return inside


def vote(clock: ManualClock) -> None:
    """Thirty vote."""
    round_ = queries.round_or_404(ballot.ROUND)
    codes = list(queries.terms(round_).costs)
    for n in range(1, 31):
        by = again().actor(f"resident{n:02d}", clock.now())
        with begin_write(shared=True) as now:
            actions.cast(
                by, queries.round_or_404(ballot.ROUND), Ballot(tuple(codes[n % 3 : n % 3 + 2])), "", now
            )


def done_since(at: datetime) -> Sequence[DueWork]:
    return db.session.scalars(select(DueWork).where(DueWork.done_at > at)).all()


def test_overdue_jobs_run_once_in_due_order_after_downtime(voted: Flask, clock: ManualClock) -> None:
    before, claimed = clock.now(), []

    def note(mapper: object, connection: object, work: DueWork) -> None:
        claimed.append((work.job, work.key))

    clock.forward(DOWN)
    event.listen(DueWork, "after_insert", note)
    try:
        done = tick(voted)
    finally:
        event.remove(DueWork, "after_insert", note)
    reset_session()
    works = done_since(before)
    assert done == len(works)
    assert {"round.close", "round.reconcile", "round.unseal", "round.count", "round.destroy_key"} <= {
        w.job for w in works
    }
    assert len({w.due_at for w in works}) > 1, "nothing was due at different times"
    assert {w.done_at for w in works} == {clock.now()}
    assert all(w.due_at <= w.done_at for w in works)
    turn = {
        job_key: n for n, job_key in enumerate(claimed)
    }  # a claim that was rolled back gives way to the last
    as_done = [w.due_at for w in sorted(works, key=lambda w: turn[w.job, w.key])]
    assert as_done == sorted(as_done)
    assert tick(voted) == 0
    assert queries.round_or_404(ballot.ROUND).ballots == 30
    db.session.rollback()
    assert [str(finding) for finding in doctor.examine(voted)] == []


NEWS = ("round.remind", "delivery.tell")
"""What is no news any more is told to nobody."""


def run_scheduler_in_steps(
    voted: Flask, clock: ManualClock, step: timedelta
) -> tuple[Counter[str], Counter[str], str]:
    """Let forty days pass in such steps: what work was done, what the clock did, where the vote stands."""
    began = clock.now()
    while clock.now() < began + DOWN:
        clock.forward(step)
        tick(voted)
    reset_session()
    acts = select(AuditEntry.act).where(AuditEntry.person_id.is_(None), AuditEntry.at > began)
    return (
        # Members get their five working days from the draw, however late it comes.
        Counter(w.job for w in done_since(began) if w.job not in (*NEWS, "round.call_checkers")),
        Counter(db.session.scalars(acts)),
        queries.round_or_404(ballot.ROUND).state,
    )


def test_catch_up_after_downtime_matches_daily_ticks(
    voted: Flask,
    clock: ManualClock,
    settings: Settings,
    databases: Databases,
    database_kind: str,
    run_folder: Path,
    tmp_path: Path,
) -> None:
    url = ballot.url(databases, database_kind, run_folder, tmp_path)
    other = ManualClock(clock.now())
    up = create_app(replace(settings, home=tmp_path, database_url=url), other)
    with up.app_context():
        vote(other)
        expected = run_scheduler_in_steps(up, other, timedelta(days=1))
        db.session.remove()
        db.engine.dispose()
    assert expected[2] == "counted"
    assert run_scheduler_in_steps(voted, clock, DOWN) == expected


def test_concurrent_scheduler_ticks_run_each_job_once(voted: Flask, clock: ManualClock) -> None:
    before = clock.now()
    clock.forward(DOWN)
    counts = run_in_processes(voted, [[lambda: tick(voted)] * 2 for _ in range(3)])
    assert [result for result in counts if not isinstance(result, int)] == [], "one of the ticks failed"
    works = done_since(before)
    assert sum(counts) == len(works)
    closed = select(func.count()).select_from(AuditEntry).where(AuditEntry.act == "round.close")
    assert db.session.scalar(closed) == 1
    for kind in ("round.closed", "round.reconciled"):
        count_query = select(func.count()).select_from(LogEntry).where(LogEntry.kind == kind)
        assert db.session.scalar(count_query) == 1, kind
    db.session.rollback()
    assert [str(finding) for finding in doctor.examine(voted)] == []

"""Each due job runs once, in order, recording its due and actual times, after any downtime."""

from __future__ import annotations

import threading
from datetime import datetime, timedelta

import pytest
from click.testing import CliRunner
from sqlalchemy.exc import NoResultFound

from builders.cycles import opened
from micro_projects.cli.main import cli
from micro_projects.community.audit_trail.queries import history
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.server.scheduler import RELIED_ON, JobListingError, jobs, tick
from micro_projects.web.transactions import begin_write
from support.lookups import list_done_work

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


@pytest.mark.fast
def test_nothing_is_due_before_its_time(inside, founded, clock):
    tick(inside)  # what a founded district leaves to the clock
    cycle = opened(founded, clock.now())
    assert tick(inside) == 0
    clock.move_to(log_queries.newest(cycle.id, "C1")[0].gate_unconfirmed_at)
    db.session.rollback()
    assert tick(inside) > 0, "residents are told that ideas are asked for"
    assert tick(inside) == 0


@pytest.mark.fast
def test_missed_job_runs_once_and_records_due_and_done_times(inside, founded, clock):
    cycle = opened(founded, clock.now())
    notice, _ = log_queries.newest(cycle.id, "C1")
    due = notice.gate_unconfirmed_at
    db.session.rollback()  # what this test reads later is what the ticks wrote
    clock.forward(timedelta(days=40))
    assert tick(inside) >= 1
    assert tick(inside) == 0
    (work,) = list_done_work("notice.gate")
    assert work.due_at == due
    assert work.done_at == clock.now()
    released = [row for row in history(cycle.ref) if row.act == "notice.release"]
    assert len(released) == 1
    assert released[0].person_id is None


@pytest.mark.integration
def test_tick_command_runs_jobs_until_given_time(inside, founded, clock, environment):
    def until(typed: str, **more: str) -> tuple[int, list[datetime]]:
        result = CliRunner().invoke(cli, ["tick", "--until", typed], env=environment | more)
        db.session.rollback()
        return result.exit_code, [work.done_at for work in list_done_work("notice.gate")]

    due = log_queries.newest(opened(founded, clock.now()).id, "C1")[0].gate_unconfirmed_at
    real = {"MICRO_PROJECTS_PRODUCTION": "1", "MICRO_PROJECTS_BASE_URL": "https://projects.example.cn"}
    assert until(due.isoformat(), **real) == (2, [])
    for wrong in ("soon", "2026-04-01T09:00", "0001-01-02T00:00Z", "9999-12-31T23:59-08:00"):
        assert until(wrong) == (2, [])
    assert until((due - timedelta(seconds=1)).isoformat()) == (0, [])
    assert until(due.isoformat()) == (0, [due])


def test_a_clock_set_back_changes_nothing(inside, founded, clock):
    opened(founded, clock.now())
    tick(inside)
    clock.forward(timedelta(days=40))
    done = tick(inside)
    clock.at -= timedelta(days=39)
    assert done >= 1
    assert tick(inside) == 0


def test_concurrent_ticks_run_each_job_once(inside, founded, clock):
    cycle = opened(founded, clock.now())
    clock.forward(timedelta(days=40))
    together = threading.Barrier(4)
    counts: list[int] = []

    def work() -> None:
        together.wait()
        counts.append(tick(inside))

    threads = [threading.Thread(target=work) for _ in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert len(counts) == 4
    released = [row for row in history(cycle.ref) if row.act == "notice.release"]
    assert len(released) == 1
    assert len(list_done_work("notice.gate")) == 1


def test_long_tick_sends_heartbeat_between_jobs(inside, founded, clock):
    opened(founded, clock.now())
    clock.forward(timedelta(days=40))
    signs: list[None] = []
    done = tick(inside, lambda: signs.append(None), pace=0)
    assert len(signs) >= done > 1


@pytest.fixture
def unlistable(inside, home):
    """Among the stored files, which are listed once a day, is a link that leads nowhere."""
    (home / "files" / "aa").mkdir(parents=True, exist_ok=True)
    (home / "files" / "aa" / ("a" * 24)).symlink_to(home / "gone")


def test_failing_job_query_does_not_block_other_jobs(inside, founded, clock, unlistable):
    opened(founded, clock.now())
    clock.forward(timedelta(days=40))
    with pytest.raises(JobListingError, match=r"files\.sweep"):  # so that /readyz does not say ready
        tick(inside)
    db.session.rollback()
    assert len(list_done_work("notice.gate")) == 1


def test_command_reports_failing_job_in_one_line(founded, environment, unlistable):
    result = CliRunner().invoke(cli, ["tick"], env=environment)
    assert result.exit_code == 1
    (line,) = result.output.splitlines()
    assert "files.sweep" in line
    assert "No such file or directory" in line


@pytest.mark.not_posted
def test_no_notice_takes_effect_while_extension_query_fails(inside, founded, clock):
    cycle = opened(founded, clock.now())
    with begin_write():
        log_queries.newest(cycle.id, "C1")[0].calendar_version = "99"
    clock.forward(timedelta(days=40))
    with pytest.raises(NoResultFound):
        tick(inside)
    db.session.rollback()
    assert not list_done_work("notice.gate")
    assert {job.name for job in jobs()} >= {*RELIED_ON}

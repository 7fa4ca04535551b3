"""After a clock jump in either direction, no work is done until the time is trusted again."""

from __future__ import annotations

import os
import sys
import threading
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from apscheduler.schedulers.background import BackgroundScheduler
from click.testing import CliRunner
from flask import Flask

from builders.cycles import opened
from config import Settings
from micro_projects.app import TICK_MARK, create_app
from micro_projects.cli.main import register_commands
from micro_projects.community.audit_trail.queries import history
from micro_projects.community.people.vault import Vault
from micro_projects.demo.founding import Founded
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock, SystemClock
from micro_projects.kernel.clock_jump import (
    MOST,
    ClockJumpDetector,
    ClockReading,
    is_synchronised,
    measure_jump,
    read_monotonic_seconds,
)
from micro_projects.server.scheduler import ClockCheckedWork, keep_pace, run, tick
from support.client import Client

MONDAY = datetime.fromisoformat("2026-03-02T09:00+08:00")
DAY = 24 * 3600


@pytest.fixture
def clock() -> SystemClock:
    """The machine's own, which somebody can set."""
    return SystemClock(MONDAY - SystemClock().now())


@pytest.fixture
def machine(inside: Flask, home: Path) -> Flask:
    """It has no time server."""
    inside.extensions["steady"] = ClockJumpDetector(home / "clock", lambda: False)
    return inside


def count_working_beats(machine: Flask, count: int = 2) -> int:
    """How many of so many beats did their work."""
    done: list[int] = []
    mark = machine.extensions["settings"].home / TICK_MARK

    def work() -> None:
        done.append(tick(machine))
        mark.touch()

    beat = ClockCheckedWork(machine, work)
    for _ in range(count):
        beat()
    db.session.rollback()
    return len(done)


def test_backward_clock_jump_causes_no_waiting() -> None:
    scheduler = BackgroundScheduler(timezone=UTC)
    job = scheduler.add_job(lambda: None, "interval", seconds=5)
    scheduler.start(paused=True)
    soon = datetime.now(UTC) + timedelta(seconds=5)
    job.modify(next_run_time=soon)
    keep_pace(job, 5)
    assert job.next_run_time == soon
    job.modify(next_run_time=soon + timedelta(hours=8))  # the machine said so before it was set back
    keep_pace(job, 5)
    assert job.next_run_time <= datetime.now(UTC)
    scheduler.shutdown()


def test_heartbeat_starts_immediately_and_runs_until_stopped() -> None:
    stop, beats = threading.Event(), []

    def beat() -> None:
        beats.append(1)
        if len(beats) == 3:
            stop.set()

    run(beat, 0.01, stop)
    assert len(beats) >= 3


@pytest.mark.founded
@pytest.mark.parametrize("by", [timedelta(hours=-8), timedelta(days=40)])
@pytest.mark.logs_errors
def test_no_jobs_run_after_clock_jump(
    machine: Flask, founded: Founded, clock: SystemClock, client: Client, by: timedelta
) -> None:
    cycle = opened(founded, clock.now())
    assert count_working_beats(machine) == 2
    assert client.get("/readyz").status_code == 200
    before = history(cycle.ref)
    clock.offset += by
    assert count_working_beats(machine) == 0
    assert history(cycle.ref) == before, "something was disclosed as due"
    answer = client.get("/readyz")
    assert answer.status_code == 503
    assert "clock" in answer.get_data(as_text=True)
    response = client.post("/sign-in", data={"login": "resident01", "password": "wrong"})
    assert response.refusal == "clock_leapt"
    clock.offset -= by
    assert count_working_beats(machine) == 2, "put right, it goes on by itself"


@pytest.mark.founded
@pytest.mark.logs_errors
def test_operator_can_confirm_clock_after_jump(machine: Flask, founded: Founded, clock: SystemClock) -> None:
    cycle = opened(founded, clock.now())
    assert count_working_beats(machine) == 2
    clock.offset += timedelta(days=40)
    assert count_working_beats(machine) == 0
    machine.extensions["steady"].note(clock.now())
    assert count_working_beats(machine) == 2
    assert "notice.release" in [row.act for row in history(cycle.ref)]


@pytest.mark.founded
@pytest.mark.logs_errors
@pytest.mark.skipif(sys.platform != "linux", reason="only Linux reports a synchronised clock")
@pytest.mark.parametrize("way_on", ["synchronised", "confirmed", "corrected"])
def test_date_far_ahead_at_boot_closes_no_period_until_it_is_trusted(machine, founded, clock, home, way_on):
    cycle = opened(founded, clock.now())
    before = history(cycle.ref)
    (home / "clock").write_text(f"{clock.now().timestamp()} 100 an-earlier-boot")
    leap = timedelta(days=40, seconds=read_monotonic_seconds())
    clock.offset += leap
    assert count_working_beats(machine) == 0
    assert history(cycle.ref) == before
    if way_on == "synchronised":
        machine.extensions["steady"] = ClockJumpDetector(home / "clock", lambda: True)
    elif way_on == "confirmed":
        machine.extensions["steady"].note(clock.now())
    else:
        clock.offset -= leap
    assert count_working_beats(machine) == 2
    assert ("notice.release" in [row.act for row in history(cycle.ref)]) == (way_on != "corrected")


@pytest.mark.integration
@pytest.mark.skipif(is_synchronised(), reason="this machine's clock is believed: it has a time server")
def test_command_reports_clock_jump_and_accepts_confirmation(
    environment: dict[str, str], home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, value in environment.items():
        monkeypatch.setenv(name, value)
    run = CliRunner().invoke
    assert run(register_commands(), ["clock"]).exit_code == 0
    at, count, boot = SystemClock().now().timestamp(), read_monotonic_seconds(), "-"
    (home / "clock").write_text(
        f"{at + 8 * 3600} {count} {boot}"
    )  # it was eight hours later at the last tick
    result = run(register_commands(), ["clock"])
    assert result.exit_code == 1
    assert "jumped by -28" in result.output
    assert "clock --right" in result.output
    assert run(register_commands(), ["clock", "--right"]).exit_code == 0
    assert run(register_commands(), ["clock"]).exit_code == 0


@pytest.mark.parametrize(
    ("now", "by"),
    [
        (ClockReading(1060, 160, "a"), 0),
        (ClockReading(1000 + 8 * 3600, 160, "a"), 8 * 3600 - 60),
        (ClockReading(1060 - 8 * 3600, 160, "a"), -8 * 3600),
        (ClockReading(1000 + 8 * 3600, 5, "b"), 0),  # it may have been off for so long
        (ClockReading(1000 - 8 * 3600, 5, "b"), -8 * 3600),
        (ClockReading(1000 + 13 * DAY, 5, "b"), 0),
        (ClockReading(1000 + 15 * DAY, 5, "b"), 15 * DAY),
        (ClockReading(1000 + 40 * DAY, 39 * DAY, "b"), 0),  # only the service was stopped
        (ClockReading(1000 + 40 * DAY, 5, "-"), 0),  # a trial on a Mac
    ],
)
def test_clock_jump_is_measured_against_monotonic_clock(now: ClockReading, by: float) -> None:
    assert measure_jump(ClockReading(1000, 100, "a"), now).total_seconds() == by


def test_time_server_is_trusted_and_small_drift_ignored(tmp_path: Path) -> None:
    at = SystemClock().now()
    ClockJumpDetector(tmp_path / "clock").note(at)
    later = at + timedelta(hours=8)
    assert ClockJumpDetector(tmp_path / "clock", lambda: False).leapt(later) is not None
    assert ClockJumpDetector(tmp_path / "clock", lambda: True).leapt(later) is None
    assert ClockJumpDetector(tmp_path / "clock", lambda: False).leapt(at + MOST / 2) is None


@pytest.mark.integration
def test_deliberately_moved_clock_skips_jump_detection(settings: Settings) -> None:
    assert "steady" not in create_app(settings, ManualClock(MONDAY)).extensions
    assert "steady" not in create_app(replace(settings, clock="+40d")).extensions
    assert "steady" in create_app(settings).extensions


def test_full_disk_does_not_stop_heartbeat(inside: Flask, home: Path) -> None:
    inside.extensions["steady"] = ClockJumpDetector(home / "clock", lambda: False)
    (home / f"clock.{os.getpid()}").symlink_to("/dev/full")
    done: list[int] = []
    ClockCheckedWork(inside, lambda: done.append(1))()
    assert done


@pytest.mark.founded
@pytest.mark.logs_errors
def test_failing_job_is_tried_once_per_tick(inside: Flask, caplog) -> None:
    inside.extensions["vault"] = Vault(bytes(32))
    tick(inside)
    assert caplog.text.count("job roll.clues failed") == 1

"""The machine's clock is set, back or forth, while people vote and periods run: nothing is done by it until it is right."""

from __future__ import annotations

import os
import threading
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from apscheduler.schedulers.background import BackgroundScheduler
from click.testing import CliRunner
from flask import Flask

from config import Settings
from makers.cycles import opened
from micro_projects.app import TICK_MARK, create_app
from micro_projects.cli.main import attach
from micro_projects.community.journal.queries import history
from micro_projects.community.people.vault import Vault
from micro_projects.demo.founding import Founded
from micro_projects.kernel.clock import ManualClock, SystemClock
from micro_projects.kernel.clock_jump import MOST, Noted, Steady, counted, is_synchronised, leap
from micro_projects.server.scheduler import Beat, keep_pace, run, tick
from support.client import Client

MONDAY = datetime.fromisoformat("2026-03-02T09:00+08:00")


@pytest.fixture
def clock() -> SystemClock:
    """The machine's own, which somebody can set."""
    return SystemClock(MONDAY - SystemClock().now())


@pytest.fixture
def machine(inside: Flask, home: Path) -> Flask:
    """It has no time server."""
    inside.extensions["steady"] = Steady(home / "clock", lambda: False)
    return inside


def rounds(machine: Flask, count: int = 2) -> int:
    """How many of so many beats did their work."""
    done: list[int] = []
    mark = machine.extensions["settings"].home / TICK_MARK

    def work() -> None:
        done.append(tick(machine))
        mark.touch()

    beat = Beat(machine, work)
    for _ in range(count):
        beat()
    return len(done)


def test_a_clock_set_back_makes_nobody_wait() -> None:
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


def test_it_beats_at_once_and_until_it_is_told_to_stop() -> None:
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
def test_nothing_is_done_by_a_clock_that_leapt(
    machine: Flask, founded: Founded, clock: SystemClock, client: Client, by: timedelta
) -> None:
    cycle = opened(founded, clock.now())
    assert rounds(machine) == 2
    assert client.get("/readyz").status_code == 200
    before = history(cycle.ref)
    clock.offset += by
    assert rounds(machine) == 0
    assert history(cycle.ref) == before, "something was disclosed as due"
    answer = client.get("/readyz")
    assert answer.status_code == 503
    assert "clock" in answer.get_data(as_text=True)
    response = client.post("/sign-in", data={"login": "resident01", "password": "wrong"})
    assert "服务器的时钟突然变了" in response.get_data(as_text=True)
    clock.offset -= by
    assert rounds(machine) == 2, "put right, it goes on by itself"


@pytest.mark.founded
@pytest.mark.logs_errors
def test_somebody_who_compared_says_that_it_is_right(
    machine: Flask, founded: Founded, clock: SystemClock
) -> None:
    cycle = opened(founded, clock.now())
    assert rounds(machine) == 2
    clock.offset += timedelta(days=40)
    assert rounds(machine) == 0
    machine.extensions["steady"].note(clock.now())
    assert rounds(machine) == 2
    assert "notice.release" in [row.act for row in history(cycle.ref)]


@pytest.mark.skipif(is_synchronised(), reason="this machine's clock is believed: it has a time server")
def test_the_command_says_it_and_takes_the_answer(
    environment: dict[str, str], home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, value in environment.items():
        monkeypatch.setenv(name, value)
    run = CliRunner().invoke
    assert run(attach(), ["clock"]).exit_code == 0
    at, count, boot = SystemClock().now().timestamp(), counted(), "-"
    (home / "clock").write_text(
        f"{at + 8 * 3600} {count} {boot}"
    )  # it was eight hours later at the last tick
    result = run(attach(), ["clock"])
    assert result.exit_code == 1
    assert "leapt by -28" in result.output
    assert "clock --right" in result.output
    assert run(attach(), ["clock", "--right"]).exit_code == 0
    assert run(attach(), ["clock"]).exit_code == 0


@pytest.mark.parametrize(
    ("now", "by"),
    [
        (Noted(1060, 160, "a"), 0),
        (Noted(1000 + 8 * 3600, 160, "a"), 8 * 3600 - 60),
        (Noted(1060 - 8 * 3600, 160, "a"), -8 * 3600),
        (Noted(1000 + 8 * 3600, 5, "b"), 0),  # it may have been off for so long
        (Noted(1000 - 8 * 3600, 5, "b"), -8 * 3600),
    ],
)
def test_two_clocks_are_compared(now: Noted, by: float) -> None:
    assert leap(Noted(1000, 100, "a"), now).total_seconds() == by


def test_a_time_server_is_believed_and_seconds_are_nothing(tmp_path: Path) -> None:
    at = SystemClock().now()
    Steady(tmp_path / "clock").note(at)
    later = at + timedelta(hours=8)
    assert Steady(tmp_path / "clock", lambda: False).leapt(later) is not None
    assert Steady(tmp_path / "clock", lambda: True).leapt(later) is None
    assert Steady(tmp_path / "clock", lambda: False).leapt(at + MOST / 2) is None


def test_a_clock_moved_on_purpose_is_not_watched(settings: Settings) -> None:
    assert "steady" not in create_app(settings, ManualClock(MONDAY)).extensions
    assert "steady" not in create_app(replace(settings, clock="+40d")).extensions
    assert "steady" in create_app(settings).extensions


def test_a_full_data_folder_stops_no_beat(inside: Flask, home: Path) -> None:
    inside.extensions["steady"] = Steady(home / "clock", lambda: False)
    (home / f"clock.{os.getpid()}").symlink_to("/dev/full")
    done: list[int] = []
    Beat(inside, lambda: done.append(1))()
    assert done


@pytest.mark.founded
@pytest.mark.logs_errors
def test_what_fails_is_tried_once_in_a_tick_though_time_goes_on(inside: Flask, caplog) -> None:
    inside.extensions["vault"] = Vault(bytes(32))
    tick(inside)
    assert caplog.text.count("due work failed: roll.clues") == 1

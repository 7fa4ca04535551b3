"""Killing four appending processes and the signer leaves no gap, fork or unlogged action."""

from __future__ import annotations

import json
import os
import time
from collections import Counter
from collections.abc import Callable
from functools import partial
from pathlib import Path
from random import Random

import pytest
from flask import Flask
from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.disclosure import integrity
from micro_projects.disclosure.log.models import Log, LogEntry
from micro_projects.disclosure.signing import integrity as signing_integrity
from micro_projects.disclosure.signing import keys as signing_keys
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.disclosure.signing.models import LogAlarm, LogCheckpoint
from micro_projects.extensions import db
from support import appending
from support.appending import ENTRIES
from support.forked import Forked, run_cli

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.slow]

PROCESSES, TARGET = 4, int(os.environ.get("APPENDED_ENTRIES", "1200"))
"""`APPENDED_ENTRIES=5000 pytest tests/faults/test_log_appending.py` is the longer run."""
KILLS = 4
"""Times that a process appending dies, and each time the signer too."""
PATIENCE = 420


class LogProcesses:
    """The processes: appending ones that say what was acknowledged, and the signer."""

    def __init__(self, environment: dict[str, str], home: Path) -> None:
        self.environment = environment
        self.home = home
        self.names = 0
        self.appending: list[Forked] = []
        self.sign()

    def append(self) -> None:
        """One more that appends."""
        self.names += 1
        name = f"p{self.names}"
        work = partial(appending.main, name, TARGET)
        self.appending.append(self._start(work, said=self.home / f"{name}.said"))

    def sign(self) -> None:
        """The signer, started anew."""
        self.signer = self._start(partial(run_cli, "signer"))

    def _start(self, work: Callable[[], None], said: Path | None = None) -> Forked:
        return Forked(work, self.environment, log=self.home / "faults.log", said=said)

    def kill(self, chance: Random) -> None:
        """One that appends, and the signer, at once and without a word; others take their place."""
        dead = self.appending.pop(chance.randrange(len(self.appending)))
        for process in (dead, self.signer):
            process.kill()
            process.wait()
        self.append()
        self.sign()

    def acknowledged(self) -> set[str]:
        """The acts that were said to be done."""
        return {
            line for output_file in self.home.glob("p*.said") for line in output_file.read_text().splitlines()
        }

    def end(self) -> None:
        """All of them, whatever they do."""
        for process in (*self.appending, self.signer):
            if process.poll() is None:
                process.kill()
            process.wait()


def size() -> int:
    db.session.rollback()
    return db.session.scalar(select(func.max(Log.size))) or 0


def test_log_has_no_gaps_or_forks_when_writers_and_signer_are_killed(
    inside: Flask, environment: dict[str, str], home: Path
) -> None:
    chance = Random(5)
    before = size()
    until = time.monotonic() + PATIENCE
    running = LogProcesses(environment, home)
    try:
        for _ in range(PROCESSES):
            running.append()
        for mark in sorted(chance.sample(range(before + 100, TARGET - 500), KILLS)):
            while size() < mark or signing_queries.signed_size(1) <= before:
                assert time.monotonic() < until, (home / "faults.log").read_text()[-2000:]
                time.sleep(0.02)
            running.kill(chance)
        for process in running.appending:
            assert process.wait(max(1, until - time.monotonic())) == 0, (home / "faults.log").read_text()[
                -2000:
            ]
        while signing_queries.signed_size(1) < size():
            assert time.monotonic() < until, (home / "faults.log").read_text()[-2000:]
            assert running.signer.poll() is None
            time.sleep(0.05)
        running.signer.terminate()
        assert running.signer.wait(30) == 0
    finally:
        running.end()
    _assert_every_action_logged(running.acknowledged(), before)
    _assert_log_not_forked(home)


def _assert_every_action_logged(acknowledged: set[str], before: int) -> None:
    acts = Counter(
        json.loads(facts)["code"]
        for facts in db.session.scalars(select(AuditEntry.facts).where(AuditEntry.act == "test.append"))
    )
    entries = Counter(db.session.scalars(select(LogEntry.subject_code).where(LogEntry.index >= before)))
    assert set(acts.values()) == {1}
    assert entries == dict.fromkeys(acts, ENTRIES)
    assert acknowledged <= set(acts), "what was acknowledged is there"
    assert len(acts) - len(acknowledged) <= KILLS, "at most what was in hand when somebody died"
    assert sum(entries.values()) == size() - before >= TARGET - before


def _assert_log_not_forked(home: Path) -> None:
    db.session.rollback()
    heads = list(db.session.scalars(select(LogCheckpoint).order_by(LogCheckpoint.size)))
    assert len(heads) > 2, "signed before, while they died, and after"
    assert heads[-1].size == size()
    assert signing_keys.read_checkpoint(home / "keys", "QH") == heads[-1].note
    assert db.session.scalars(select(LogAlarm)).all() == []
    for check in (
        integrity.log_findings,
        signing_integrity.heads,
        signing_integrity.signer,
        signing_integrity.succession,
    ):
        assert [found.what for found in check()] == []

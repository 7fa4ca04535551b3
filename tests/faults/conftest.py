"""Communities in mid-procedure, for fault injection."""

from __future__ import annotations

import json
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from flask import Flask

from builders.council import Council, FakeAgendaSource
from builders.projects import Works
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.demo.founding import Founded
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.subject import Subject
from micro_projects.web.transactions import begin_write
from support import pooler, postgres
from support.programs import report_missing
from support.voting import VotingScenario


@pytest.fixture
def story(inside: Flask, clock: ManualClock, founded: Founded) -> VotingScenario:
    """The founded district; nothing else has happened."""
    return VotingScenario(inside, clock, founded)


@pytest.fixture
def voting(story: VotingScenario) -> VotingScenario:
    """A round of three proposals, open."""
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    story.freeze()
    story.to(story.round.opens_at)
    assert story.round.state == "open"
    return story


@pytest.fixture
def works(inside: Flask, clock: ManualClock, founded: Founded) -> Works:
    """An open cycle, and a supervisor for every project."""
    builder = Works(inside, clock, founded)
    builder.begin()
    builder.oversee()
    return builder


@pytest.fixture
def council(
    inside: Flask, clock: ManualClock, founded: Founded, monkeypatch: pytest.MonkeyPatch
) -> tuple[Council, FakeAgendaSource]:
    """The council, and one proposal that waits for its motion."""
    place = founded.place()
    with begin_write():
        subject = audit_trail.new_subject("proposal", "X-1", place.id, place.path)
    waiting = FakeAgendaSource(Subject("proposal", subject.id)).answer("proposal.advance", monkeypatch)
    return Council(inside, clock, founded), waiting


@pytest.fixture(params=["directly", "behind PgBouncer"])
def way(request: pytest.FixtureRequest, run_folder: Path) -> Iterator[Path]:
    """A socket at which PostgreSQL answers: its own, or that of a pooler with two connections for everybody."""
    server = postgres.start(run_folder)
    if request.param == "directly":
        yield server / ".s.PGSQL.5432"
        return
    if pooler.program() is None:
        report_missing("PgBouncer is not installed (Debian: pgbouncer)")
    with pooler.running(run_folder, server) as socket:
        yield socket


@pytest.fixture
def cluster(run_folder: Path) -> Iterator[Path]:
    """A cluster of this test's own, which it may stop."""
    folder = Path(tempfile.mkdtemp(prefix="cluster-", dir=run_folder))
    folder.chmod(0o755)
    yield folder
    pid = json.loads((folder / "postgres.json").read_text())["pid"]
    postgres.stop(folder)
    for left in Path("/dev/shm").glob(f"*faketime_*_{pid}"):  # by the library of `server_clock`
        left.unlink()

"""Two installations whose ballots differ only in their choices are indistinguishable before counting.

The same people vote at the same times through the same channels, but for different projects. Every page, export,
feed, header, log line, table row and data file must be identical. Randomness is seeded per request, so only form
tokens and libsodium's ciphertexts are ignored. Before closing, one installation's ciphertexts are copied to the other
so that the roots and the log match too; any remaining difference must come from a choice.
"""

from __future__ import annotations

import logging
import os
import random
import re
import shutil
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path

import pytest
import sqlalchemy as sa
from flask import Flask

from config import from_environment
from micro_projects.app import create_app
from micro_projects.community.people import queries as people_queries
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.server.scheduler import tick
from micro_projects.voting.rounds import casting, queries
from micro_projects.web.transactions import begin_write
from support import ballot
from support.client import Client
from support.databases import Databases
from support.founded import PASSWORD
from support.routes import addresses

pytestmark = pytest.mark.slow

EVERYBODY = ("", "resident01", "moderator", "worker1", "auditor", "admin")
"""Nobody signed in, a voter, and the roles that see most; the others see less of the same pages."""
OFFICES = ("", "worker1", "auditor", "admin")
VOTERS = 22
ON_PAPER = (30, 31)
TOKEN = re.compile(
    rb'(name="(?:(?:[\w-]+-)?csrf_token|once)"[^>]* value=|name="csrf-token" content=|"token":)"[^"]*"'
)
"""Signed with the time of the machine, not the application's; and the page's number."""
SAME_FOR_ALL = (".pdf", ".zip")
"""Slow to make, and the same whoever asks: asked for once."""
OF_THE_MACHINE = {"Set-Cookie", "Date", "Expires"}
ALIAS = 10
"""Bytes by which SQLAlchemy tells nameless tables of a statement apart: the same twice would mix them up."""


@dataclass
class Installation:
    """One of the two, with what it has said so far."""

    app: Flask
    clock: ManualClock
    home: Path
    choices: Callable[[int, list[str]], list[str]]

    def codes(self) -> list[str]:
        """What is on the ballot."""
        with self.app.app_context():
            found = list(queries.terms(queries.round_or_404(ballot.ROUND)).costs)
            db.session.remove()
        return found

    def client(self, login: str) -> Client:
        """Somebody's browser."""
        browser = self.app.test_client()
        assert isinstance(browser, Client)
        browser.inspect = False
        if login:
            assert browser.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303
        return browser


@contextmanager
def seeded_random(seed: object) -> Iterator[None]:
    """What is random comes from `seed`: the same in both applications, another for every request."""
    drawn, machine = random.Random(repr(seed)), os.urandom

    def urandom(size: int) -> bytes:
        if size == ALIAS:
            return machine(size)
        return drawn.getrandbits(8 * size).to_bytes(size, "big") if size else b""

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(os, "urandom", urandom)
        patch.setattr(random, "_urandom", urandom)
        yield


@pytest.fixture
def worlds(
    databases: Databases, run_folder: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[list[Installation]]:
    """Both, with an open round and nobody's ballot yet."""
    usage = shutil.disk_usage(tmp_path)  # /admin/health shows free space, which other programs change
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: usage)
    installations = []
    for name, choices in (
        ("one", lambda n, codes: codes[:2]),
        ("other", lambda n, codes: [codes[-1 - n % 2]]),
    ):
        home = tmp_path / name
        home.mkdir()
        url = ballot.url(databases, "sqlite", run_folder, home)
        environment = {
            "MICRO_PROJECTS_HOME": str(home),
            "MICRO_PROJECTS_DATABASE_URL": url,
            "MICRO_PROJECTS_BASE_URL": "http://127.0.0.1",
            "MICRO_PROJECTS_SECRET_KEY": "a key that only tests know, long enough for production",
        }
        clock = ManualClock(ballot.current_time(run_folder))
        app = create_app(from_environment(environment), clock)
        app.testing = True
        app.test_client_class = Client
        installations.append(Installation(app, clock, home, choices))
    yield installations
    for world in installations:
        with world.app.app_context():
            db.session.remove()
            for engine in db.engines.values():
                engine.dispose()


def vote(world: Installation) -> None:
    """Everybody's ballot on the web; two on paper."""
    codes = world.codes()
    for n in range(1, VOTERS + 1):
        with seeded_random(("vote", n)):
            by = world.client(f"resident{n:02d}")
            chosen = world.choices(n, codes)
            assert by.post(f"/rounds/{ballot.ROUND}/vote", data={"choices": chosen}).status_code == 200
            assert by.post(f"/rounds/{ballot.ROUND}/ballot", data={"choices": chosen}).status_code == 303
        world.clock.forward(timedelta(minutes=1))
    with world.app.app_context(), seeded_random("paper"):
        round_ = queries.round_or_404(ballot.ROUND)
        for n in ON_PAPER:
            with begin_write() as now:
                casting.hand_in(round_, entry_of(f"resident{n}"), now)
        db.session.remove()


def entry_of(login: str) -> int:
    account = people_queries.account(login)
    assert account is not None
    entry = people_queries.entry_of(account.person_id)
    assert entry is not None
    return entry.id


def capture_all_output(
    world: Installation, caplog: pytest.LogCaptureFixture, logins: Sequence[str]
) -> dict[str, bytes]:
    """What each of `logins` is told by every address, with its headers; log lines; rows; files."""
    everything: dict[str, bytes] = {}
    paths = [path for _, path in addresses(world.app) if path is not None and path != "/sign-out"]
    caplog.clear()
    for login in logins:
        with seeded_random(("in", login, world.clock.now())):
            client = world.client(login)
        for path in paths:
            if login and path.endswith(SAME_FOR_ALL):
                continue
            with seeded_random((login, path)):
                answer = client.get(path)
                head = sorted((k, v) for k, v in answer.headers if k not in OF_THE_MACHINE)
                body = TOKEN.sub(rb"\1", answer.get_data())
                everything[f"{login or 'visitor'} {path}"] = f"{answer.status_code} {head} ".encode() + body
    lines = [f"{record.name} {record.getMessage()}" for record in caplog.records]
    everything["log"] = "\n".join(lines).encode()
    return everything | rows(world) | files(world)


def rows(world: Installation) -> dict[str, bytes]:
    """Every table; of sealed ballots only how long they are."""
    found = {}
    with world.app.app_context(), db.engine.connect() as connection:
        for table in db.metadata.sorted_tables:
            columns = [c if c.name != "sealed" else sa.func.length(c) for c in table.columns]
            listed = connection.execute(sa.select(*columns).order_by(*table.primary_key.columns)).all()
            found[f"table {table.name}"] = repr(listed).encode()
    return found


def copy_sealed_ballots(source: Installation, target: Installation) -> None:
    """Put the sealed bytes of one application into the other."""
    with source.app.app_context():
        sealed = db.session.execute(sa.text("SELECT sealed, part FROM ballot_box")).all()
        db.session.remove()
    with target.app.app_context(), db.engine.begin() as connection:
        for body, part in sealed:
            connection.execute(
                sa.text("UPDATE ballot_box SET sealed = :body WHERE part = :part"),
                {"body": body, "part": part},
            )


def close(world: Installation) -> None:
    """The closing minute. Paper was handed in, so nothing is opened yet."""
    with world.app.app_context():
        closes_at = queries.round_or_404(ballot.ROUND).closes_at
        db.session.remove()
    world.clock.move_to(closes_at)
    with seeded_random("close"):
        tick(world.app)
        sign_due(world.app)
    with world.app.app_context():
        round_ = queries.round_or_404(ballot.ROUND)
        assert (round_.state, round_.opened_at) == ("entering", None)
        db.session.remove()


def files(world: Installation) -> dict[str, bytes]:
    """Every file of the data folder but the database's own."""
    return {
        f"file {path.relative_to(world.home)}": path.read_bytes()
        for path in sorted(world.home.rglob("*"))
        if path.is_file() and ".sqlite3" not in path.name
    }


def differing(first: dict[str, bytes], other: dict[str, bytes]) -> list[str]:
    """Where two applications say something else."""
    return [where for where in first | other if first.get(where) != other.get(where)]


def test_no_page_log_row_or_file_depends_on_choices_before_count(
    worlds: list[Installation], caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.INFO, "markdown_it")  # traces only the first, uncached rendering of a guide
    caplog.set_level(logging.DEBUG)
    for world in worlds:
        vote(world)
    first, other = (capture_all_output(world, caplog, EVERYBODY) for world in worlds)
    assert len(first) > 600
    assert first["log"].splitlines() == other["log"].splitlines()
    assert differing(first, other) == []
    copy_sealed_ballots(*worlds)
    for world in worlds:
        close(world)
    first, other = (capture_all_output(world, caplog, OFFICES) for world in worlds)
    assert b"round.closed" in first["table log_entry"]
    assert differing(first, other) == []


def test_leak_comparison_detects_one_extra_voter(
    worlds: list[Installation], caplog: pytest.LogCaptureFixture
) -> None:
    with seeded_random("one more"):
        by = worlds[1].client("resident40")
        chosen = worlds[1].codes()[:1]
        assert by.post(f"/rounds/{ballot.ROUND}/ballot", data={"choices": chosen}).status_code == 303
    first, other = (capture_all_output(world, caplog, ("",)) for world in worlds)
    seen = set(differing(first, other))
    assert {
        f"visitor /rounds/{ballot.ROUND}",
        "table roll_mark",
        "table ballot_box",
        "table journal",
    } <= seen

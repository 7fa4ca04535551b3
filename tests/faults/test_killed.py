"""Killing every process at any moment loses nothing that was acknowledged and does nothing twice (invariant 13)."""

from __future__ import annotations

import os
import sys
import threading
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import timedelta
from pathlib import Path
from random import Random

import httpx
import pytest
from flask import Flask
from sqlalchemy import NullPool, func, select, update

from config import from_environment
from micro_projects.app import create_app
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles.models import Phase
from micro_projects.db.engine import create_engine
from micro_projects.demo.visitor import Visitor
from micro_projects.extensions import db
from micro_projects.kernel import sealing
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import doctor
from micro_projects.proposals.proposal.models import ProposalDraft
from micro_projects.server.scheduler import tick
from micro_projects.voting.rounds import casting, queries, record_content
from micro_projects.voting.rounds import keys as round_keys
from micro_projects.voting.rounds.models import CastVoteRecord
from support import ballot
from support.databases import Databases
from support.founded import PASSWORD
from support.serving import TIMEOUT, ServerProcess

pytestmark = [pytest.mark.each_database, pytest.mark.slow]

VOTERS = 24
THREADS = 6
BALLOTS = int(os.environ.get("CAST_BALLOTS", "312"))
"""`CAST_BALLOTS=2000 pytest tests/faults/test_killed.py` is the longer run."""
TIMES = -(-BALLOTS // VOTERS)
"""How often each votes; and a draft after every third."""
KILLS = max(4, TIMES // 6)
WAIT = TIMEOUT * max(1, TIMES // 13)
"""Seconds for all of it."""
DRAFT = "/c/FT-LH/2026/proposals/new"


@pytest.fixture
def database_url(databases: Databases, database_kind: str, run_folder: Path, home: Path) -> str:
    """A year in which residents are voting, and may still begin a draft."""
    url = ballot.url(databases, database_kind, run_folder, home)
    engine = create_engine(url, poolclass=NullPool)
    with engine.begin() as connection:
        cut_off = ballot.current_time(run_folder) + timedelta(days=1)
        connection.execute(update(Phase).where(Phase.name == "proposing").values(ends_at=cut_off))
    return url


@pytest.fixture
def served(environment: dict[str, str], home: Path, run_folder: Path) -> Iterator[ServerProcess]:
    """The application as people reach it; whatever happens, its processes are gone afterwards."""
    server = ServerProcess(environment, home / "serve.log", ballot.current_time(run_folder))
    server.start()
    yield server
    server.kill()


@dataclass
class Voter:
    """Somebody who sends one page again and again, and remembers what was acknowledged."""

    login: str
    client: httpx.Client
    token: str
    tried: list[tuple[str, ...]] = field(default_factory=list)
    acknowledged: list[int] = field(default_factory=list)
    """Which of the tries."""
    drafts: dict[str, bool] = field(default_factory=dict)
    """By title: whether it was acknowledged."""

    def vote(self, choices: tuple[str, ...]) -> bool:
        """Cast; whether the answer came through."""
        self.tried.append(choices)
        answer = self._post(f"/rounds/{ballot.ROUND}/ballot", {"choices": list(choices), "sheet": self.login})
        if answer is not None:
            self.acknowledged.append(len(self.tried) - 1)
        return answer is not None

    def draft(self, title: str) -> bool:
        """Begin a draft; whether the answer came through."""
        self.drafts[title] = False
        self.drafts[title] = self._post(DRAFT, {"title": title}) is not None
        return self.drafts[title]

    def _post(self, path: str, fields: dict[str, object]) -> httpx.Response | None:
        try:
            answer = self.client.post(path, data={"csrf_token": self.token, **fields})
        except httpx.TransportError:
            return None
        assert answer.status_code in (200, 303), f"{path}: {answer.status_code} {answer.text[:2000]}"
        return answer


def signed_in(served: ServerProcess, n: int) -> Voter:
    client = httpx.Client(
        base_url=served.address, timeout=TIMEOUT, verify=False
    )  # http: no certificates to load
    login = f"resident{n:02d}"
    page = Visitor(client, login).sign_in(PASSWORD).get(f"/rounds/{ballot.ROUND}/vote")
    return Voter(login, client, str(page.form("/vote").values["csrf_token"]))


class VotingLoad:
    """Threads that keep voting while the application is killed under them."""

    def __init__(self, served: ServerProcess, voters: list[Voter], codes: list[str]) -> None:
        self.served, self.voters, self.codes = served, voters, codes
        self.done = 0
        self.moved = threading.Condition()
        self.faults: list[Exception] = []

    def run(self, mine: list[Voter], chance: Random) -> None:
        try:
            for n in range(TIMES):
                for voter in mine:
                    self._one(voter.vote(tuple(chance.sample(self.codes, chance.randint(1, 3)))))
                    if n % 3 == 0:
                        self._one(voter.draft(f"{voter.login}的第{n}份草稿"))
        except Exception as fault:
            self.faults.append(fault)
            with self.moved:
                self.moved.notify_all()

    def _one(self, came_through: bool) -> None:
        with self.moved:
            self.done += 1
            self.moved.notify_all()
        if not came_through and not self.served.answers(TIMEOUT):
            raise RuntimeError("it did not come back")

    def kill_at(self, done: int) -> None:
        """Wait until so many requests were answered or lost, then kill everything, then start again."""
        with self.moved:
            assert self.moved.wait_for(lambda: self.done >= done or self.faults, WAIT)
        self.served.kill()
        self.served.start()


def test_killing_server_neither_loses_nor_duplicates_acknowledged_writes(
    served: ServerProcess, environment: dict[str, str], database_kind: str
) -> None:
    seed = Random().randrange(10**6)
    sys.stdout.write(f"seed {seed}\n")
    chance = Random(seed)
    voters = [signed_in(served, n) for n in range(1, VOTERS + 1)]
    page = Visitor(voters[0].client).get(f"/rounds/{ballot.ROUND}/vote")
    crowd = VotingLoad(served, voters, page.form("/vote").choices["choices"])
    threads = [
        threading.Thread(target=crowd.run, args=(voters[n::THREADS], Random(chance.random())))
        for n in range(THREADS)
    ]
    for thread in threads:
        thread.start()
    total = VOTERS * (TIMES + -(-TIMES // 3))
    for moment in sorted(chance.sample(range(10, total - 20), KILLS)):
        crowd.kill_at(moment)
    for thread in threads:
        thread.join(2 * WAIT)
    served.kill()
    assert not crowd.faults
    lost = sum(len(v.tried) - len(v.acknowledged) for v in voters)
    sys.stdout.write(f"{total} requests on {database_kind}, {lost} ballots unanswered, {KILLS} kills\n")

    clock = ManualClock(served.now())
    app = create_app(from_environment({**environment, "MICRO_PROJECTS_BASE_URL": served.address}), clock)
    with app.app_context():
        _assert_ballots_stored_once(voters)
        _assert_drafts_stored_once(voters)
        _assert_casts_audited(voters)
        assert [str(finding) for finding in doctor.examine(app)] == []
        _assert_all_ballots_counted(app, clock, voters)
        assert [str(finding) for finding in doctor.examine(app)] == []
        db.session.remove()
        db.engine.dispose()


def _assert_ballots_stored_once(voters: list[Voter]) -> None:
    """One mark and one ballot each; it says what was acknowledged first, or what was tried before that."""
    round_ = queries.round_or_404(ballot.ROUND)
    key = round_keys.private(ballot.ROUND)
    opened = [
        record_content.opened(sealing.unseal(key, one), round_.frozen_hash)
        for one in queries.sealed(round_.id)
    ]
    assert len(opened) == queries.turnout(round_.id)["web"] == len(voters)
    by_receipt = {content.receipt: set(content.ballot.projects) for content in opened}
    for voter in voters:
        entry = db.session.scalar(select(RollEntry.id).where(RollEntry.person_id == _get_person_id(voter)))
        assert voter.acknowledged, f"{voter.login} was never answered"
        stored_choices = by_receipt[casting.derive_receipt(round_, entry, "", voter.login).hash]
        assert stored_choices in [set(choices) for choices in voter.tried[: voter.acknowledged[0] + 1]], voter


def _assert_drafts_stored_once(voters: list[Voter]) -> None:
    titles = Counter(db.session.scalars(select(ProposalDraft.title)))
    for voter in voters:
        for title, acknowledged in voter.drafts.items():
            assert titles[title] == 1 if acknowledged else titles[title] <= 1, title


def _assert_casts_audited(voters: list[Voter]) -> None:
    query = select(AuditEntry.person_id, func.count()).where(AuditEntry.act == "ballot.cast")
    audit_counts: dict[int | None, int] = defaultdict(int)
    audit_counts |= {row[0]: row[1] for row in db.session.execute(query.group_by(AuditEntry.person_id))}
    for voter in voters:
        assert audit_counts[_get_person_id(voter)] == 1, voter.login


def _assert_all_ballots_counted(app: Flask, clock: ManualClock, voters: list[Voter]) -> None:
    """The vote is closed and counted as if nothing had happened."""
    clock.move_to(queries.round_or_404(ballot.ROUND).closes_at)
    db.session.rollback()
    tick(app)
    db.session.rollback()
    round_ = queries.round_or_404(ballot.ROUND)
    assert round_.state in ("reconciled", "counted")
    records = db.session.scalars(select(CastVoteRecord).where(CastVoteRecord.round_id == round_.id)).all()
    assert len(records) == round_.ballots == len(voters)
    db.session.rollback()


def _get_person_id(voter: Voter) -> int:
    account = people_queries.account(voter.login)
    assert account is not None
    return account.person_id

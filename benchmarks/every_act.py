"""Every kind of act, with ten times a community's people on the roll: the write lock. Target: none over 50 ms.

The tests of the features play, on SQLite, two at a time. What they assert is not asked: some count the roll, or expect
whom a lot draws. Acts that grow with something else than the roll are played by `large_acts.py`.

    .venv/bin/python benchmarks/every_act.py [tests/voting …]
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import threading
from collections.abc import Callable, Iterable
from contextlib import AbstractContextManager
from datetime import datetime
from pathlib import Path
from typing import Any, NamedTuple

import pytest
from acts import Held, Watch, tell
from flask import has_request_context, request
from sqlalchemy import insert, select
from sqlalchemy.orm import Session

from micro_projects import clockwork
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.demo import founding, year
from micro_projects.extensions import db
from micro_projects.supervision.audits.acts.words import WORDS
from support import asleep, belonging, disclosed, pressed

PEOPLE = 20_000
FEATURES = (
    *("community", "counter", "cycles", "deliberation", "disclosure", "execution", "founding"),
    *("neighbourhood", "proposals", "supervision", "voting"),
)
FOLDER = "EVERY_ACT_FOLDER"
"""In the environment of the processes that play: where each leaves what it saw."""
WHY = {
    "places.add": "the first act of a founding: nobody is served yet",
    "places.import_map": "a test reads the map inside its act; the page reads it before",
    "proposal.ballot": "a round is frozen whole: list and money, the roll is noted, each project takes its step",
    "log.succeed": "a command of the operator, after a lost or stolen key",
    "round.bring_in": "all at once, as programs may; the page writes it in a chain of acts",
    "forum.prepare_draw": "the population is read in the act, as programs may; the page reads it before",
}


class Seen(NamedTuple):
    """One act: all that it journalled, the lock and the CPU, and whether a page or the clock did it."""

    kinds: list[str]
    held: float
    cpu: float
    served: bool


class Playing(Watch):
    """A plugin of pytest that keeps every act of the tests' own thread."""

    def __init__(self) -> None:
        super().__init__()
        self.seen: list[Seen] = []

    def write_transaction(self, session: Session, **how: Any) -> AbstractContextManager[None]:
        """Acts that race each other are not timed."""
        alone = threading.current_thread() is threading.main_thread()
        return super().write_transaction(session, **how) if alone else self._inner(session, **how)

    def keep(self, kinds: list[str], held: float, cpu: float) -> None:
        """With who did it."""
        sent = has_request_context() and request.method == "POST"
        self.seen.append(Seen(kinds, held, cpu, sent or clockwork._going.get(None) is not None))

    def pytest_unconfigure(self) -> None:
        """Leave it for `main`."""
        Path(os.environ[FOLDER], str(os.getpid())).write_text(json.dumps(self.seen))


def pytest_configure(config: pytest.Config) -> None:
    """Wherever the demo's district is founded it is crowded; the suite's own checks would be timed with each act."""
    disclosed.watch = asleep.watch = belonging.watch = pressed.watch = lambda *_: None
    founding.found = crowded(founding.found)
    year.MONEY["min_turnout"] = "0"
    config.pluginmanager.register(Playing())


def crowded(found: Callable[[datetime, str], founding.Founded]) -> Callable[..., founding.Founded]:
    """The same founding, with people more in its first community: four to a household, none with an account."""

    def with_more(now: datetime, password_hash: str) -> founding.Founded:
        made = found(now, password_hash)
        people = [{"token": f"more{n}", "public_name": "居民", "created_at": now} for n in range(PEOPLE)]
        db.session.execute(insert(Person), people)
        alike = {"place_id": made.place().id, "has_clues": True, "added_at": now}
        entries = [
            {"code": f"more{n}", "person_id": n, "household": f"more{n // 4}", **alike}
            for n in db.session.scalars(select(Person.id).where(Person.token.startswith("more")))
        ]
        db.session.execute(insert(RollEntry), entries)
        return made

    return with_more


def played(tests: Iterable[str]) -> tuple[list[Seen], str]:
    """What they did, and pytest's last line."""
    how = ["-q", "--tb=no", "-n", "2", "--dist", "loadgroup", "-p", "every_act", "-p", "no:cacheprovider"]
    quick = ["-m", "not postgres and not browser and not slow", "--no-loadscope-reorder"]
    with tempfile.TemporaryDirectory() as folder:
        here = Path(__file__).resolve().parent
        environment = os.environ | {
            FOLDER: folder,
            "PYTHONPATH": f"{here}{os.pathsep}{here.parent / 'tests'}",
        }
        command = [sys.executable, "-m", "pytest", *how, *quick, *tests]
        run = subprocess.run(command, env=environment, stdout=subprocess.PIPE, text=True, check=False)
        if not run.stdout or run.returncode not in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED):
            sys.exit(run.stdout or "The tests did not start.")
        seen = [Seen(*one) for path in Path(folder).iterdir() for one in json.loads(path.read_text())]
    return seen, run.stdout.splitlines()[-1]


def main() -> None:
    """What pages and the clock did; then the kinds that only a test's own call did."""
    seen, outcome = played(sys.argv[1:] or [f"tests/{name}" for name in FEATURES])
    served = {kind for one in seen if one.served for kind in one.kinds}
    every = {kind for one in seen for kind in one.kinds}
    pages, calls = Held(), Held()
    for one in seen:
        if one.served:
            pages.keep(one.kinds, one.held, one.cpu)
        elif others := [kind for kind in one.kinds if kind not in served]:
            calls.keep(others, one.held, one.cpu)
    print(
        f"{PEOPLE:,} more on the roll; of the tests {outcome}: they were written for a roll of 300, count it, or "
        f"expect whom a lot draws. The journal knows {len(WORDS)} kinds of acts; "
        f"not played: {', '.join(sorted(WORDS.keys() - every)) or 'none'}.\n\n"
        f"{len(served & WORDS.keys())} of them as pages and the clock do them, several in one act at times:"
    )
    tell(pages, WHY)
    if calls.held:
        print("\nThe others as tests call them, at times with what a page does before its turn:")
        tell(calls, WHY)


if __name__ == "__main__":
    main()

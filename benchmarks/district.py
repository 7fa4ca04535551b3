"""A district beside one community alone: sizes, pages, a tick, doctor, back-up, restore. Target: no page grows.

`make bench ONLY="district 100"` measures the whole district: 1.5 million people, 20,000 proposals, 300,000 ballots and
2,000 projects. It needs 15 GB of disk. Without a number it is a tenth of that.
"""

from __future__ import annotations

import os
import re
import resource
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from datetime import datetime
from functools import partial
from pathlib import Path

from filled import COMMUNITY, DATABASE, Size, fill
from flask import Flask
from flask.testing import FlaskClient
from pages import READER, application

from machine import measure, show, table
from micro_projects import doctor, keeping
from micro_projects.clockwork import tick
from micro_projects.community.people.roll import search
from micro_projects.community.places import queries as places
from micro_projects.extensions import db
from support import ballot, rundir
from support.databases import Databases
from support.founded import PASSWORD
from support.statements import counted

USUAL, WHOLE = 10, 100
RUNS = 15
COUNTED = {
    "communities": "SELECT count(*) FROM place WHERE level = 'community'",
    "people on the roll": "SELECT count(*) FROM roll_entry WHERE removed_at IS NULL",
    "proposals": "SELECT count(*) FROM proposal",
    "ballots in open votes": "SELECT count(*) FROM sealed_ballot",
    "projects": "SELECT count(*) FROM project",
    "entries in the log": "SELECT size FROM log",
    "acts in the journal": "SELECT count(*) FROM journal",
}
PUBLIC = {
    "home": "/",
    "community": f"/c/{COMMUNITY}",
    "cycle": f"/c/{COMMUNITY}/2026",
    "list of proposals": f"/c/{COMMUNITY}/2026/proposals",
    "proposal": f"/proposals/{COMMUNITY}-2026-001",
    "result of last year": f"/rounds/{COMMUNITY}-2025-R1/result",
    "project": f"/projects/{COMMUNITY}-2025-001",
    "search": "/search?q=路灯",
    "what projects cost": "/library",
    "public log": "/log/QH",
    "open data": "/open-data",
}
INSIDE = {
    READER: {"ballot": f"/rounds/{ballot.ROUND}/vote"},
    "worker1": {"desk of a community's worker": "/desk"},
    "officer": {"desk of the sub-district": "/desk"},
    "finance": {"desk of finance": "/desk"},
    "district": {"desk of the district": "/desk"},
}
"""By who looks at it."""
TYPED = "王伟 12栋"


def sizes(home: Path) -> Iterator[tuple[str, str]]:
    """How much there is, in rows and in bytes."""
    with closing(sqlite3.connect(home / DATABASE)) as connection:
        for what, query in COUNTED.items():
            yield what, f"{connection.execute(query).fetchone()[0]:,}"
    yield "database", megabytes((home / DATABASE).stat().st_size)
    stored = sum(path.stat().st_size for path in (home / "files").rglob("*") if path.is_file())
    yield "photos and documents", megabytes(stored)


def pages(app: Flask) -> Iterator[tuple[str, str]]:
    """Statements and CPU of pages, signed out and as those who work there; and of signing in."""
    visitor = app.test_client()
    for name, path in PUBLIC.items():
        yield name, looked_at(visitor, path)
    for login, paths in INSIDE.items():
        client = app.test_client()
        entered = partial(sign_in, client, login)
        if login == READER:
            yield "signing in", asked_and_taken(entered)
        entered()
        for name, path in paths.items():
            yield name, looked_at(client, path)


def looked_at(client: FlaskClient, path: str) -> str:
    """One page."""
    assert client.get(path).status_code == 200, path
    return asked_and_taken(lambda: client.get(path))


def sign_in(client: FlaskClient, login: str) -> None:
    """As people do."""
    client.delete_cookie("session")
    token = re.search(r'name="csrf_token"[^>]*value="([^"]+)"', client.get("/sign-in").text)
    assert token is not None
    who = {"login": login, "password": PASSWORD, "next": "", "csrf_token": token[1]}
    assert client.post("/sign-in", data=who).status_code == 303, login


def clock_and_roll(app: Flask) -> Iterator[tuple[str, str]]:
    """A tick with nothing due, and somebody found half typed among the people of a community."""
    yield "a tick with nothing due", asked_and_taken(lambda: tick(app))
    with app.app_context():
        place = places.community(COMMUNITY).id
        yield f"“{TYPED}” found on the roll", asked_and_taken(lambda: search.search(place, TYPED))


def asked_and_taken(work: Callable[[], object]) -> str:
    """Statements, and the CPU of several runs."""
    work()
    with counted() as asked:
        work()
    return f"{len(asked)}: {measure(work, runs=RUNS, clock=time.process_time)}"


# -- what an operator does, each in a process of its own -----------------------------------------------------


def examined(home: Path, at: datetime) -> None:
    """Doctor finds nothing."""
    app = application(f"sqlite:///{home / DATABASE}", home, at)
    with app.app_context():
        findings = doctor.examine(app)
    assert not findings, findings[:5]


def backed_up(home: Path, at: datetime) -> None:
    """Database and files, copied."""
    app = application(f"sqlite:///{home / DATABASE}", home, at)
    with app.app_context():
        keeping.back_up(app, home / "copy")


def restored(home: Path, at: datetime) -> None:
    """Brought back into an empty place, after the log in the copy was found whole."""
    again = home / "again"
    shutil.copytree(home / "keys", again / "keys")
    app = application(f"sqlite:///{again / DATABASE}", again, at)
    with app.app_context():
        assert keeping.restore(app, home / "copy") is None


TASKS = {"doctor": examined, "back-up": backed_up, "restore": restored}


def apart(home: Path, at: datetime) -> Iterator[tuple[str, str]]:
    """How long each task takes, its CPU, and the most memory it held."""
    for what in TASKS:
        if what == "restore":
            (home / DATABASE).unlink()  # there may be no room for three
        said = subprocess.run(
            [sys.executable, __file__, what, home, at.isoformat()],
            env=os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)},
            check=True,
            stdout=subprocess.PIPE,
            text=True,
        )
        yield what, said.stdout.strip()


def task(what: str, home: str, at: str) -> None:
    """Do it here, and say what it took."""
    start = time.perf_counter()
    TASKS[what](Path(home), datetime.fromisoformat(at))
    took, used = time.perf_counter() - start, resource.getrusage(resource.RUSAGE_SELF)
    print(f"{show(took)}, CPU {show(used.ru_utime + used.ru_stime)}, {used.ru_maxrss // 1024:,} MB of memory")


def megabytes(size: int) -> str:
    """For people."""
    return f"{size / 1e6:,.0f} MB"


def measured(databases: Databases, folder: Path, size: Size) -> dict[str, str]:
    """Everything about a district of one size."""
    with tempfile.TemporaryDirectory(prefix="micro-projects-district-") as disk:
        home, start = Path(disk), time.process_time()
        app = fill(databases, folder, home, size)
        found = {"CPU to fill it": show(time.process_time() - start), **dict(sizes(home))}
        found |= {**dict(pages(app)), **dict(clock_and_roll(app))}
        with app.app_context():
            db.session.remove()
            db.engine.dispose()
        return found | dict(apart(home, ballot.opened(folder)))


def main(communities: int) -> None:
    """One community, then many: each figure beside the other."""
    folder = rundir.make()
    databases = Databases(folder)
    try:
        one, many = (measured(databases, folder, Size(number)) for number in (1, communities))
    finally:
        rundir.remove(folder)
    print(
        f"{communities} communities of 15,000 people, each with an open vote and four years behind it: "
        f"{'the whole district' if communities >= WHOLE else f'{communities / WHOLE:.0%} of the whole district'}. "
        f"Statements, then CPU of {RUNS} runs in process.\n"
    )
    rows = [[what, figure, many[what]] for what, figure in one.items()]
    print(table(["what", "with one", f"with {communities}"], rows))


if __name__ == "__main__":
    if sys.argv[1:2] and sys.argv[1] in TASKS:
        task(*sys.argv[1:4])
    else:
        main(int(sys.argv[1]) if len(sys.argv) > 1 else USUAL)

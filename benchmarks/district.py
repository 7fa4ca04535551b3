"""A district beside one community: sizes, pages, a tick, doctor, backup. Target: constant statements per page.

`make bench ONLY="district 100"` measures the whole district: 1.5 million people, 20,000 proposals, 300,000 ballots and
2,000 projects. It needs 30 GB of disk. Without a number it is a tenth of that. Where PostgreSQL is installed the
district is moved there and measured again.
"""

from __future__ import annotations

import os
import re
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

from filled import COMMUNITY, DATABASE, Size, app_session, fill
from flask import Flask
from flask.testing import FlaskClient
from pages import READER, application

from machine import format_duration, measure, progress, table
from micro_projects.community.people.roll import search
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.ops import backup, doctor, sqlite_to_postgresql
from micro_projects.server.scheduler import tick
from support import ballot, postgres, rundir
from support.databases import Databases
from support.founded import PASSWORD
from support.statements import record_statements

USUAL = 10
WHOLE = 100
RUNS = 15
WAITED = 0.0005
"""Seconds; less is noise."""
COUNTED = {
    "communities": "SELECT count(*) FROM place WHERE level = 'community'",
    "people on the roll": "SELECT count(*) FROM roll_entry WHERE removed_at IS NULL",
    "proposals": "SELECT count(*) FROM proposal",
    "ballots in open votes": "SELECT count(*) FROM roll_mark m JOIN round r ON r.id = m.round_id AND r.state = 'open'",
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
    "its catalogue": "/open-data/catalog.jsonld",
    "sitemap": "/sitemap.xml",
}
INSIDE = {
    READER: {"ballot": f"/rounds/{ballot.ROUND}/vote"},
    "worker1": {"desk of a community's worker": "/desk"},
    "officer": {"desk of the sub-district": "/desk"},
    "finance": {"desk of finance": "/desk"},
    "district": {"desk of the district": "/desk"},
    "auditor": {
        "the auditor's flags": "/audit",
        "a project's journal": f"/audit/journal?code={COMMUNITY}-2025-001",
    },
}
"""By who looks at it."""
AS_INSTALLED = {
    "fsync": "on",
    "synchronous_commit": "on",
    "full_page_writes": "on",
    "autovacuum": "on",
    "shared_buffers": "128MB",
}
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
        yield name, measure_page(visitor, path)
    for login, paths in INSIDE.items():
        client = app.test_client()
        entered = partial(sign_in, client, login)
        if login == READER:
            yield "signing in", measure_queries_and_cpu(entered)
        entered()
        for name, path in paths.items():
            yield name, measure_page(client, path)


def measure_page(client: FlaskClient, path: str) -> str:
    """One page."""
    assert client.get(path).status_code == 200, path
    return measure_queries_and_cpu(lambda: client.get(path))


def sign_in(client: FlaskClient, login: str) -> None:
    """As people do."""
    client.delete_cookie("session")
    token = re.search(r'name="csrf_token"[^>]*value="([^"]+)"', client.get("/sign-in").text)
    assert token is not None
    who = {"login": login, "password": PASSWORD, "next": "", "csrf_token": token[1]}
    assert client.post("/sign-in", data=who).status_code == 303, login


def measure_scheduler_and_search(app: Flask) -> Iterator[tuple[str, str]]:
    """A tick with nothing due, and somebody found half typed among the people of a community."""
    yield "a tick with nothing due", measure_queries_and_cpu(lambda: tick(app))
    yield (
        "the first tick of an hour",
        measure_queries_and_cpu(lambda: (app.extensions.pop("nothing_due"), tick(app))),
    )
    with app.app_context():
        place = place_queries.community(COMMUNITY).id
        yield f"“{TYPED}” found on the roll", measure_queries_and_cpu(lambda: search.search(place, TYPED))


def measure_queries_and_cpu(work: Callable[[], object]) -> str:
    """Statements, the CPU of several runs, and how long each waited besides: for the database's server."""
    work()
    with record_statements() as asked:
        work()
    began = time.perf_counter() - time.process_time()
    times = measure(work, runs=RUNS, warm_up=0, clock=time.process_time)
    waited = (time.perf_counter() - time.process_time() - began) / RUNS
    return f"{len(asked)}: {times}" + (f"; {format_duration(waited)} more" if waited > WAITED else "")


# -- what an operator does, each in a process of its own -----------------------------------------------------


def run_doctor(url: str, home: Path, at: datetime) -> None:
    """Doctor finds nothing."""
    app = application(url, home, at)
    with app.app_context():
        findings = doctor.examine(app)
    assert not findings, findings[:5]


def run_backup(url: str, home: Path, at: datetime) -> None:
    """Database and files, copied."""
    app = application(url, home, at)
    with app.app_context():
        backup.back_up(app, home / "copy")


def run_restore(url: str, home: Path, at: datetime) -> None:
    """Brought back into an empty place, after the log in the copy was found whole."""
    again = home / "again"
    shutil.copytree(home / "keys", again / "keys")
    app = application(url, again, at)
    with app.app_context():
        assert backup.restore(app, home / "copy") is None


def run_move(url: str, home: Path, at: datetime) -> None:
    """From SQLite into an empty PostgreSQL database, proved equal."""
    app = application(f"sqlite:///{home / DATABASE}", home, at)
    with app.app_context():
        sqlite_to_postgresql.move(db.engine, url)


TASKS = {"doctor": run_doctor, "back-up": run_backup, "restore": run_restore, "move": run_move}


def measure_in_subprocess(what: str, url: str, home: Path, at: datetime) -> str:
    """How long a task takes, its CPU, and the most memory it held."""
    result = subprocess.run(
        [sys.executable, __file__, what, url, home, at.isoformat()],
        env=os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)},
        check=True,
        stdout=subprocess.PIPE,
        text=True,
    )
    return result.stdout.strip()


def task(what: str, url: str, home: str, at: str) -> None:
    """Do it here, and say what it took."""
    start = time.perf_counter()
    TASKS[what](url, Path(home), datetime.fromisoformat(at))
    took = time.perf_counter() - start
    status = Path("/proc/self/status").read_text()  # rusage knows the parent's peak too
    most = re.search(r"VmHWM:\s+(\d+)", status)
    assert most is not None
    print(
        f"{format_duration(took)}, CPU {format_duration(time.process_time())}, {int(most[1]) // 1024:,} MB of memory"
    )


def megabytes(size: int) -> str:
    """For people."""
    return f"{size / 1e6:,.0f} MB"


def measure_operations(url: str, home: Path, at: datetime, empty: str) -> dict[str, str]:
    """Pages, the clock, and what an operator does; `empty`: the database that the back-up is brought back into."""
    app = application(url, home, at)
    found = {**dict(pages(app)), **dict(measure_scheduler_and_search(app))}
    with app_session(app):
        sign_due(app)
    found |= {what: measure_in_subprocess(what, url, home, at) for what in ("doctor", "back-up")}
    found["restore"] = measure_in_subprocess("restore", empty, home, at)
    for left in ("copy", "again"):
        shutil.rmtree(home / left)
    return found


def on_postgresql(home: Path, at: datetime) -> dict[str, str]:
    """The same district, moved to a server that writes durably and has the usual 128 MB of buffers."""
    postgres.SPEED.update(AS_INSTALLED)
    folder = home / "server"
    folder.mkdir()
    home.chmod(0o755)  # the server's own user passes through
    try:
        databases = Databases(folder)
        url = databases.bare("postgres")
        found = {"moved there": measure_in_subprocess("move", url, home, at)}
        (home / DATABASE).unlink()
        with postgres.connect(postgres.start(folder)) as asked:
            [(size,)] = asked.execute("SELECT max(pg_database_size(oid)) FROM pg_database")
        return (
            found
            | {"database": megabytes(size)}
            | measure_operations(url, home, at, databases.bare("postgres"))
        )
    finally:
        postgres.stop(folder)


def measure_district(databases: Databases, folder: Path, size: Size) -> Iterator[dict[str, str]]:
    """Everything about a district of one size: on SQLite; of many communities on PostgreSQL too."""
    with tempfile.TemporaryDirectory(prefix="micro-projects-district-") as disk:
        home = Path(disk)
        start = time.process_time()
        progress(f"filling {size.communities} communities")
        fill(databases, folder, home, size)
        found = {"CPU to fill it": format_duration(time.process_time() - start), **dict(sizes(home))}
        at = ballot.current_time(folder)
        url = f"sqlite:///{home / DATABASE}"
        progress("measuring on SQLite")
        yield found | measure_operations(url, home, at, f"sqlite:///{home / 'again' / DATABASE}")
        if size.communities > 1 and postgres.binaries():
            progress("measuring on PostgreSQL")
            yield on_postgresql(home, at)


def main(communities: int) -> None:
    """One community, then many: each figure beside the other."""
    folder = rundir.make()
    databases = Databases(folder)
    try:
        columns = [
            column
            for number in (1, communities)
            for column in measure_district(databases, folder, Size(number))
        ]
    finally:
        rundir.remove(folder)
    print(
        f"{communities} communities of 15,000 people, each with an open vote and four years behind it: "
        f"{'the whole district' if communities >= WHOLE else f'{communities / WHOLE:.0%} of the whole district'}. "
        f"Statements, then CPU of {RUNS} runs in process; “more”: what each waited for the server.\n"
    )
    rows = [[what, *(column.get(what, "") for column in columns)] for what in columns[0] | columns[-1]]
    heads = ["what", "with one", f"with {communities}", "the same on PostgreSQL"]
    print(table(heads[: 1 + len(columns)], rows))


if __name__ == "__main__":
    if sys.argv[1:2] and sys.argv[1] in TASKS:
        task(*sys.argv[1:5])
    else:
        main(int(sys.argv[1]) if len(sys.argv) > 1 else USUAL)

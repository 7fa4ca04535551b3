"""Ballots accepted durably over HTTP. Target: 65 % of what a bare endpoint with one durable insert reaches."""

from __future__ import annotations

import argparse
import http.client
import os
import socket
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import urlencode

import httpx
from flask import Flask, Response, request
from sqlalchemy import text

from machine import durable_write, format_duration, percentile, progress, table
from micro_projects.db.engine import create_engine
from micro_projects.demo.visitor import Visitor
from support import ballot, postgres, rundir
from support.databases import KINDS, Databases
from support.founded import PASSWORD
from support.serving import TIMEOUT, ServerProcess

CLIENTS = 64
WORKERS = (2, 4)
TURNS = 3
SECONDS = 30.0
"""Of ours and as much of the bare endpoint, in turns; another number may be given on the command line."""
LOGINS = [*(f"resident{n:02d}" for n in range(1, 61)), *(f"council{n:02d}" for n in range(1, 5))]
FORM = {"Content-Type": "application/x-www-form-urlencoded", "Accept": "text/html"}
DURABLE = {"fsync": "on", "synchronous_commit": "on", "full_page_writes": "on", "shared_buffers": "128MB"}


def bare() -> Flask:
    """The raw ceiling: one endpoint, one insert, durable, the same workers, driver and journal mode."""
    app = Flask("bare")
    url = os.environ["BARE_URL"]
    engine = create_engine(url)  # our engine events: WAL, synchronous=FULL, BEGIN IMMEDIATE for writers

    @app.get("/healthz")
    def healthz() -> Response:
        return Response("ok")

    @app.post("/insert")
    def insert() -> Response:
        with engine.connect().execution_options(write=True) as connection:
            connection.execute(text("INSERT INTO bare (body) VALUES (:body)"), {"body": request.form["body"]})
            connection.commit()
        return Response(status=303, headers={"Location": "/"})

    return app


@dataclass
class LoadResults:
    """What one kind of server answered over its turns."""

    rates: list[float] = field(default_factory=list)
    waits: list[float] = field(default_factory=list)
    errors: int = 0

    def row(self, name: str) -> list[object]:
        """For the table."""
        rates = f"{min(self.rates):.0f} / {statistics.median(self.rates):.0f} / {max(self.rates):.0f}"
        return [
            name,
            rates,
            *(format_duration(percentile(self.waits, part)) for part in (0.5, 0.95, 0.99)),
            self.errors,
        ]


Request = tuple[str, str, Mapping[str, str]]
"""Path, body, headers."""


def load(address: str, requests: list[Request], course: LoadResults, seconds: float) -> None:
    """Every client posts its own request again and again, on one connection, for `seconds`."""
    host = address.removeprefix("http://")
    start = threading.Barrier(len(requests) + 1)
    waits = []
    errors = [0] * len(requests)

    def client(n: int) -> None:
        path, body, headers = requests[n]
        connection = http.client.HTTPConnection(host, timeout=TIMEOUT)
        mine = []
        start.wait()
        until = time.perf_counter() + seconds
        while (began := time.perf_counter()) < until:
            try:
                connection.request("POST", path, body, dict(headers))
                answer = connection.getresponse()
                answer.read()
                errors[n] += answer.status not in (200, 303)
            except OSError, http.client.HTTPException:
                errors[n] += 1
                connection.close()
            mine.append(time.perf_counter() - began)
        connection.close()
        waits.append(mine)

    threads = [threading.Thread(target=client, args=(n,)) for n in range(len(requests))]
    for thread in threads:
        thread.start()
    start.wait()
    began = time.perf_counter()
    for thread in threads:
        thread.join()
    every = [wait for mine in waits for wait in mine]
    course.rates.append(len(every) / (time.perf_counter() - began))
    course.waits += every
    course.errors += sum(errors)


def build_voter_requests(served: ServerProcess) -> list[Request]:
    """Each client's own voter, signed in, with a ballot to cast again and again (see `forget_marks`)."""
    requests: list[Request] = []
    with httpx.Client(base_url=served.address, timeout=TIMEOUT) as client:
        for login in LOGINS:
            client.cookies.clear()
            voter = Visitor(client, login).sign_in(PASSWORD)
            form = voter.get(f"/rounds/{ballot.ROUND}/vote").form("/vote")
            fields = [("csrf_token", str(form.values["csrf_token"]))]
            fields += [("choices", code) for code in form.choices["choices"][:3]]
            cookie = "; ".join(f"{name}={value}" for name, value in client.cookies.items())
            requests.append((f"/rounds/{ballot.ROUND}/ballot", urlencode(fields), {**FORM, "Cookie": cookie}))
    return requests


def forget_marks(url: str) -> None:
    """Delete each roll mark as it is written, so that 64 voters can fill the box with thousands of first ballots."""
    engine = create_engine(url)
    forget = "DELETE FROM roll_mark WHERE round_id = NEW.round_id AND entry_id = NEW.entry_id;"
    head = "CREATE TRIGGER forget AFTER INSERT ON roll_mark FOR EACH ROW"
    statements = {
        "sqlite": ["DROP TRIGGER roll_mark_no_delete", f"{head} BEGIN {forget} END"],
        "postgresql": [
            "DROP TRIGGER roll_mark_no_delete ON roll_mark",
            f"CREATE FUNCTION forget() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {forget} RETURN NULL; END $$",
            f"{head} EXECUTE FUNCTION forget()",
        ],
    }
    with engine.execution_options(write=True).begin() as connection:
        for statement in (*statements[engine.dialect.name], "DELETE FROM roll_mark"):
            connection.exec_driver_sql(statement)
    engine.dispose()


@contextmanager
def bare_server(url: str, workers: int, log: Path) -> Iterator[str]:
    """The bare endpoint under gunicorn, with workers and threads as `serve` has them."""
    from micro_projects.server.supervisor import THREADS

    engine = create_engine(url)
    with engine.begin() as connection:
        connection.execute(text("CREATE TABLE bare (body TEXT NOT NULL)"))
    engine.dispose()
    with socket.create_server(("127.0.0.1", 0)) as held:
        port = held.getsockname()[1]
    command = [
        "-m",
        "gunicorn",
        f"-w{workers}",
        f"--threads={THREADS}",
        "-kgthread",
        f"-b127.0.0.1:{port}",
    ]
    with log.open("ab") as out:
        process = subprocess.Popen(
            [
                sys.executable,
                *command,
                "--log-level=warning",
                f"--pythonpath={Path(__file__).resolve().parent}",
                "ballots:bare()",
            ],
            env=os.environ | {"BARE_URL": url},
            stdout=out,
            stderr=out,
        )
    try:
        address = f"http://127.0.0.1:{port}"
        until = time.monotonic() + 2 * TIMEOUT
        while time.monotonic() < until and process.poll() is None:
            try:
                httpx.get(f"{address}/healthz", verify=False)  # http: no certificates are loaded
                break
            except httpx.TransportError:
                time.sleep(0.05)
        else:
            raise RuntimeError("the bare endpoint did not start:\n" + log.read_text()[-2000:])
        yield address
    finally:
        process.terminate()
        process.wait(TIMEOUT)


def compare(kind: str, workers: int, turn: float, databases: Databases, folder: Path) -> list[list[object]]:
    """Ours and the bare endpoint by turns, on one database server and one disk."""
    home = folder / f"home-{kind}-{workers}"
    progress(f"{kind}, {workers} workers: preparing an open vote")
    home.mkdir()
    url = ballot.url(databases, kind, folder, home)
    environment = {
        "MICRO_PROJECTS_HOME": str(home),
        "MICRO_PROJECTS_DATABASE_URL": url,
        "MICRO_PROJECTS_WORKERS": str(workers),
        "MICRO_PROJECTS_SECRET_KEY": "a key for a benchmark only, nobody else has it",
    }
    served = ServerProcess(environment, folder / f"serve-{kind}.log", ballot.current_time(folder))
    ours = LoadResults()
    theirs = LoadResults()
    served.start()
    try:
        with bare_server(databases.bare(kind), workers, folder / f"bare-{kind}.log") as address:
            progress("signing the voters in")
            forget_marks(url)
            cast = build_voter_requests(served)
            insert: list[Request] = [("/insert", urlencode({"body": body}), FORM) for _, body, _ in cast]
            load(served.address, cast, LoadResults(), 1)  # warm-up, not counted
            load(address, insert, LoadResults(), 1)
            for number in range(1, TURNS + 1):
                progress(f"turn {number} of {TURNS}")
                load(served.address, cast, ours, turn)
                load(address, insert, theirs, turn)
    finally:
        served.stop()
    share = statistics.median(ours.rates) / statistics.median(theirs.rates)
    return [
        [*ours.row(f"{kind}, {workers} workers: a whole ballot"), f"{share:.0%}"],
        [*theirs.row(f"{kind}, {workers} workers: bare Flask, one insert"), ""],
    ]


def main() -> None:
    """SQLite, then PostgreSQL where its binaries are; both durable, on the disk of the temporary folder."""
    postgres.SPEED.update(DURABLE)
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seconds", nargs="?", type=float, default=SECONDS, help="load on each server, in all")
    parser.add_argument("--workers", type=int, nargs="+", default=WORKERS)
    options = parser.parse_args()
    turn = options.seconds / TURNS
    folder = rundir.make(on_disk=True)
    try:
        kinds = [kind for kind in KINDS if kind == "sqlite" or postgres.binaries()]
        databases = Databases(folder)
        rows = [
            row
            for kind in kinds
            for workers in options.workers
            for row in compare(kind, workers, turn, databases, folder)
        ]
        print(
            f"{CLIENTS} clients on the same machine, `serve`'s threads, {TURNS} turns of {turn:.0f} s by turns "
            f"after a second of warm-up; a durable write where the databases are takes {durable_write(folder)}.\n"
        )
        heads = ["what", "requests a second (least / median / most)", "p50", "p95", "p99", "errors", "share"]
        print(table(heads, rows))
        if len(kinds) < len(KINDS):
            print("\nPostgreSQL is not installed here: not measured.")
    finally:
        rundir.remove(folder)


if __name__ == "__main__":
    main()

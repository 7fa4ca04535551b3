"""Ballots accepted durably over HTTP. Target: 65 % of what a bare endpoint with one durable insert reaches.

With `--against`, another checkout takes its turns too. Target: 0.8 times the CPU of `abb0929` on SQLite. Needs Linux.
"""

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
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from urllib.parse import urlencode

import httpx
from checkouts import ROOT, prepare_interpreter
from flask import Flask, Response, request
from served import Server, read_cpu, serve, unpack_demo
from sqlalchemy import text

from machine import Times, durable_write, format_duration, percentile, progress, table
from micro_projects.db.engine import create_engine
from micro_projects.demo.snapshot import DATABASE, PASSWORD
from micro_projects.demo.visitor import Visitor
from support import postgres, rundir
from support.databases import KINDS, Databases
from support.serving import TIMEOUT

ROUND = "FT-LH-2026B2-R1"
"""Open in the demo."""
CLIENTS = 64
WORKERS = (2, 4)
TURN_SECONDS = 3
"""Short, so that a slow minute of the machine meets every server."""
SECONDS = 30.0
"""Of each server, in turns; another number may be given on the command line."""
LOGINS = [*(f"resident{n:02d}" for n in range(1, 61)), *(f"council{n:02d}" for n in range(1, 5))]
FORM = {"Content-Type": "application/x-www-form-urlencoded", "Accept": "text/html"}
DURABLE = {"fsync": "on", "synchronous_commit": "on", "full_page_writes": "on", "shared_buffers": "128MB"}
COPY_TO_POSTGRESQL = """
import sys
from support import ballot, databases, year
databases.make_tables(sys.argv[2])
year.copy(*sys.argv[1:])
ballot.stamp_newest_migration(sys.argv[2])
"""
"""Runs in the checkout whose tables it makes."""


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
    cpu: list[float] = field(default_factory=list)
    """The server's CPU seconds per request, in each turn."""
    errors: int = 0

    def row(self, name: str) -> list[object]:
        """For the table."""
        rates = f"{min(self.rates):.0f} / {statistics.median(self.rates):.0f} / {max(self.rates):.0f}"
        return [
            name,
            rates,
            *(format_duration(percentile(self.waits, part)) for part in (0.5, 0.95, 0.99)),
            self.errors,
            Times(tuple(self.cpu), warm_up=1),
        ]


Request = tuple[str, str, Mapping[str, str]]
"""Path, body, headers."""


@dataclass(frozen=True, slots=True)
class Target:
    """A running server, and what each client sends to it."""

    name: str
    address: str
    read_cpu: Callable[[], float]
    requests: list[Request]


def load(target: Target, course: LoadResults, seconds: float) -> None:
    """Every client posts its own request again and again, on one connection, for `seconds`."""
    host, requests, cpu_before = target.address.removeprefix("http://"), target.requests, target.read_cpu()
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
                errors[n] += answer.status != 303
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
    course.cpu.append((target.read_cpu() - cpu_before) / len(every))
    course.waits += every
    course.errors += sum(errors)


def build_voter_requests(server: Server) -> list[Request]:
    """Each client's own voter, signed in, with a ballot to cast again and again (see `forget_marks`)."""
    requests: list[Request] = []
    with server.connect() as client:
        for login in LOGINS:
            client.cookies.clear()
            voter = Visitor(client, login).sign_in(PASSWORD)
            form = voter.get(f"/rounds/{ROUND}/vote").form("/vote")
            fields = [("csrf_token", str(form.values["csrf_token"]))]
            fields += [("choices", code) for code in form.choices["choices"][:3]]
            cookie = "; ".join(f"{name}={value}" for name, value in client.cookies.items())
            requests.append((f"/rounds/{ROUND}/ballot", urlencode(fields), {**FORM, "Cookie": cookie}))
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
def bare_server(url: str, workers: int, log: Path) -> Iterator[tuple[str, int]]:
    """The bare endpoint under gunicorn, with workers and threads as `serve` has them: its address and id."""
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
        f"--threads={THREADS[engine.dialect.name]}",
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
        yield address, process.pid
    finally:
        process.terminate()
        process.wait(TIMEOUT)


@contextmanager
def open_vote(checkout: Path, kind: str, workers: int, databases: Databases) -> Iterator[Target]:
    """Serve a checkout's demo, with its voters signed in."""
    progress(f"{checkout.name}, {kind}, {workers} workers: preparing an open vote")
    with unpack_demo(checkout, databases.folder) as environment:
        run = partial(subprocess.run, cwd=checkout, env=environment, stdout=sys.stderr, check=True)
        python = prepare_interpreter(checkout, "test")
        run([python, "scripts/console.py", "init"])
        url = f"sqlite:///{Path(environment['MICRO_PROJECTS_HOME'], DATABASE)}"
        if kind != "sqlite":
            run([python, "-c", COPY_TO_POSTGRESQL, url, url := databases.bare(kind)])
        forget_marks(url)
        with serve(checkout, environment | {"MICRO_PROJECTS_DATABASE_URL": url}, workers) as server:
            name = "a whole ballot" if checkout == ROOT else f"a ballot in {checkout.name}"
            yield Target(name, server.address, server.read_cpu, build_voter_requests(server))


def compare(
    checkouts: Sequence[Path], kind: str, workers: int, turns: int, databases: Databases
) -> list[list[object]]:
    """The checkouts and the bare endpoint by turns, on one database server and one disk."""
    with ExitStack() as stack:
        targets = [
            stack.enter_context(open_vote(checkout, kind, workers, databases)) for checkout in checkouts
        ]
        log = databases.folder / f"bare-{kind}.log"
        address, pid = stack.enter_context(bare_server(databases.bare(kind), workers, log))
        inserts: list[Request] = [
            ("/insert", urlencode({"body": body}), FORM) for _, body, _ in targets[0].requests
        ]
        targets.append(Target("bare Flask, one insert", address, partial(read_cpu, pid), inserts))
        results = [LoadResults() for _ in targets]
        for target in targets:
            load(target, LoadResults(), TURN_SECONDS)
        for number in range(1, turns + 1):
            progress(f"turn {number} of {turns}")
            for target, result in zip(targets, results, strict=True):
                load(target, result, TURN_SECONDS)
    ours, *_baselines, ceiling = results
    return [
        [
            *result.row(f"{kind}, {workers} workers: {target.name}"),
            f"{statistics.median(ours.cpu) / statistics.median(result.cpu):.2f} ×",
            f"{statistics.median(result.rates) / statistics.median(ceiling.rates):.0%}",
        ]
        for target, result in zip(targets, results, strict=True)
    ]


def main() -> None:
    """SQLite, then PostgreSQL where its binaries are; both durable, on the disk of the temporary folder."""
    postgres.SPEED.update(DURABLE)
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seconds", nargs="?", type=float, default=SECONDS, help="load on each server, in all")
    parser.add_argument("--workers", type=int, nargs="+", default=WORKERS)
    parser.add_argument("--databases", nargs="+", choices=KINDS, default=KINDS)
    parser.add_argument("--against", type=Path, metavar="FOLDER")
    options = parser.parse_args()
    checkouts = [ROOT, options.against.resolve()] if options.against else [ROOT]
    turns = max(1, round(options.seconds / TURN_SECONDS))
    folder = rundir.make(on_disk=True)
    try:
        kinds = [kind for kind in options.databases if kind == "sqlite" or postgres.binaries()]
        databases = Databases(folder)
        rows = [
            row
            for kind in kinds
            for workers in options.workers
            for row in compare(checkouts, kind, workers, turns, databases)
        ]
        print(
            f"{CLIENTS} clients on the same machine, `serve`'s threads, {turns} turns of {TURN_SECONDS} s each "
            f"after a warm-up; a durable write where the databases are takes {durable_write(folder)}.\n"
        )
        heads = ["what", "requests a second (least / median / most)", "p50", "p95", "p99", "errors"]
        heads += ["CPU each", "this checkout's ballot against it", "share of bare Flask"]
        print(table(heads, rows))
        if len(kinds) < len(options.databases):
            print("\nPostgreSQL is not installed here: not measured.")
    finally:
        rundir.remove(folder)


if __name__ == "__main__":
    main()

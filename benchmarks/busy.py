"""How long an act holds the lock in a web worker that has other things to do. Target: not over 50 ms."""

from __future__ import annotations

import fcntl
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from itertools import count, cycle
from pathlib import Path
from threading import Event

import httpx
from founded import one_worker
from pages import ENDED, PAGES
from sqlalchemy import NullPool

from machine import Times, table
from micro_projects.demo.visitor import Visitor
from micro_projects.extensions import create_engine
from micro_projects.turns import ACTS as TURN
from support import postgres, rundir
from support.founded import PASSWORD
from support.serving import PATIENCE, Served

ACTS, NOTICED = 15, 0.002
"""Troubles that are reported in each case; seconds from which the lock is taken to have been held."""
LAMPS = count(1)
ANEW = httpx.Limits(max_keepalive_connections=0)
USUAL = (*PAGES.values(), *ENDED.values())
BUNDLE = ("/evidence/FT-LH/2026.zip",)
CASES = {
    "nothing": [],
    "four read pages, without a pause": [USUAL] * 4,
    "two fetch an evidence bundle": [BUNDLE] * 2,
    "three read pages, two fetch a bundle": [USUAL] * 3 + [BUNDLE] * 2,
    "five sign in": [(f"resident{n}",) for n in range(30, 35)],
}


def read(address: str, paths: Sequence[str], stop: Event) -> int:
    """Again and again until told to stop; how many came. What is no path is an account to sign in to."""
    came = 0
    with httpx.Client(base_url=address, timeout=PATIENCE) as client:
        for path in cycle(paths):
            if stop.is_set():
                return came
            if path.startswith("/"):
                came += client.get(path).status_code == 200
            else:
                client.cookies.clear()
                came += bool(Visitor(client, path).sign_in(PASSWORD))
    return came


@contextmanager
def turns(url: str) -> Iterator[Callable[[], object]]:
    """What waits for the turn as another worker would, and gives it back at once."""
    if url.startswith("sqlite"):
        with Path(url.removeprefix("sqlite:///") + ".queue").open("a", encoding="utf-8") as queue:
            yield lambda: [fcntl.flock(queue, how) for how in (fcntl.LOCK_EX, fcntl.LOCK_UN)]
        return
    with create_engine(
        url, poolclass=NullPool
    ).connect() as connection:  # in no transaction but the statement's
        yield partial(
            connection.connection.driver_connection.execute, f"SELECT pg_advisory_xact_lock({TURN})"
        )


def waits(url: str, stop: Event) -> list[float]:
    """Ask for the turn every millisecond: how long each time that somebody had it."""
    found = []
    with turns(url) as take:
        while not stop.wait(0.001):
            began = time.perf_counter()
            take()
            found.append(time.perf_counter() - began)
    return [one for one in found if one > NOTICED]


def case(
    served: Served, url: str, residents: Sequence[Visitor], readers: Sequence[Sequence[str]]
) -> list[object]:
    """The acts of one case: how long the lock was held, and what the readers got meanwhile."""
    stop, began = Event(), time.perf_counter()
    with ThreadPoolExecutor(len(readers) + 1) as pool:
        reading = [pool.submit(read, served.address, paths, stop) for paths in readers]
        waited = pool.submit(waits, url, stop)
        try:
            for resident in residents:
                resident.submit("/c/FT-LH/matters/new", "/matters/new", text=f"第{next(LAMPS)}盏路灯不亮")
        finally:
            stop.set()
    came = sum(one.result() for one in reading)
    return [
        Times(tuple(sorted(waited.result())[-ACTS:]), 0),
        f"{came / (time.perf_counter() - began):.1f}" if readers else "",
    ]


def rows(kind: str) -> list[list[object]]:
    """One worker over a played year, in each case."""
    folder = rundir.make()
    try:
        served, url = one_worker(folder, kind)
        served.start()
        try:
            client = partial(httpx.Client, base_url=served.address, timeout=PATIENCE, limits=ANEW)
            residents = [Visitor(client(), f"resident{n + 1:02d}").sign_in(PASSWORD) for n in range(ACTS)]
            case(served, url, residents[:3], [USUAL, BUNDLE])
            return [[kind, name, *case(served, url, residents, readers)] for name, readers in CASES.items()]
        finally:
            served.stop()
    finally:
        rundir.remove(folder)


def main() -> None:
    """SQLite, then PostgreSQL where its binaries are."""
    found = [row for kind in ("sqlite", "postgres")[: 1 + bool(postgres.binaries())] for row in rows(kind)]
    print(f"A trouble is reported {ACTS} times; the lock as another process finds it, no disk is measured.\n")
    heads = ["database", "meanwhile in the same worker", "lock held (least / median / most)"]
    print(table([*heads, "answers to those a second"], found))


if __name__ == "__main__":
    main()

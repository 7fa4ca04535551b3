"""Memory of a web worker that serves every kind of page, sheets too, again and again. Target: flat, < 220 MiB."""

from __future__ import annotations

import re
import sys
from pathlib import Path

import httpx
from pages import application
from watchers import memory

from machine import table
from micro_projects.demo.visitor import Visitor
from support import ballot, rundir, year
from support.databases import Databases
from support.founded import PASSWORD
from support.routes import addresses
from support.serving import PATIENCE, Served

ROUNDS = 4
READERS = ("worker1", "finance", "auditor")


def held(served: Served) -> list[str]:
    """MiB that the worker has in memory: all, and of it what it shares with no other process."""
    assert served._process is not None
    [worker] = memory(served._process.pid)
    kb = dict(re.findall(r"(\w+):\s+(\d+) kB", Path(f"/proc/{worker}/smaps_rollup").read_text()))
    return [f"{int(kb[what]) // 1024}" for what in ("Rss", "Private_Dirty")]


def main() -> None:
    """Over a played year; each address is opened by the first of the readers who may."""
    folder = rundir.make()
    home = folder / "home"
    try:
        url = year.url(Databases(folder), "sqlite", folder, home)
        ballot.stamp(url)
        paths = [path for _, path in addresses(application(url, home, year.ended(folder))) if path]
        environment = {
            "MICRO_PROJECTS_HOME": str(home),
            "MICRO_PROJECTS_DATABASE_URL": url,
            "MICRO_PROJECTS_WORKERS": "1",
        }
        served = Served(environment, folder / "serve.log", year.ended(folder))
        program = Path(sys.executable).with_name("micro-projects")
        served.command = (str(program),)  # not forked: nothing of this process is in it
        served.start()
        try:
            rows = [["started", "", *held(served)]]
            clients = [httpx.Client(base_url=served.address, timeout=PATIENCE) for _ in READERS]
            for client, login in zip(clients, READERS, strict=True):
                Visitor(client, login).sign_in(PASSWORD)
            for number in range(1, ROUNDS + 1):
                opened = sum(any(client.get(path).status_code == 200 for client in clients) for path in paths)
                rows.append([f"round {number}", str(opened), *held(served)])
        finally:
            served.stop()
    finally:
        rundir.remove(folder)
    print(
        "What is not its own it shares with `serve` and the other workers: the program, libraries, fonts.\n"
    )
    print(table(["after", "kinds of pages", "resident, MiB", "of it its own"], rows))


if __name__ == "__main__":
    main()

"""A founded application on a throw-away database, for benchmarks that fill it themselves."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from flask import Flask

from config import from_environment
from micro_projects.app import create_app
from micro_projects.kernel.clock import Clock
from support import ballot, founded, rundir, year
from support.databases import Databases
from support.serving import ServerProcess


@dataclass(frozen=True, slots=True)
class Founded:
    """The application, where its database is, and what it was told."""

    app: Flask
    url: str
    environment: dict[str, str]

    @property
    def home(self) -> Path:
        """Its data folder."""
        return Path(self.environment["MICRO_PROJECTS_HOME"])


@contextmanager
def founded_application(
    clock: Clock | None = None, *, empty: bool = False, kind: str = "sqlite"
) -> Iterator[Founded]:
    """On a database of that `kind`; gone afterwards with all it wrote. `empty`: as it is before the founding."""
    folder = rundir.make()
    databases = Databases(folder)
    try:
        home = folder / "home"
        if empty:
            url = databases.fresh(kind)
        else:
            url = databases.fresh(kind, "founded", lambda empty_url: founded.fill(folder, empty_url))
            founded.copy_keys(folder, url, home)
        environment = {
            "MICRO_PROJECTS_HOME": str(home),
            "MICRO_PROJECTS_DATABASE_URL": url,
            "MICRO_PROJECTS_BASE_URL": "http://127.0.0.1",
        }
        yield Founded(create_app(from_environment(environment), clock), url, environment)
    finally:
        databases.drop_all()
        rundir.remove(folder)


def one_worker(folder: Path, kind: str = "sqlite") -> tuple[ServerProcess, str]:
    """`serve` with one web worker over a played year, not started yet; and its database."""
    url = year.url(Databases(folder), kind, folder, folder / "home")
    ballot.stamp_newest_migration(url)
    environment = {
        "MICRO_PROJECTS_HOME": str(folder / "home"),
        "MICRO_PROJECTS_DATABASE_URL": url,
        "MICRO_PROJECTS_WORKERS": "1",
    }
    return ServerProcess(environment, folder / "serve.log", year.ended_at(folder)), url

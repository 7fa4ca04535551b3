"""A community with a project in use, under warranty, that people report things about: made once per run."""

from __future__ import annotations

import shutil
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from makers.matters import Reported
from micro_projects.kernel.clock import ManualClock
from support import year

if TYPE_CHECKING:
    from flask import Flask

    from support.databases import Databases

NAME = "in_use"


@pytest.fixture
def database_url(databases: Databases, database_kind: str, run_folder: Path, home: Path) -> str:
    """A copy of that community, with its keys; on PostgreSQL the same rows."""
    played = databases.fresh("sqlite", NAME, partial(_play, run_folder))
    shutil.copytree(run_folder / NAME, home, dirs_exist_ok=True)
    if database_kind == "sqlite":
        return played
    return databases.fresh(database_kind, NAME, partial(year.copy, played))


def _play(folder: Path, url: str) -> None:
    """From the founding to the first day of use, everything paid but the retention."""
    from conftest import START

    from micro_projects.demo.founding import again
    from support.staging import staged

    with staged(folder / NAME, url, START) as stage, stage.app.app_context():
        works = Reported(stage.app, stage.clock, again())
        works.begin()
        works.oversee()
        works.to_execution().paid("advance", 4_000).verified(1, 2)
        works.paid("milestone", 3_000, 1).accepted().paid("milestone", 7_000, 2)
        (folder / f"{NAME}-left").write_text(f"{works.cycle_id} {works.code} {works.now.isoformat()}")


def _left(folder: Path) -> list[str]:
    return (folder / f"{NAME}-left").read_text().split()


@pytest.fixture
def clock(database_url: str, run_folder: Path) -> ManualClock:
    """Stands where that story ended."""
    return ManualClock(datetime.fromisoformat(_left(run_folder)[2]))


@pytest.fixture
def in_use(inside: Flask, clock: ManualClock, run_folder: Path) -> Reported:
    """The story to go on with."""
    from micro_projects.demo.founding import again

    cycle, code, _ = _left(run_folder)
    return Reported(inside, clock, again(), int(cycle), code)

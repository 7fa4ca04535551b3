"""A community with a project under warranty, built once per run."""

from __future__ import annotations

import shutil
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from builders.service_requests import ServiceRequestScenario
from micro_projects.kernel.clock import ManualClock
from support import year

if TYPE_CHECKING:
    from flask import Flask

    from support.databases import Databases

NAME = "in_use"


@pytest.fixture
def database_url(databases: Databases, database_kind: str, run_folder: Path, home: Path) -> str:
    """A copy of that community, with its keys; on PostgreSQL the same rows."""
    played = databases.fresh("sqlite", NAME, partial(_build_accepted_project, run_folder))
    shutil.copytree(run_folder / NAME, home, dirs_exist_ok=True)
    if database_kind == "sqlite":
        return played
    return databases.fresh(database_kind, NAME, partial(year.copy, played))


def _build_accepted_project(folder: Path, url: str) -> None:
    """From the founding to the first day of use, everything paid but the retention."""
    from conftest import START

    from micro_projects.demo.founding import again
    from support.staging import new_stage

    with new_stage(folder / NAME, url, START) as stage, stage.app.app_context():
        works = ServiceRequestScenario(stage.app, stage.clock, again())
        works.begin()
        works.oversee()
        works.to_execution().paid("advance", 4_000).verified(1, 2)
        works.paid("milestone", 3_000, 1).accepted().paid("milestone", 7_000, 2)
        (folder / f"{NAME}-left").write_text(f"{works.cycle_id} {works.code} {works.now.isoformat()}")


def _read_saved_state(folder: Path) -> list[str]:
    return (folder / f"{NAME}-left").read_text().split()


@pytest.fixture
def clock(database_url: str, run_folder: Path) -> ManualClock:
    """Stands where that story ended."""
    return ManualClock(datetime.fromisoformat(_read_saved_state(run_folder)[2]))


@pytest.fixture
def in_use(inside: Flask, clock: ManualClock, run_folder: Path) -> ServiceRequestScenario:
    """The story to go on with."""
    from micro_projects.demo.founding import again

    cycle, code, _ = _read_saved_state(run_folder)
    return ServiceRequestScenario(inside, clock, again(), int(cycle), code)

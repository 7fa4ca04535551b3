"""A community in its proposing window, and people who come to its pages."""

from __future__ import annotations

from functools import partial
from pathlib import Path

import pytest
from flask import Flask

from builders.visitors import Visits
from micro_projects.kernel.clock import ManualClock
from support import proposing, year
from support.databases import Databases


@pytest.fixture
def database_url(databases: Databases, database_kind: str, run_folder: Path, home: Path) -> str:
    """Its database; on PostgreSQL the same rows."""
    sqlite_url = proposing.url(databases, run_folder, home)
    if database_kind == "sqlite":
        return sqlite_url
    return databases.fresh(database_kind, "proposing", partial(year.copy, sqlite_url))


@pytest.fixture
def clock(database_url: str, run_folder: Path) -> ManualClock:
    """Stands in the window."""
    return ManualClock(proposing.current_time(run_folder))


@pytest.fixture
def visits(inside: Flask, clock: ManualClock) -> Visits:
    """Everybody's browsers."""
    return Visits(inside, clock)

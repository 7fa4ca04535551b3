"""Fixtures based on a complete simulated year."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from micro_projects.kernel.clock import ManualClock
from support import year

if TYPE_CHECKING:
    from support.databases import Databases


@pytest.fixture
def database_url(databases: Databases, database_kind: str, run_folder: Path, home: Path) -> str:
    """A copy of it."""
    return year.url(databases, database_kind, run_folder, home)


@pytest.fixture
def clock(database_url: str, run_folder: Path) -> ManualClock:
    """Stands at its end."""
    return ManualClock(year.ended_at(run_folder))

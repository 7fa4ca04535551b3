"""A template database in a cycle's proposal period, built once per run."""

from __future__ import annotations

import shutil
from datetime import datetime, timedelta
from functools import partial
from pathlib import Path

from support.databases import Databases
from support.staging import new_stage

BASE = "/c/FT-LH/2026"


def url(databases: Databases, folder: Path, home: Path) -> str:
    """Return the URL of a fresh SQLite copy of the template, copying its keys and files into `home`."""
    database_url = databases.fresh("sqlite", "proposing", partial(fill, folder))
    shutil.copytree(_home(folder), home, dirs_exist_ok=True)
    return database_url


def current_time(folder: Path) -> datetime:
    """Return the template's current time, within the proposal period."""
    return datetime.fromisoformat((folder / "proposing-reached").read_text())


def fill(folder: Path, url: str) -> None:
    """Set up the district at `url`, open its cycle and advance into the proposal period."""
    from conftest import START

    from micro_projects.demo.year import Year

    with new_stage(_home(folder), url, START) as stage:
        year = Year(stage, START.year)
        year.open_cycle()
        stage.go(year.planned + timedelta(days=17))
        (folder / "proposing-reached").write_text(stage.clock.now().isoformat())


def _home(folder: Path) -> Path:
    """Return the template's data folder within the run's folder."""
    return folder / "proposing-home"

"""A template database with a complete demo year, simulated through the pages once per run.

It is simulated on SQLite; for PostgreSQL the rows are copied, to save a second simulation.
"""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from datetime import datetime
from functools import partial
from itertools import islice
from pathlib import Path
from typing import Any

import sqlalchemy as sa

from micro_projects.db.engine import create_engine
from support.databases import Databases
from support.staging import resume_stage

BEGAN = datetime.fromisoformat("2026-01-12T09:00+08:00")
BATCH = 500


def url(databases: Databases, kind: str, folder: Path, home: Path) -> str:
    """Return the URL of a fresh database with the simulated year, copying its keys and files into `home`."""
    played = databases.fresh("sqlite", "year", partial(play, folder))
    shutil.copytree(_home(folder), home, dirs_exist_ok=True)
    if kind == "sqlite":
        return played
    return databases.fresh(kind, "year", lambda empty: copy(played, empty))


def ended_at(folder: Path) -> datetime:
    """Return the time at which the simulated year ended."""
    return datetime.fromisoformat((folder / "year-ended").read_text())


def play(folder: Path, url: str) -> None:
    """Fill the empty database at `url` by continuing from the open vote to the end of the year."""
    from micro_projects.demo.ideas import LAST_YEAR
    from micro_projects.demo.year import Year
    from support import ballot

    at = ballot.copy_opening_state(folder, url, _home(folder))
    with resume_stage(_home(folder), url, at) as stage:
        played = Year(stage, BEGAN.year)
        played.planned = BEGAN
        played.codes = {f"{played.code}-{n:03d}": idea for n, idea in enumerate(LAST_YEAR, 1)}
        played.decide()
        played.execute()
        (folder / "year-ended").write_text(stage.clock.now().isoformat())


def copy(played: str, empty: str) -> None:
    """Copy all rows from the database URL `played` into the PostgreSQL database `empty`, with triggers disabled."""
    from micro_projects.extensions import db

    source, target = create_engine(played), create_engine(empty)
    with source.connect() as rows, target.begin() as into:
        into.execute(sa.text("SET session_replication_role = replica"))
        for table in db.metadata.sorted_tables:
            for batch in _batches(rows.execute(sa.select(table)).mappings()):
                into.execute(sa.insert(table), batch)
            if "id" in table.columns and isinstance(table.columns["id"].type, sa.Integer):
                into.execute(
                    sa.text(
                        f"SELECT setval(s, GREATEST(1, (SELECT COALESCE(MAX(id), 1) FROM {table.name}))) "
                        f"FROM pg_get_serial_sequence('{table.name}', 'id') s WHERE s IS NOT NULL"
                    )
                )
    source.dispose()
    target.dispose()


def _batches(rows: Any) -> Iterator[list[dict[str, Any]]]:
    """Yield rows as lists of up to `BATCH` dictionaries."""
    every = iter(rows)
    while batch := [dict(row) for row in islice(every, BATCH)]:
        yield batch


def _home(folder: Path) -> Path:
    """Return the template's data folder within the run's folder."""
    return folder / "year-home"

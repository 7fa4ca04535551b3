"""A template database with the demo year simulated up to an open vote, built once per run.

It is simulated on SQLite and copied to PostgreSQL, and is stamped with the newest migration so `serve` accepts it.
"""

from __future__ import annotations

import shutil
from datetime import datetime, timedelta
from functools import partial
from pathlib import Path

import sqlalchemy as sa

from micro_projects.db.engine import create_engine
from support import year
from support.databases import Databases
from support.staging import new_stage, resume_stage

ROUND = "FT-LH-2026-R1"


def url(databases: Databases, kind: str, folder: Path, home: Path) -> str:
    """Return the URL of a fresh database with the open vote, copying its keys and files into `home`."""
    played = databases.fresh("sqlite", "ballot", partial(play, folder))
    shutil.copytree(_home(folder), home, dirs_exist_ok=True)
    if kind != "sqlite":
        played = databases.fresh(kind, "ballot", partial(year.copy, played))
    stamp_newest_migration(played)
    return played


def current_time(folder: Path) -> datetime:
    """Return the template's current time, ten hours after the vote opened."""
    return datetime.fromisoformat((folder / "ballot-opened").read_text())


def stamp_newest_migration(url: str) -> None:
    """Stamp a database created from the models with the newest migration."""
    from alembic import command

    from micro_projects.ops import migrations

    engine = create_engine(url, poolclass=sa.NullPool)
    with engine.connect() as connection:
        command.stamp(migrations.config(connection), "head")
        connection.commit()
    engine.dispose()


def play(folder: Path, url: str) -> None:
    """Fill the empty database at `url` with the year up to ten hours after the vote opened."""
    at = copy_opening_state(folder, url, _home(folder))
    with resume_stage(_home(folder), url, at) as stage:
        stage.go(at + timedelta(hours=10))
        (folder / "ballot-opened").write_text(stage.clock.now().isoformat())


def copy_opening_state(folder: Path, url: str, home: Path) -> datetime:
    """Copy the state at the opening of the vote into `url` and `home`, and return its time."""
    databases = Databases(folder)
    played = opening_database_url(databases, folder)
    shutil.copyfile(played.removeprefix("sqlite:///"), url.removeprefix("sqlite:///"))
    databases.drop_all()
    shutil.copytree(folder / "voting-opens-home", home, dirs_exist_ok=True)
    return datetime.fromisoformat((folder / "voting-opens").read_text())


def opening_database_url(databases: Databases, folder: Path) -> str:
    """Return the URL of a fresh SQLite database simulated up to the opening of the vote."""
    return databases.fresh("sqlite", "voting-opens", partial(_play, folder))


def _play(folder: Path, url: str) -> None:
    """Set up the district at `url` and simulate it until the vote opens, saving each stage on the way."""
    from micro_projects.demo.resolving import state_of
    from micro_projects.demo.year import Year
    from support import year_snapshots

    with new_stage(folder / "voting-opens-home", url, year.BEGAN) as stage:
        stage.stand = year_snapshots.make_snapshot_callback(folder, url, stage)
        played = Year(stage, year.BEGAN.year)
        played.play_deliberation()
        played.prepare_vote()
        stage.until(lambda: state_of(stage, ROUND) == "open", 60, "the vote opens")
        stage.stand(f"/rounds/{ROUND}")
        (folder / "voting-opens").write_text(stage.clock.now().isoformat())


def _home(folder: Path) -> Path:
    """Return the template's data folder within the run's folder."""
    return folder / "ballot-home"

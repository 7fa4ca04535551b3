"""A database in which a year was played up to an open residents' vote: once per run, copied for each test.

Played on SQLite through the pages; on PostgreSQL the same rows are copied in. It stands at the newest
migration, so that `serve` takes it as it is.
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
from support.staging import continued, staged

ROUND = "FT-LH-2026-R1"


def url(databases: Databases, kind: str, folder: Path, home: Path) -> str:
    """A fresh database with the open vote; its keys and files come into `home`."""
    played = databases.fresh("sqlite", "ballot", partial(play, folder))
    shutil.copytree(_home(folder), home, dirs_exist_ok=True)
    if kind != "sqlite":
        played = databases.fresh(kind, "ballot", partial(year.copy, played))
    stamp(played)
    return played


def opened(folder: Path) -> datetime:
    """An instant after the vote was opened, with days to go."""
    return datetime.fromisoformat((folder / "ballot-opened").read_text())


def stamp(url: str) -> None:
    """Say that a database made from the models stands at the newest migration."""
    from alembic import command

    from micro_projects.ops import migrations

    engine = create_engine(url, poolclass=sa.NullPool)
    with engine.connect() as connection:
        command.stamp(migrations.config(connection), "head")
        connection.commit()
    engine.dispose()


def play(folder: Path, url: str) -> None:
    """Ten hours after the opening minute, in the empty database at `url`."""
    at = take(folder, url, _home(folder))
    with continued(_home(folder), url, at) as stage:
        stage.go(at + timedelta(hours=10))
        (folder / "ballot-opened").write_text(stage.clock.now().isoformat())


def take(folder: Path, url: str, home: Path) -> datetime:
    """Bring the year up to the opening minute into `url` and `home`; when that is."""
    databases = Databases(folder)
    played = opening(databases, folder)
    shutil.copyfile(played.removeprefix("sqlite:///"), url.removeprefix("sqlite:///"))
    databases.drop_all()
    shutil.copytree(folder / "voting-opens-home", home, dirs_exist_ok=True)
    return datetime.fromisoformat((folder / "voting-opens").read_text())


def opening(databases: Databases, folder: Path) -> str:
    """A fresh SQLite database in which the year was played until residents may vote."""
    return databases.fresh("sqlite", "voting-opens", partial(_play, folder))


def _play(folder: Path, url: str) -> None:
    """Found the district in the empty database at `url` and play its year; its stations are kept on the way."""
    from micro_projects.demo.resolving import state_of
    from micro_projects.demo.year import Year
    from support import stations

    with staged(folder / "voting-opens-home", url, year.BEGAN) as stage:
        stage.stand = stations.keeping(folder, url, stage)
        played = Year(stage, year.BEGAN.year)
        played.play_deliberation()
        played.prepare_vote()
        stage.until(lambda: state_of(stage, ROUND) == "open", 60, "the vote opens")
        stage.stand(f"/rounds/{ROUND}")
        (folder / "voting-opens").write_text(stage.clock.now().isoformat())


def _home(folder: Path) -> Path:
    return folder / "ballot-home"

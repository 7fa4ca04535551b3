"""A template database with a just-opened round of three projects, built once per run."""

from __future__ import annotations

import shutil
from datetime import datetime
from functools import partial
from pathlib import Path

from support.databases import Databases
from support.founded import PASSWORD


def url(databases: Databases, kind: str, folder: Path, home: Path) -> str:
    """Return the URL of a fresh database with the open round, copying its keys into `home`."""
    database_url = databases.fresh(kind, "open-round", partial(_fill, folder))
    shutil.copytree(_home(folder, database_url) / "keys", home / "keys", dirs_exist_ok=True)
    return database_url


def opened_at(folder: Path, made: str) -> datetime:
    """Return the time at which the template's round opened."""
    return datetime.fromisoformat((_home(folder, made) / "opened").read_text())


def _fill(folder: Path, database_url: str) -> None:
    """Set up the district and an open round in the database at the URL `database_url`."""
    from conftest import START

    from config import from_environment
    from micro_projects.app import create_app
    from micro_projects.community.people.actions import hash_password
    from micro_projects.demo.founding import found
    from micro_projects.extensions import db
    from micro_projects.kernel.clock import ManualClock
    from micro_projects.web.transactions import begin_write
    from support.boards import AUTO_POSTING
    from support.voting import VotingScenario

    home = _home(folder, database_url)
    environment = {
        "MICRO_PROJECTS_HOME": str(home),
        "MICRO_PROJECTS_DATABASE_URL": database_url,
        "MICRO_PROJECTS_BASE_URL": "http://127.0.0.1",
    }
    clock = ManualClock(START)
    app = create_app(from_environment(environment), clock)
    AUTO_POSTING.register()
    password = hash_password(PASSWORD)
    with app.app_context():
        with begin_write() as now:
            district = found(now, password)
        story = VotingScenario(app, clock, district)
        story.open_cycle()
        story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
        story.freeze()
        story.to(story.round.opens_at)
        assert story.round.state == "open"
        (home / "opened").write_text(clock.now().isoformat())
        db.session.remove()
        for engine in db.engines.values():
            engine.dispose()


def _home(folder: Path, database_url: str) -> Path:
    """Return the template's data folder for the database kind of the URL `database_url`."""
    return folder / f"open-round-{database_url.split(':')[0].split('+')[0]}"

"""Create a demo `Stage` for building template databases."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING

from support import engines
from support.founded import PASSWORD

if TYPE_CHECKING:
    from micro_projects.demo.stage import Stage


@contextmanager
def new_stage(home: Path, url: str, at: datetime) -> Iterator[Stage]:
    """Set up the demo district in the empty database at `url` and yield a `Stage` at time `at`."""
    from micro_projects.community.people.actions import hash_password
    from micro_projects.demo.founding import found
    from micro_projects.extensions import db
    from micro_projects.web.transactions import begin_write

    password = hash_password(PASSWORD)
    with resume_stage(home, url, at) as stage:
        with stage.app.app_context():
            with begin_write() as now:
                found(now, password)
            db.session.remove()
        yield stage


@contextmanager
def resume_stage(home: Path, url: str, at: datetime) -> Iterator[Stage]:
    """Yield a `Stage` at time `at` for the existing database at `url`."""
    from micro_projects.app import create_app
    from micro_projects.demo.filling import browser
    from micro_projects.demo.stage import Stage
    from micro_projects.extensions import db
    from micro_projects.kernel.clock import ManualClock
    from micro_projects.settings import from_environment

    environment = {
        "MICRO_PROJECTS_HOME": str(home),
        "MICRO_PROJECTS_DATABASE_URL": url,
        "MICRO_PROJECTS_BASE_URL": "http://127.0.0.1",
    }
    clock = ManualClock(at)
    app = create_app(from_environment(environment), clock)
    with app.app_context():
        engines.share_compiled(db.engine)
    stage = Stage(app, clock, lambda: browser(app), PASSWORD, lambda line: None)
    try:
        yield stage
    finally:
        stage.close()
        with app.app_context():
            db.session.remove()
            for engine in db.engines.values():
                engine.dispose()

"""A community is taken to its next station while the demo is served: one at a time, and everybody sees how far it is.

Where each community stands is kept in HOME, so that the bar above every page costs no statement.
"""

from __future__ import annotations

import json
import logging
import threading
from dataclasses import asdict
from datetime import datetime
from pathlib import Path

from flask import Flask
from sqlalchemy import update

from micro_projects.demo.positions import STANDS
from micro_projects.disclosure.periods.uptime_models import Heartbeat
from micro_projects.extensions import db
from micro_projects.kernel import atomic_file
from micro_projects.kernel.clock import KeptClock
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.transactions import begin_write

log = logging.getLogger(__name__)
PROGRESS, STUCK = "demo_progress", "demo_stuck"
"""Files in HOME: what is being played · what was played last when it got stuck."""
CLOCK_SET = Refusal(
    "demo_clock_set",
    N_("演示的时间是启动时指定的，不能往前拨。"),
    N_("去掉 MICRO_PROJECTS_CLOCK，再启动一次。"),
)


def write_stands(app: Flask) -> None:
    """Look where the communities stand, and keep it."""
    from micro_projects.demo import stations

    found = [asdict(one) for one in stations.survey(app)]
    body = json.dumps(found, ensure_ascii=False).encode()
    atomic_file.write_atomically(app.extensions["settings"].home / STANDS, body, 0o644)


def played(home: Path) -> list[str] | None:
    """What was played so far, a line each; None when nothing is being played."""
    try:
        return (home / PROGRESS).read_text(encoding="utf-8").splitlines()
    except FileNotFoundError:
        return None


def stuck(home: Path) -> list[str]:
    """What was played last, where it got stuck."""
    return (home / STUCK).read_text(encoding="utf-8").splitlines() if (home / STUCK).exists() else []


def can_move(app: Flask) -> bool:
    """Whether the demo's time can be moved on: not where CLOCK sets it."""
    return isinstance(app.extensions["clock"], KeptClock)


def begin(app: Flask, place: str) -> bool:
    """Play a community to its next station, beside whatever else is served; False while another one is played."""
    require(can_move(app), CLOCK_SET)
    home: Path = app.extensions["settings"].home
    try:
        (home / PROGRESS).open("x", encoding="utf-8").close()
    except FileExistsError:
        return False
    (home / STUCK).unlink(missing_ok=True)
    threading.Thread(target=_play, args=(app, place), name=f"demo {place}", daemon=True).start()
    return True


def forget(home: Path) -> None:
    """Nobody plays any more: the server was stopped meanwhile."""
    progress = home / PROGRESS
    if progress.exists():
        progress.replace(home / STUCK)


class Served(KeptClock):
    """The demo's clock while it is served: nobody was away when it is moved, so no outage is found."""

    def __init__(self, file: Path, app: Flask) -> None:
        super().__init__(file)
        self.app = app

    def set(self, at: datetime) -> None:
        """Move the time and, before anybody else acts, what was last seen."""
        with self.app.app_context(), begin_write():
            super().set(at)
            db.session.execute(update(Heartbeat).values(seen_at=self.now()))


def _play(app: Flask, place: str) -> None:
    from micro_projects.demo import stations
    from micro_projects.demo.browsing import browser
    from micro_projects.demo.stage import Stage

    settings = app.extensions["settings"]
    progress: Path = settings.home / PROGRESS

    def say(line: str) -> None:
        with progress.open("a", encoding="utf-8") as told:
            told.write(f"{line}\n")

    clock = Served(app.extensions["clock"].file, app)
    stage = Stage(app, clock, lambda: browser(app), settings.demo_password, say, stations.cast(place))
    try:
        stations.go_on(stage)
    except Exception:
        log.exception("the demo's story got stuck")
        progress.replace(settings.home / STUCK)
    finally:
        stage.close()
        write_stands(app)
        progress.unlink(missing_ok=True)

"""Advance a demo community to its next stage in a background thread while the demo is served.

Progress and stages are stored in files in the home folder, so the banner needs no query.
"""

from __future__ import annotations

import json
import logging
import shutil
import threading
from collections.abc import Callable, Sequence
from dataclasses import asdict
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from flask import Flask
from sqlalchemy import update

from micro_projects.demo.positions import STANDS
from micro_projects.disclosure.extensions.uptime_models import Heartbeat
from micro_projects.extensions import db
from micro_projects.kernel import atomic_file
from micro_projects.kernel.clock import StoredOffsetClock
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.transactions import begin_write

if TYPE_CHECKING:
    from micro_projects.demo.stage import Stage

log = logging.getLogger(__name__)
# Files in the home folder: the running simulation's log, and the log of one that failed.
PROGRESS = "demo_progress"
STUCK = "demo_stuck"
_STEPS = "steps: "
FAILURE = "demo_failure.json"
"""A file in the home folder with the community and the reason of a failed simulation."""
CLOCK_SET = Refusal(
    "demo_clock_set",
    N_("演示时间已在启动时固定，无法快进。"),
    N_("请取消 MICRO_PROJECTS_CLOCK 设置后重新启动。"),
)


def write_stands(app: Flask) -> None:
    """Write each demo community's current phase to a JSON file in the home folder, which the demo banner reads."""
    from micro_projects.demo import stations

    records = [asdict(position) for position in stations.survey(app)]
    body = json.dumps(records, ensure_ascii=False).encode()
    atomic_file.write_atomically(app.extensions["settings"].home / STANDS, body, 0o644)


def played(home: Path) -> list[str] | None:
    """Return the progress lines of the demo's running background simulation, or None if none is running."""
    try:
        return (home / PROGRESS).read_text(encoding="utf-8").splitlines()
    except FileNotFoundError:
        return None


def read_steps(lines: Sequence[str]) -> tuple[list[str], int]:
    """Return the steps of a skip and the index of the current one, from its progress lines."""
    shown = (line.removeprefix(_STEPS).split() for line in reversed(lines) if line.startswith(_STEPS))
    index, *steps = next(shown, ["0"])
    return steps, int(index)


def read_failure(home: Path) -> dict[str, str] | None:
    """Return the last simulation's ``place`` and ``reason`` if it failed; both are missing if the server stopped."""
    try:
        return dict(json.loads((home / FAILURE).read_text(encoding="utf-8")))
    except FileNotFoundError:
        return {} if (home / STUCK).exists() else None


def can_move(app: Flask) -> bool:
    """Return whether the demo's clock can be advanced, which it cannot if the CLOCK setting fixes it."""
    return isinstance(app.extensions["clock"], StoredOffsetClock)


def begin(app: Flask, place: str, person_id: int | None = None, proposal: str | None = None) -> bool:
    """Start simulating a demo community's next phase in a background thread; return False if a simulation is
    already running. Raises `Refused` if the clock is fixed. `person_id` is the signed-in visitor, and `proposal` the
    code of the one to follow.
    """
    from micro_projects.demo.skipping.runner import skip_phase  # slow to import

    return start_simulation(app, place, partial(skip_phase, person_id=person_id, proposal=proposal))


def start_simulation(app: Flask, place: str, work: Callable[[Stage], None]) -> bool:
    """Run `work` for a community in a background thread, unless another simulation is running."""
    require(can_move(app), CLOCK_SET)
    home: Path = app.extensions["settings"].home
    try:
        (home / PROGRESS).open("x", encoding="utf-8").close()
    except FileExistsError:
        return False
    (home / STUCK).unlink(missing_ok=True)
    (home / FAILURE).unlink(missing_ok=True)
    threading.Thread(target=_simulate, args=(app, place, work), name=f"demo {place}", daemon=True).start()
    return True


def forget(home: Path) -> None:
    """Mark a background simulation of the demo that was interrupted by a server stop as failed."""
    progress = home / PROGRESS
    if progress.exists():
        progress.replace(home / STUCK)


class Served(StoredOffsetClock):
    """The demo's clock while it is served. Advancing it does not register as an outage."""

    def __init__(self, file: Path, app: Flask) -> None:
        """Create the clock of the running demo `app`; its offset from the system time is stored in `file`."""
        super().__init__(file)
        self.app = app

    def set(self, at: datetime) -> None:
        """Set the demo's time and update the scheduler heartbeat in one transaction, so that the jump is not taken
        for an outage.
        """
        with self.app.app_context(), begin_write():
            super().set(at)
            db.session.execute(update(Heartbeat).values(seen_at=self.now()))


def _simulate(app: Flask, place: str, work: Callable[[Stage], None]) -> None:
    """Run a simulation, recording progress or failure in the home folder."""
    from micro_projects.demo import stations
    from micro_projects.demo.browsing import browser
    from micro_projects.demo.stage import Stage
    from micro_projects.demo.visitor import Stuck

    settings = app.extensions["settings"]
    progress: Path = settings.home / PROGRESS

    def log_progress(line: str) -> None:
        """Append a line to the demo simulation's progress file."""
        with progress.open("a", encoding="utf-8") as file:
            file.write(f"{line}\n")

    clock = Served(app.extensions["clock"].file, app)
    stage = Stage(
        app, clock, lambda: browser(app), settings.demo_password, log_progress, stations.cast(place)
    )
    stage.show_steps = lambda steps, current: log_progress(
        f"{_STEPS}{steps.index(current)} {' '.join(steps)}"
    )
    try:
        work(stage)
        write_stands(app)
    except Exception as error:
        log.exception("could not advance demo community %s to its next phase", place)
        failure = {"place": place, "reason": str(error) if isinstance(error, Stuck) else repr(error)}
        atomic_file.write_atomically(settings.home / FAILURE, json.dumps(failure).encode(), 0o644)
        shutil.copyfile(progress, settings.home / STUCK)
    finally:
        progress.unlink(missing_ok=True)
        stage.close()

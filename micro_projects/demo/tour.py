"""`make tour`: simulate a complete cycle over HTTP on a temporary installation, printing each step."""

from __future__ import annotations

import logging
import tempfile
import threading
import time
from datetime import datetime
from pathlib import Path

import httpx
from werkzeug.serving import make_server

from micro_projects.demo.founding import found
from micro_projects.demo.snapshot import PASSWORD
from micro_projects.demo.stage import Say, Stage
from micro_projects.demo.year import Year
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import migrations
from micro_projects.ops.doctor_report import format_count
from micro_projects.settings import from_environment

START = datetime.fromisoformat("2026-01-12T09:00+08:00")


def tour(say: Say) -> int:
    """Simulate a complete annual cycle over HTTP on a temporary installation, reporting each step to `say`.

    Return the exit code: 1 if the health checks then find a problem, otherwise 0.
    """
    from micro_projects.ops.doctor import examine

    began = time.monotonic()
    with tempfile.TemporaryDirectory(prefix="micro-projects-tour-") as folder:
        server, stage = open_stage(Path(folder), say)
        try:
            year = Year(stage, START.year)
            year.play()
            year.release_retention()
            with stage.app.app_context():
                # retention is paid in a year with no holiday calendar loaded
                findings = [finding for finding in examine(stage.app) if finding.check != "holidays"]
            for finding in findings:
                say(f"doctor: {finding.check}: {finding.what}")
            say(f"doctor: {format_count(findings)}; the tour took {time.monotonic() - began:.0f} s")
        finally:
            stage.close()
            server.shutdown()
    return 1 if findings else 0


def open_stage(folder: Path, say: Say, start: datetime = START):  # type: ignore[no-untyped-def]
    """Set up a demo application in `folder` and serve it on a free local port.

    Return the server and the `Stage` through which demo scripts act.
    """
    from micro_projects.app import create_app
    from micro_projects.community.people.actions import hash_password
    from micro_projects.web.transactions import begin_write

    environment = {"MICRO_PROJECTS_HOME": str(folder), "MICRO_PROJECTS_DEMO": "1"}
    clock = ManualClock(start)
    app = create_app(from_environment(environment), clock)
    password = hash_password(PASSWORD)
    with app.app_context():
        migrations.upgrade(db.engine)
        with begin_write() as now:
            found(now, password)
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    server = make_server("127.0.0.1", 0, app, threaded=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    base = f"http://127.0.0.1:{server.server_port}"
    return server, Stage(app, clock, lambda: httpx.Client(base_url=base, timeout=30), PASSWORD, say)

"""The stored demo snapshot, loaded into an empty installation."""

from __future__ import annotations

import shutil
import threading
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from flask import Flask

from micro_projects.demo import filling, moving


@pytest.fixture
def app(tmp_path: Path) -> Iterator[Flask]:
    """An application that took the kept demo into its empty data folder, as `serve` does."""
    from micro_projects.app import create_app
    from micro_projects.extensions import db
    from micro_projects.ops import migrations
    from micro_projects.settings import from_environment

    settings = from_environment({"MICRO_PROJECTS_HOME": str(tmp_path / "home"), "MICRO_PROJECTS_DEMO": "1"})
    application = create_app(settings)
    with application.app_context():
        assert filling.load(application, lambda: migrations.upgrade(db.engine))
        db.session.remove()
    yield application
    with application.app_context():
        db.session.remove()
        db.engine.dispose()
    shutil.rmtree(tmp_path / "home")


@pytest.fixture
def finish_skip(app: Flask, caplog: pytest.LogCaptureFixture) -> Callable[..., None]:
    """A function that waits for the running skip, and checks that no simulated step failed."""

    def wait(*, may_fail: bool = False) -> None:
        for thread in threading.enumerate():
            if thread.name.startswith("demo "):
                thread.join()
        if not may_fail:
            assert moving.read_failure(app.extensions["settings"].home) is None
            assert [record.getMessage() for record in caplog.records if ".demo." in record.name] == []

    return wait

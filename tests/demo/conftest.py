"""The demo as it is kept in the repository, taken over by an empty installation."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from flask import Flask

from micro_projects.demo import filling


@pytest.fixture
def app(tmp_path: Path) -> Iterator[Flask]:
    """An application that took the kept demo into its empty data folder, as `serve` does."""
    from micro_projects.app import create_app
    from micro_projects.extensions import db
    from micro_projects.ops import migrations
    from micro_projects.settings import from_environment

    settings = from_environment({"MICRO_PROJECTS_HOME": str(tmp_path / "home"), "MICRO_PROJECTS_DEMO": "1"})
    made = create_app(settings)
    with made.app_context():
        assert filling.load(made, lambda: migrations.upgrade(db.engine))
        db.session.remove()
    yield made
    with made.app_context():
        db.session.remove()
        db.engine.dispose()
    shutil.rmtree(tmp_path / "home")

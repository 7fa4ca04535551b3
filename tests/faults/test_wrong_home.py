"""Starting with the wrong data folder: a mistyped HOME, or a new host without the keys."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
from click.testing import CliRunner, Result
from flask import Flask

from config import Settings, from_environment
from micro_projects.app import create_app
from micro_projects.cli.main import register_commands
from micro_projects.community.people.models import Person
from micro_projects.extensions import db
from micro_projects.ops import startup
from micro_projects.paths import top
from support import ballot

pytestmark = pytest.mark.founded


def run_cli(environment: dict[str, str], *args: object) -> Result:
    return CliRunner().invoke(register_commands(), [str(arg) for arg in args], env=environment)


@pytest.fixture
def mistyped(
    inside: Flask, settings: Settings, environment: dict[str, str], tmp_path: Path
) -> dict[str, str]:
    ballot.stamp_newest_migration(settings.database_url)
    return environment | {"MICRO_PROJECTS_HOME": str(tmp_path / "mistyped")}


@pytest.fixture
def bring(tmp_path: Path) -> list[object]:
    """The command that brings one worker."""
    lines = "姓名,证件号码,职务,辖区,任期开始,任期结束\n张三,11010519491231002X,社区工作者,FT-LH,2026-01-01,2029-12-31\n"
    (tmp_path / "staff.csv").write_text(lines, encoding="utf-8")
    return ["people", "import", tmp_path / "staff.csv"]


@pytest.mark.each_database
def test_people_import_with_wrong_home_fails_without_creating_duplicates(environment, mistyped, bring):
    assert run_cli(environment, *bring).exit_code == 0
    before = db.session.query(Person).count()
    db.session.rollback()
    results = [run_cli(mistyped, *bring) for _ in range(2)]
    assert db.session.query(Person).count() == before
    assert [(result.exit_code, "MICRO_PROJECTS_HOME" in result.output) for result in results] == [
        (2, True)
    ] * 2


def test_serve_and_personal_data_commands_refuse_wrong_home(mistyped, bring, tmp_path):
    for args in (
        ["found", bring[-1], "--yes"],
        ["roll", "import", bring[-1], "--community", "FT-LH"],
        ["people", "slips", "FT-LH", tmp_path / "slips.pdf"],
        ["serve"],
    ):
        stopped = run_cli(mistyped, *args)
        assert (stopped.exit_code, len(stopped.output.splitlines())) == (2, 1)
        assert "MICRO_PROJECTS_HOME" in stopped.output


WSGI_SCRIPT = """
from wsgi import app
ask = lambda path: print(app.test_client().get(path).status_code)
ask("/register"), ask("/register"), ask("/healthz")
(app.extensions["settings"].home / "people_key_lost").touch()
ask("/register")
"""


def test_wsgi_app_returns_503_until_missing_key_is_marked_lost(mistyped):
    done = subprocess.run(
        [sys.executable, "-c", WSGI_SCRIPT],
        env=os.environ | mistyped,
        cwd=top(),
        capture_output=True,
        text=True,
    )
    assert done.stdout.split() == ["503", "503", "200", "200"], done.stderr
    assert "people_key_lost" in done.stderr


@pytest.mark.parametrize(
    ("url", "why"),
    [("", "people-1.key cannot decrypt"), ("postgresql+psycopg://tests@/district?host={}", "the database")],
    ids=["another key", "no database"],
)
def test_wsgi_readyz_gives_plain_text_reason_when_not_ready(mistyped, tmp_path, url, why):
    away = {"MICRO_PROJECTS_DATABASE_URL": url.format(tmp_path)} if url else {}
    app = create_app(from_environment(mistyped | away))
    startup.guard_pages(app)
    response = app.test_client().get("/readyz")
    assert (response.status_code, response.mimetype) == (503, "text/plain")
    assert response.text.startswith(f"not ready: {why}")
    with app.app_context():
        db.engine.dispose()


def test_lost_key_marker_file_lets_people_import_proceed(mistyped, bring):
    mark = Path(run_cli(mistyped, *bring).output.rpartition("empty file ")[2].strip())
    mark.touch()
    assert run_cli(mistyped, *bring).exit_code == 0
    mark.unlink()
    assert run_cli(mistyped, *bring).exit_code == 0, "the key opens who came since"


def test_log_command_needs_no_personal_data_key(mistyped):
    assert run_cli(mistyped, "log", "witness", "list").exit_code == 0

"""`init`, `demo` and `doctor` after an interruption, in production, and with another account's folders."""

from __future__ import annotations

import fcntl
import os
from dataclasses import replace
from pathlib import Path

import pytest
from click.testing import CliRunner
from flask import Flask
from sqlalchemy import delete, event, text
from sqlalchemy.exc import DBAPIError

from builders.proposals import Story
from config import Settings
from micro_projects.cli.main import cli
from micro_projects.community.files import storage
from micro_projects.deliberation.council.secret_votes import keys as secret_vote_keys
from micro_projects.execution.on_screen.procurement import sealing as procurement_sealing
from micro_projects.extensions import db
from micro_projects.ops import doctor, migrations, startup
from micro_projects.proposals.similar.models import SimilarTerm
from micro_projects.server.scheduler import tick
from support import ballot
from support.accounts import WEB, as_unix_user, change_owner
from support.downgrades import downgrade
from support.lookups import locate_folder


@pytest.mark.founded
@pytest.mark.logs_errors
def test_interrupted_upgrade_completes_on_next_start(inside, settings, founded, clock):
    def execute(statement) -> None:
        db.session.execute(statement)
        db.session.commit()

    Story(inside, clock, founded).begin().submitted()
    execute(delete(SimilarTerm))
    ballot.stamp_newest_migration(settings.database_url)
    downgrade(db.engine, "-1")
    execute(
        text("CREATE TRIGGER no_room BEFORE INSERT ON similar_term BEGIN SELECT RAISE(ABORT, 'full'); END")
    )
    with pytest.raises(DBAPIError, match="full"):
        startup.migrate()
    execute(text("DROP TRIGGER no_room"))
    startup.migrate()
    assert db.session.query(SimilarTerm).count() > 0
    execute(delete(SimilarTerm))
    startup.migrate()
    assert db.session.query(SimilarTerm).count() == 0, "a usual start derives nothing"


@pytest.mark.founded
def test_each_machine_rebuilds_derived_data_once_after_upgrade(inside, settings, founded, clock, tmp_path):
    def derived_by(machine: str) -> bool:
        db.session.execute(delete(SimilarTerm))  # as a release writes that does not know them
        db.session.commit()
        inside.extensions["settings"] = replace(settings, home=tmp_path / machine, shared=str(settings.home))
        startup.migrate()
        return db.session.query(SimilarTerm).count() > 0

    Story(inside, clock, founded).begin().submitted()
    ballot.stamp_newest_migration(settings.database_url)
    assert [derived_by(machine) for machine in ("first", "last", "last")] == [True, True, False]


@pytest.mark.founded
def test_demo_command_is_refused_in_production(environment: dict[str, str]) -> None:
    ballot.stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    real = {"MICRO_PROJECTS_PRODUCTION": "1", "MICRO_PROJECTS_BASE_URL": "https://projects.example.cn"}
    stopped = CliRunner().invoke(cli, ["demo"], env=environment | real)
    assert (stopped.exit_code, "production" in stopped.output) == (2, True)


def test_doctor_and_init_work_on_additional_machine_without_data_folder(environment, home, tmp_path):
    ballot.stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    (home / "keys").mkdir(mode=0o700)
    other_env = environment | {
        "MICRO_PROJECTS_SHARED": str(home),
        "MICRO_PROJECTS_HOME": str(tmp_path / "new"),
    }
    assert " finding" in CliRunner().invoke(cli, ["doctor"], env=other_env).output
    assert CliRunner().invoke(cli, ["init"], env=other_env).exit_code == 0
    assert (tmp_path / "new").is_dir()


@pytest.mark.postgres
def test_doctor_reports_folder_owned_by_another_os_account(
    inside: Flask, settings: Settings, home: Path
) -> None:
    def list_unwritable_findings() -> list[str]:
        with as_unix_user(WEB):
            return [finding.what for finding in doctor.examine(inside) if "may not write" in finding.what]

    ballot.stamp_newest_migration(settings.database_url)
    doctor.examine(inside)  # all is loaded
    change_owner(home, WEB)
    assert list_unwritable_findings() == []
    files = home / "restored by root"
    files.mkdir()
    inside.extensions["settings"] = replace(settings, storage_url=str(files))
    (message,) = list_unwritable_findings()
    assert str(files) in message


@pytest.mark.postgres
def test_doctor_reports_keys_owned_by_root(inside: Flask, settings: Settings, home: Path) -> None:
    ballot.stamp_newest_migration(settings.database_url)
    doctor.examine(inside)  # all is loaded
    change_owner(home, WEB)
    folder, key = settings.keys / "by root", settings.keys / "root.key"
    folder.mkdir(mode=0o700)
    key.touch(mode=0o600)
    with as_unix_user(WEB):
        messages = " ".join(finding.what for finding in doctor.examine(inside) if finding.check == "keys")
    assert (str(folder) in messages, str(key) in messages) == (True, True)


@pytest.mark.parametrize("command", ["init", "doctor"])
def test_corrupt_database_file_gives_one_line_cli_error(environment, tmp_path, command):
    file = tmp_path / "damaged.sqlite3"
    file.write_bytes(b"x" * 9000)
    result = CliRunner().invoke(
        cli, [command], env=environment | {"MICRO_PROJECTS_DATABASE_URL": f"sqlite:///{file}"}
    )
    (line,) = result.output.splitlines()
    assert (result.exit_code, "not a database" in line) == (1, True)


def test_init_with_shared_folder_needs_no_writable_data_folder(environment, tmp_path):
    (tmp_path / "no folder").touch()
    other_env = environment | {
        "MICRO_PROJECTS_HOME": str(tmp_path / "no folder" / "home"),
        "MICRO_PROJECTS_SHARED": str(tmp_path),
        "MICRO_PROJECTS_DATABASE_URL": f"sqlite:///{tmp_path}/district.sqlite3",
    }
    (tmp_path / "keys").mkdir(mode=0o700)
    assert CliRunner().invoke(cli, ["init"], env=other_env).exit_code == 0


def test_sqlite_migration_holds_write_queue_lock(inside, settings):
    ballot.stamp_newest_migration(settings.database_url)
    downgrade(db.engine, "-1")
    had_to_wait = set()

    @event.listens_for(db.engine, "before_cursor_execute")
    def an_act_comes(*_) -> None:
        with Path(f"{db.engine.url.database}.queue").open("a") as queue:
            try:
                fcntl.flock(queue, fcntl.LOCK_EX | fcntl.LOCK_NB)
                had_to_wait.add(False)
            except BlockingIOError:
                had_to_wait.add(True)

    migrations.upgrade(db.engine)
    assert had_to_wait == {True}


def test_scheduler_on_empty_database_deletes_no_files_or_keys(inside: Flask) -> None:
    """As before a restore, after a move that was broken off, or on a machine with another's DATABASE_URL."""
    token = storage.new_token()
    storage.write(token, {"document": b"%PDF"})
    os.utime(locate_folder(token), (0, 0))
    keys = [pairs.path(pairs.make()) for pairs in (procurement_sealing.pairs(), secret_vote_keys.pairs())]
    tick(inside)
    assert [path.exists() for path in (locate_folder(token), *keys)] == [True, True, True]

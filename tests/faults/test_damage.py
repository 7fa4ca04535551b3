"""A damaged database is noticed, and its copy never passes for a backup."""

import fcntl
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest
from click.testing import CliRunner
from sqlalchemy import event, text

from micro_projects.cli.main import cli
from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.monitoring.gauges import BACKUP_MARK
from micro_projects.ops import backup, doctor
from micro_projects.web.transactions import begin_write
from support import ballot

pytestmark = pytest.mark.founded


@pytest.fixture
def run(environment):
    ballot.stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    return lambda *args, **env: CliRunner().invoke(cli, list(map(str, args)), env=environment | env)


def change_a_byte_of_the_login_index(file):
    with closing(sqlite3.connect(file)) as connection:
        query = "SELECT rootpage FROM sqlite_master WHERE tbl_name = 'account' AND type = 'index'"
        (page,) = connection.execute(query).fetchone()
        (size,) = connection.execute("PRAGMA page_size").fetchone()
    with Path(file).open("r+b") as database:
        database.seek(Path(file).read_bytes().index(b"worker1", (page - 1) * size, page * size))
        database.write(b"worker0")


def test_damaged_sqlite_index_fails_doctor_backup_and_restore(run, inside, home, tmp_path):
    backup.back_up(inside, tmp_path / "copy")
    change_a_byte_of_the_login_index(tmp_path / "copy" / backup.SQLITE)
    refused = run("restore", tmp_path / "copy", MICRO_PROJECTS_DATABASE_URL=f"sqlite:///{tmp_path}/empty")
    assert (refused.exit_code, "missing from index" in refused.output) == (2, True)

    damaged = {"MICRO_PROJECTS_DATABASE_URL": f"sqlite:///{tmp_path / 'copy' / backup.SQLITE}"}
    examined = run("doctor", **damaged)
    assert (examined.exit_code, examined.output.startswith("damage: ")) == (1, True)
    done = run("backup", tmp_path / "tonight", **damaged)
    assert (done.exit_code, "missing from index" in done.output) == (1, True)
    assert [path.name for path in (tmp_path / "tonight").glob("database*")] == ["database.sqlite3.damaged"]
    assert not (home / BACKUP_MARK).exists()


@pytest.mark.postgres
def test_duplicate_behind_a_postgresql_index_fails_doctor_and_backup(run, inside, tmp_path):
    ready = "UPDATE pg_index SET indisready = {} WHERE indrelid = 'account'::regclass AND NOT indisprimary"
    duplicate = "UPDATE account SET login = '{}' WHERE person_id = {}"
    person_id = db.session.scalar(text("SELECT person_id FROM account WHERE login = 'worker1'"))
    db.session.rollback()
    for statement in (ready.format("false"), duplicate.format("admin", person_id), ready.format("true")):
        with db.engine.begin() as connection:
            connection.execute(text(statement))
    assert doctor.examine(inside)[0].check == "damage"
    assert run("backup", tmp_path / "tonight").exit_code == 1
    assert [path.name for path in (tmp_path / "tonight").glob("database*")] == ["database.dump.damaged"]


def test_no_writer_can_start_during_a_checkpoint(inside):
    is_locked = []

    def try_the_lock(*_):
        with Path(f"{db.engine.url.database}.queue").open() as queue:
            try:
                fcntl.flock(queue, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                is_locked.append(True)

    with begin_write() as now:
        write_audit_entry(CLOCK_ACTOR, "made.up", None, now, long="x" * 6_000_000)
        event.listen(db.engine, "checkout", try_the_lock, once=True)  # the checkpoint's connection
    assert is_locked == [True]

"""Backup and restore with a full disk, another host, a retry or the wrong folder."""

from __future__ import annotations

import json
import resource
import shutil
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from datetime import timedelta
from io import BytesIO
from pathlib import Path

import click
import pytest
from click.testing import CliRunner, Result
from flask import Flask
from sqlalchemy import delete, inspect, select

from builders.bank import Bank
from builders.pictures import PDF
from builders.proposals import Story
from config import Settings
from micro_projects.app import create_app
from micro_projects.cli.main import cli, with_app_context
from micro_projects.community.files import actions as file_actions
from micro_projects.community.files import storage, storage_backends, storage_copy
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.encrypted_field_queries import vault
from micro_projects.community.people.sign_in import sessions
from micro_projects.community.people.sign_in.tokens import issue_token
from micro_projects.community.people.vault import Vault
from micro_projects.community.places import queries as place_queries
from micro_projects.db import sqlite
from micro_projects.disclosure.log import writer
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.clock_jump import ClockJumpDetector
from micro_projects.kernel.refusal import Refused
from micro_projects.ops import backup, doctor
from micro_projects.proposals.similar.models import SimilarTerm
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import CLOCK_LEAPT, begin_write
from support import ballot
from support.databases import Databases
from support.downgrades import downgrade
from support.founded import PASSWORD
from support.lookups import locate_folder, locate_part

pytestmark = pytest.mark.founded


@pytest.fixture
def copy(inside: Flask, settings: Settings, tmp_path: Path) -> Path:
    """A back-up of the founded district, with one stored file."""
    ballot.stamp_newest_migration(settings.database_url)
    storage.write(storage.new_token(), {"document": b"%PDF"})
    sign_due(inside)
    backup.back_up(inside, tmp_path / "copy")
    db.session.rollback()
    return tmp_path / "copy"


@pytest.fixture
def emptied(settings: Settings, databases: Databases, database_kind: str, clock: ManualClock):
    """The same installation with an empty database."""

    @contextmanager
    def open_empty_app(**other: str) -> Iterator[Flask]:
        app = create_app(replace(settings, database_url=databases.bare(database_kind), **other), clock)
        with app.app_context():
            try:
                yield app
            finally:
                db.session.remove()
                db.engine.dispose()

    return open_empty_app


@contextmanager
def limit_file_size(size: int) -> Iterator[None]:
    """No file grows beyond it."""
    before = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (size, before[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, before)


def run(environment: dict[str, str], *args: object) -> Result:
    return CliRunner().invoke(cli, [str(arg) for arg in args], env=environment)


def another_machine(environment: dict[str, str], home: Path) -> dict[str, str]:
    return environment | {
        "MICRO_PROJECTS_HOME": str(home),
        "MICRO_PROJECTS_DATABASE_URL": f"sqlite:///{home}/district.sqlite3",
    }


def test_backup_on_full_disk_reports_error_and_removes_partial_output(copy, environment, tmp_path):
    with limit_file_size((copy / backup.SQLITE).stat().st_size // 2):
        done = run(environment, "backup", tmp_path / "tonight")
    assert (done.exit_code, len(done.output.splitlines())) == (1, 1)
    assert "磁盘" in done.output
    assert not (tmp_path / "tonight").exists()


def test_backup_failing_to_copy_files_leaves_its_folder_empty(copy, inside, tmp_path):
    folder = tmp_path / "tonight"
    folder.mkdir()
    storage.write(storage.new_token(), {"document": bytes(size := (copy / backup.SQLITE).stat().st_size * 2)})
    with limit_file_size(size - 1), pytest.raises(OSError, match="too large"):
        backup.back_up(inside, folder)
    assert list(folder.iterdir()) == []


def test_backup_skips_upload_deleted_concurrently(copy, inside, tmp_path):
    going = locate_folder(storage.new_token())
    going.mkdir(parents=True)
    (going / "document").symlink_to("listed, and gone when it is read")
    backup.back_up(inside, tmp_path / "tonight")
    assert [path.read_bytes() for path in (tmp_path / "tonight").rglob("document")] == [b"%PDF"]


def test_storage_copy_skips_upload_deleted_concurrently(copy, inside, tmp_path):
    going = locate_folder(storage.new_token())
    going.mkdir(parents=True)
    (going / "document").symlink_to("listed, and gone when it is read")
    assert storage_copy.copy(storage.store(), storage_backends.Folder(tmp_path / "other")).files == 1
    assert [path.read_bytes() for path in (tmp_path / "other").rglob("document")] == [b"%PDF"]


def test_empty_database_does_not_overwrite_existing_backup(copy, environment, tmp_path):
    before = (copy / backup.SQLITE).read_bytes()
    done = run(another_machine(environment, tmp_path / "mistyped"), "backup", copy)
    assert done.exit_code == 1
    assert "MICRO_PROJECTS_HOME" in done.output
    assert (copy / backup.SQLITE).read_bytes() == before


def test_restore_is_refused_until_clock_jump_is_resolved(copy, emptied, clock, tmp_path):
    with emptied() as app:
        steady = app.extensions["steady"] = ClockJumpDetector(tmp_path / "clocks", synchronised=lambda: False)
        steady.note(clock.now() - timedelta(days=365))
        with pytest.raises(Refused, match=CLOCK_LEAPT.code):
            backup.restore(app, copy)
        assert inspect(db.engine).get_table_names() == []
        steady.note(clock.now())
        backup.restore(app, copy)


@pytest.mark.each_database
def test_restore_can_be_retried_after_file_write_failure(copy, emptied, tmp_path):
    files = tmp_path / "files"
    files.touch()
    with emptied(storage_url=str(files)) as app:
        with pytest.raises(FileExistsError):
            backup.restore(app, copy)
        assert inspect(db.engine).get_table_names() == []
        files.unlink()
        backup.restore(app, copy)
        assert len(list(storage.tokens())) == 1


def disclose(app: Flask) -> int:
    """One more entry; whether the signer signed it."""
    place = place_queries.place("QH")
    with begin_write() as now:
        facts = {"cycle": "FT-LH-2026", "year": 2026}
        writer.disclose(
            "cycle.ended", build_message("又一条"), place_id=place.id, path=place.path, at=now, facts=facts
        )
    return sign_due(app)


def test_each_restore_of_outdated_backup_starts_new_signed_log(copy, inside, emptied):
    assert disclose(inside)
    for code in ("QH-2", "QH-3"):
        with emptied() as app:
            begun = backup.restore(app, copy).code
            assert disclose(app)
            assert begun == code
            assert [str(finding) for finding in doctor.examine(app) if finding.check != "holidays"] == []


@pytest.mark.each_database
def test_restore_command_succeeds_and_prints_new_log_code(
    copy, inside, environment, databases, database_kind
):
    assert disclose(inside)
    done = run(environment | {"MICRO_PROJECTS_DATABASE_URL": databases.bare(database_kind)}, "restore", copy)
    assert (done.exception, "the new log QH-2" in done.output) == (None, True)


def test_post_backup_session_is_invalid_when_person_id_is_reused(copy, founded, emptied):
    def newcomer(name: str, login: str) -> tuple[int, str]:
        with begin_write() as now:
            by, place = founded.actor("admin", now), place_queries.place("FT-LH")
            account = people_actions.open_account(by, place, name, login, "hash", now, in_full=True)
            token = issue_token(account.person_id, account.epoch)
        return account.person_id, f"{account.person_id}:{account.epoch}:::{token}"

    number, session_id = newcomer("张三", "first")
    assert sessions.load(session_id) is not None
    with emptied() as app:
        backup.restore(app, copy)
        assert newcomer("李四", "second")[0] == number
        assert sessions.load(session_id) is None


def test_restore_notifies_finance_to_check_bank_payments(inside, settings, founded, clock, emptied, tmp_path):
    Bank(inside, clock, founded).with_account()
    ballot.stamp_newest_migration(settings.database_url)
    backup.back_up(inside, tmp_path / "copy")
    with emptied() as app:
        backup.restore(app, tmp_path / "copy")
        recipient_ids = db.session.scalars(
            select(Notification.person_id).where(Notification.url == "/c/FT-LH/bank")
        ).all()
        assert founded.actor("finance", clock.now()).id in recipient_ids


def test_restore_and_doctor_report_missing_personal_data_key(copy, environment, settings, tmp_path):
    other_env = another_machine(environment, tmp_path / "new")
    done = run(other_env, "restore", copy, "--ended-roles=none")
    assert (done.exit_code, "people-1.key" in done.output) == (0, True)
    assert "people-1.key" in run(other_env, "doctor").output
    (tmp_path / "new" / "keys" / "people-1.key").write_bytes((settings.keys / "people-1.key").read_bytes())
    assert "people-1.key" not in run(other_env, "doctor").output


def test_trial_restore_warns_about_live_messaging_and_sends_nothing(
    named, copy, environment, settings, tmp_path
):
    other_env = another_machine(environment, tmp_path / "trial")
    (tmp_path / "trial" / "keys").mkdir(parents=True, mode=0o700)
    shutil.copy(settings.keys / "people-1.key", tmp_path / "trial" / "keys")
    with socket.create_server(("127.0.0.1", 0)) as provider:
        other_env["MICRO_PROJECTS_SMS_URL"] = f"http://127.0.0.1:{provider.getsockname()[1]}/"
        done, examined = (
            run(other_env, "restore", copy, "--ended-roles=none"),
            run(other_env, "doctor", "--files", "--json"),
        )
        provider.setblocking(False)
        with pytest.raises(BlockingIOError):
            provider.accept()
    assert (done.exit_code, "real messages (sms)" in done.output) == (0, True)
    assert {finding["check"] for finding in json.loads(examined.stdout)} - {"holidays"} == {"10 signed"}


@pytest.mark.logs_errors
def test_page_and_command_report_wrong_personal_data_key(inside, client, environment, settings, caplog):
    client.post("/sign-in", data={"login": "resident01", "password": PASSWORD})
    inside.extensions["vault"] = Vault(bytes(32))
    page = client.get("/account/data")
    assert (page.status_code, "密钥" in page.text) == (503, True)
    assert "people-1.key" in caplog.text
    wrapped = Vault.at(settings.keys).new_key()
    (settings.keys / "people-1.key").unlink()
    seals = click.command()(with_app_context(lambda: vault().seal(wrapped, "phone", "13900000001")))
    done = CliRunner().invoke(seals, env=environment)
    assert (done.exit_code, "people-1.key" in done.output) == (1, True)


def test_failed_key_write_leaves_no_empty_key_file(tmp_path):
    with limit_file_size(0), pytest.raises(OSError, match="too large"):
        Vault.at(tmp_path)
    Vault.at(tmp_path)
    assert len((tmp_path / "people-1.key").read_bytes()) == 32


def test_doctor_reports_crashed_check_alongside_other_findings(copy, inside, founded):
    with begin_write() as now:
        for name in ("张三", "张四"):  # doctor opens the names of those who share a telephone
            people_actions.add_person(founded.actor("admin", now), name, now, phone="13900000001")
    inside.extensions["vault"] = Vault(bytes(32))
    assert {"keys", "unchecked"} <= {finding.check for finding in doctor.examine(inside)}


def test_restoring_older_schema_rebuilds_derived_data(inside, settings, founded, clock, emptied, tmp_path):
    Story(inside, clock, founded).begin().submitted()
    db.session.execute(delete(SimilarTerm))
    db.session.commit()
    ballot.stamp_newest_migration(settings.database_url)
    downgrade(db.engine, "-1")
    backup.back_up(inside, tmp_path / "copy")
    with emptied() as app:
        backup.restore(app, tmp_path / "copy")
        assert db.session.query(SimilarTerm).count() > 0


@pytest.fixture
def named(inside: Flask, founded) -> list[str]:
    """The tokens of two documents that the database names."""
    place, every = founded.place(), [file_actions.prepare(BytesIO(PDF)) for _ in range(2)]
    for ready in every:
        with file_actions.discard_on_failure(ready), begin_write() as now:
            file_actions.attach_file(
                founded.actor("worker1", now), ready, None, place.id, place.path, "同意书", now
            )
    return [ready.token for ready in every]


def test_backup_reports_missing_stored_files(named, copy, environment, tmp_path):
    assert run(environment, "backup", tmp_path / "whole").stderr == ""
    unmounted = environment | {"MICRO_PROJECTS_STORAGE_URL": str(tmp_path / "unmounted")}
    done = run(unmounted, "backup", tmp_path / "bare")
    assert (done.exit_code, "MICRO_PROJECTS_STORAGE_URL" in done.stderr) == (1, True)
    assert (tmp_path / "bare" / backup.SQLITE).exists()
    storage.discard(named[0])
    done = run(environment, "backup", tmp_path / "tonight")
    assert (done.exit_code, done.stderr.startswith("1 of the files")) == (0, True)


def test_restore_reports_files_missing_from_backup(named, copy, environment, tmp_path):
    shutil.rmtree(copy / "files")
    done = run(another_machine(environment, tmp_path / "new"), "restore", copy, "--ended-roles=none")
    assert (done.exit_code, "2 of the files" in done.stderr) == (0, True)


def test_backup_refuses_database_already_moved_to_postgres(copy, environment, tmp_path):
    with sqlite.lock_for_move(db.engine.url.database):
        pass
    done = run(environment, "backup", tmp_path / "tonight")
    assert (done.exit_code, "this database was moved" in done.output) == (2, True)
    assert not (tmp_path / "tonight").exists()


def test_backup_refuses_file_as_target_folder(copy, environment):
    done = run(environment, "backup", copy / backup.SQLITE)
    assert (done.exit_code, "is a file" in done.output) == (2, True)


def test_backup_succeeds_with_warning_when_all_stored_files_are_lost(named, environment, settings, tmp_path):
    ballot.stamp_newest_migration(settings.database_url)
    for token in named:
        storage.discard(token)
    done = run(environment, "backup", tmp_path / "tonight")
    assert (done.exit_code, done.stderr.startswith("2 of the files")) == (0, True)


@pytest.mark.each_database
def test_restore_prefers_intact_file_over_damaged_copy(named, copy, emptied, capsys):
    live = [locate_part(token, "document") for token in named]
    original = live[0].read_bytes()
    (backup_file,) = copy.rglob(f"{named[0]}/document")
    backup_file.write_bytes(original + b"damaged")
    live[1].write_bytes(b"damaged")
    with emptied() as app:
        backup.restore(app, copy)
    assert [path.read_bytes() for path in live] == [original, original]
    assert str(backup_file) in capsys.readouterr().err


def test_backup_refuses_a_used_folder_and_leaves_it_intact(named, copy, inside):
    (backup_file,) = copy.rglob(f"{named[0]}/document")
    original = backup_file.read_bytes()
    locate_part(named[0], "document").write_bytes(b"damaged")
    with pytest.raises(Refused, match="backup_folder_used"):
        backup.back_up(inside, copy)
    assert backup_file.read_bytes() == original


def test_restore_keeps_longer_copy_of_unhashed_file(copy, emptied):
    (token,) = storage.tokens()
    (backup_file,) = copy.rglob("document")
    backup_file.write_bytes(b"%P")
    with emptied() as app:
        backup.restore(app, copy)
    assert storage.read(token, "document") == b"%PDF"


def test_restore_reports_damaged_file_without_intact_copy(named, copy, environment, tmp_path):
    (backup_file,) = copy.rglob(f"{named[0]}/document")
    backup_file.write_bytes(b"damaged")
    done = run(another_machine(environment, tmp_path / "new"), "restore", copy, "--ended-roles=none")
    assert (done.exit_code, [token in done.stderr for token in named]) == (0, [True, False])


def test_backup_reports_damaged_stored_file(named, copy, environment, tmp_path):
    locate_part(named[0], "document").write_bytes(b"damaged")
    done = run(environment, "backup", tmp_path / "tonight")
    assert (done.exit_code, [token in done.stderr for token in named]) == (0, [True, False])

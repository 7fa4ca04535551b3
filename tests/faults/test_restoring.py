"""Back-up and restore on a bad day: a full disk, another machine, the second try, the wrong folder."""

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

from config import Settings
from makers.bank import Bank
from makers.pictures import PDF
from makers.proposals import Story
from micro_projects.app import create_app
from micro_projects.cli.main import cli, in_house
from micro_projects.community.files import actions as files
from micro_projects.community.files import copying, storage, stores
from micro_projects.community.letters.models import Letter
from micro_projects.community.people import actions as people
from micro_projects.community.people.sealed_queries import vault
from micro_projects.community.people.sign_in import sessions
from micro_projects.community.people.vault import Vault
from micro_projects.community.places import queries as places
from micro_projects.db import sqlite
from micro_projects.disclosure.log import disclosing
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.clock_jump import Steady
from micro_projects.kernel.refusal import Refused
from micro_projects.ops import backup, doctor, migrations
from micro_projects.proposals.similar.models import SimilarTerm
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import CLOCK_LEAPT, begin_write
from support import ballot
from support.databases import Databases
from support.founded import PASSWORD

pytestmark = pytest.mark.founded


@pytest.fixture
def copy(inside: Flask, settings: Settings, tmp_path: Path) -> Path:
    """A back-up of the founded district, with one stored file."""
    ballot.stamp(settings.database_url)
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
def room_for(size: int) -> Iterator[None]:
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


def test_on_a_full_disk_a_back_up_says_so_and_gives_the_room_back(copy, environment, tmp_path):
    with room_for((copy / backup.SQLITE).stat().st_size // 2):
        done = run(environment, "backup", tmp_path / "tonight")
    assert (done.exit_code, len(done.output.splitlines())) == (1, 1)
    assert "磁盘" in done.output
    assert not (tmp_path / "tonight").exists()


def test_a_back_up_without_its_files_has_not_the_name_of_a_whole_one(copy, inside, tmp_path):
    folder = tmp_path / "tonight"
    folder.mkdir()
    (folder / "files").touch()
    with pytest.raises(FileExistsError):
        backup.back_up(inside, folder)
    assert [path.name for path in folder.iterdir()] == ["files"]


def test_an_upload_that_is_discarded_meanwhile_stops_no_back_up(copy, inside, tmp_path):
    going = storage.folder(storage.new_token())
    going.mkdir(parents=True)
    (going / "document").symlink_to("listed, and gone when it is read")
    backup.back_up(inside, tmp_path / "tonight")
    assert [path.read_bytes() for path in (tmp_path / "tonight").rglob("document")] == [b"%PDF"]


def test_nor_a_copy_from_one_storage_to_another(copy, inside, tmp_path):
    going = storage.folder(storage.new_token())
    going.mkdir(parents=True)
    (going / "document").symlink_to("listed, and gone when it is read")
    assert copying.copy(storage.store(), stores.Folder(tmp_path / "other")).files == 1
    assert [path.read_bytes() for path in (tmp_path / "other").rglob("document")] == [b"%PDF"]


def test_an_empty_database_does_not_take_the_place_of_a_back_up(copy, environment, tmp_path):
    before = (copy / backup.SQLITE).read_bytes()
    done = run(another_machine(environment, tmp_path / "mistyped"), "backup", copy)
    assert done.exit_code == 1
    assert "MICRO_PROJECTS_HOME" in done.output
    assert (copy / backup.SQLITE).read_bytes() == before


def test_by_a_clock_that_leapt_nothing_is_restored_until_it_is_right(copy, emptied, clock, tmp_path):
    with emptied() as app:
        steady = app.extensions["steady"] = Steady(tmp_path / "clocks", synchronised=lambda: False)
        steady.note(clock.now() - timedelta(days=365))
        with pytest.raises(Refused, match=CLOCK_LEAPT.code):
            backup.restore(app, copy)
        assert inspect(db.engine).get_table_names() == []
        steady.note(clock.now())
        backup.restore(app, copy)


@pytest.mark.each_database
def test_a_restore_that_could_not_write_the_files_is_done_again(copy, emptied, tmp_path):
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
    place = places.place("QH")
    with begin_write() as now:
        facts = {"cycle": "FT-LH-2026", "year": 2026}
        disclosing.disclose(
            "cycle.ended", build_message("又一条"), place_id=place.id, path=place.path, at=now, facts=facts
        )
    return sign_due(app)


def test_a_back_up_restored_a_second_time_is_signed_again(copy, inside, emptied):
    assert disclose(inside)
    for code in ("QH-2", "QH-3"):
        with emptied() as app:
            begun = backup.restore(app, copy).code
            assert disclose(app)
            assert begun == code
            assert [str(finding) for finding in doctor.examine(app) if finding.check != "holidays"] == []


@pytest.mark.each_database
def test_the_command_ends_well_and_names_the_new_log(copy, inside, environment, databases, database_kind):
    assert disclose(inside)
    done = run(environment | {"MICRO_PROJECTS_DATABASE_URL": databases.bare(database_kind)}, "restore", copy)
    assert (done.exception, "the new log QH-2" in done.output) == (None, True)


def test_who_came_after_the_back_up_is_not_signed_in_as_who_gets_their_number(copy, founded, emptied):
    def newcomer(name: str, login: str) -> tuple[int, int]:
        with begin_write() as now:
            by, place = founded.actor("admin", now), places.place("FT-LH")
            account = people.open_account(by, place, name, login, "hash", now, in_full=True)
        return account.person_id, account.epoch

    number, epoch = newcomer("张三", "first")
    assert sessions.load(f"{number}:{epoch}") is not None
    with emptied() as app:
        backup.restore(app, copy)
        assert newcomer("李四", "second")[0] == number
        assert sessions.load(f"{number}:{epoch}") is None


def test_finance_is_told_to_ask_the_bank_before_anything_is_ordered_again(
    inside, settings, founded, clock, emptied, tmp_path
):
    Bank(inside, clock, founded).with_account()
    ballot.stamp(settings.database_url)
    backup.back_up(inside, tmp_path / "copy")
    with emptied() as app:
        backup.restore(app, tmp_path / "copy")
        recipient_ids = db.session.scalars(
            select(Letter.person_id).where(Letter.url == "/c/FT-LH/bank")
        ).all()
        assert founded.actor("finance", clock.now()).id in recipient_ids


def test_restore_and_doctor_say_that_the_key_of_personal_data_was_not_brought(
    copy, environment, settings, tmp_path
):
    other_env = another_machine(environment, tmp_path / "new")
    done = run(other_env, "restore", copy)
    assert (done.exit_code, "people-1.key" in done.output) == (0, True)
    assert "people-1.key" in run(other_env, "doctor").output
    (tmp_path / "new" / "keys" / "people-1.key").write_bytes((settings.keys / "people-1.key").read_bytes())
    assert "people-1.key" not in run(other_env, "doctor").output


def test_a_trial_is_told_that_serving_it_sends_messages_and_sends_none_itself(
    named, copy, environment, settings, tmp_path
):
    other_env = another_machine(environment, tmp_path / "trial")
    (tmp_path / "trial" / "keys").mkdir(parents=True, mode=0o700)
    shutil.copy(settings.keys / "people-1.key", tmp_path / "trial" / "keys")
    with socket.create_server(("127.0.0.1", 0)) as provider:
        other_env["MICRO_PROJECTS_SMS_URL"] = f"http://127.0.0.1:{provider.getsockname()[1]}/"
        done, examined = run(other_env, "restore", copy), run(other_env, "doctor", "--files", "--json")
        provider.setblocking(False)
        with pytest.raises(BlockingIOError):
            provider.accept()
    assert (done.exit_code, "real messages (sms)" in done.output) == (0, True)
    assert {finding["check"] for finding in json.loads(examined.stdout)} - {"holidays"} == {"10 signed"}


@pytest.mark.logs_errors
def test_a_page_and_a_command_say_that_the_key_of_personal_data_is_another(
    inside, client, environment, settings, caplog
):
    client.post("/sign-in", data={"login": "resident01", "password": PASSWORD})
    inside.extensions["vault"] = Vault(bytes(32))
    page = client.get("/account/data")
    assert (page.status_code, "密钥" in page.text) == (503, True)
    assert "people-1.key" in caplog.text
    wrapped = Vault.at(settings.keys).new_key()
    (settings.keys / "people-1.key").unlink()
    seals = click.command()(in_house(lambda: vault().seal(wrapped, "phone", "13900000001")))
    done = CliRunner().invoke(seals, env=environment)
    assert (done.exit_code, "people-1.key" in done.output) == (1, True)


def test_a_key_that_found_no_room_is_not_left_empty(tmp_path):
    with room_for(0), pytest.raises(OSError, match="too large"):
        Vault.at(tmp_path)
    Vault.at(tmp_path)
    assert len((tmp_path / "people-1.key").read_bytes()) == 32


def test_a_check_that_breaks_off_is_a_finding_beside_the_others(copy, inside, founded):
    with begin_write() as now:
        for name in ("张三", "张四"):  # doctor opens the names of those who share a telephone
            people.add_person(founded.actor("admin", now), name, now, phone="13900000001")
    inside.extensions["vault"] = Vault(bytes(32))
    assert {"keys", "unchecked"} <= {finding.check for finding in doctor.examine(inside)}


def test_a_backup_of_an_older_schema_gets_what_an_upgrade_derives(
    inside, settings, founded, clock, emptied, tmp_path
):
    Story(inside, clock, founded).begin().submitted()
    db.session.execute(delete(SimilarTerm))
    db.session.commit()
    ballot.stamp(settings.database_url)
    migrations.downgrade(db.engine, "0036")
    backup.back_up(inside, tmp_path / "copy")
    with emptied() as app:
        backup.restore(app, tmp_path / "copy")
        assert db.session.query(SimilarTerm).count() > 0


@pytest.fixture
def named(inside: Flask, founded) -> list[str]:
    """The tokens of two documents that the database names."""
    place, every = founded.place(), [files.prepare(BytesIO(PDF)) for _ in range(2)]
    for ready in every:
        with files.taken(ready), begin_write() as now:
            files.attach_file(founded.actor("worker1", now), ready, None, place.id, place.path, "同意书", now)
    return [ready.token for ready in every]


def test_a_back_up_says_which_files_it_did_not_find(named, copy, environment, tmp_path):
    assert run(environment, "backup", tmp_path / "whole").stderr == ""
    unmounted = environment | {"MICRO_PROJECTS_STORAGE_URL": str(tmp_path / "unmounted")}
    done = run(unmounted, "backup", tmp_path / "bare")
    assert (done.exit_code, "MICRO_PROJECTS_STORAGE_URL" in done.stderr) == (1, True)
    assert (tmp_path / "bare" / backup.SQLITE).exists()
    storage.discard(named[0])
    done = run(environment, "backup", tmp_path / "tonight")
    assert (done.exit_code, done.stderr.startswith("1 of the files")) == (0, True)


def test_a_restore_says_that_the_files_were_not_brought(named, copy, environment, tmp_path):
    shutil.rmtree(copy / "files")
    done = run(another_machine(environment, tmp_path / "new"), "restore", copy)
    assert (done.exit_code, "2 of the files" in done.stderr) == (0, True)


def test_a_database_that_was_moved_is_not_backed_up_for_the_district(copy, environment, tmp_path):
    with sqlite.leaving(db.engine.url.database):
        pass
    done = run(environment, "backup", tmp_path / "tonight")
    assert (done.exit_code, "moved from here" in done.output) == (2, True)
    assert not (tmp_path / "tonight").exists()


def test_a_file_is_no_folder_for_a_back_up(copy, environment):
    done = run(environment, "backup", copy / backup.SQLITE)
    assert (done.exit_code, "is a file" in done.output) == (2, True)


def test_a_district_that_lost_its_only_files_is_backed_up_as_ever(named, environment, settings, tmp_path):
    ballot.stamp(settings.database_url)
    for token in named:
        storage.discard(token)
    done = run(environment, "backup", tmp_path / "tonight")
    assert (done.exit_code, done.stderr.startswith("2 of the files")) == (0, True)


@pytest.mark.each_database
def test_a_restore_keeps_the_whole_one_of_two_copies(named, copy, emptied, capsys):
    live = [storage.part(token, "document") for token in named]
    original = live[0].read_bytes()
    (backup_file,) = copy.rglob(f"{named[0]}/document")
    backup_file.write_bytes(original + b"damaged")
    live[1].write_bytes(b"damaged")
    with emptied() as app:
        backup.restore(app, copy)
    assert [path.read_bytes() for path in live] == [original, original]
    assert str(backup_file) in capsys.readouterr().err


def test_so_does_a_back_up_into_the_same_folder(named, copy, inside):
    (backup_file,) = copy.rglob(f"{named[0]}/document")
    original = backup_file.read_bytes()
    storage.part(named[0], "document").write_bytes(b"damaged")
    backup.back_up(inside, copy)
    assert backup_file.read_bytes() == original


def test_a_part_without_a_hash_is_completed_and_never_cut(copy, inside, emptied):
    (token,) = storage.tokens()
    (backup_file,) = copy.rglob("document")
    backup_file.write_bytes(b"%P")
    with emptied() as app:
        backup.restore(app, copy)
    assert storage.read(token, "document") == b"%PDF"
    backup.back_up(inside, copy)
    assert backup_file.read_bytes() == b"%PDF"


def test_a_restore_names_a_damaged_file_of_which_there_is_no_other_copy(named, copy, environment, tmp_path):
    (backup_file,) = copy.rglob(f"{named[0]}/document")
    backup_file.write_bytes(b"damaged")
    done = run(another_machine(environment, tmp_path / "new"), "restore", copy)
    assert (done.exit_code, [token in done.stderr for token in named]) == (0, [True, False])


def test_a_back_up_names_it_while_older_ones_still_have_it_whole(named, copy, environment, tmp_path):
    storage.part(named[0], "document").write_bytes(b"damaged")
    done = run(environment, "backup", tmp_path / "tonight")
    assert (done.exit_code, [token in done.stderr for token in named]) == (0, [True, False])

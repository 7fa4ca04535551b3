"""Off-site copies with the real restic, on S3 storage."""

import io
import os
import shutil
import sqlite3
from contextlib import closing
from dataclasses import astuple
from datetime import UTC, datetime, timedelta
from threading import Thread

import pytest
from sqlalchemy import text

from builders.joining import apply
from builders.sole_community import activate, issue_codes, run_wizard
from micro_projects.community.messaging.actions import send_sign_in_code
from micro_projects.extensions import db
from micro_projects.kernel.clock_jump import is_synchronised
from micro_projects.ops import backup, doctor
from micro_projects.ops.hosting import offsite, repository
from micro_projects.web.transactions import begin_write
from support import bucket
from support.programs import report_missing
from support.rented_server import DOMAIN, RentedServer, install_server

SECRET_FILES = ("keys/log-1-1.key", "keys/codes-1.key", "keys/rounds/1.key", "secret_key")
CODE_TABLES = ("activation", "resident_invitation", "person_request")


@pytest.fixture
def answers(storage):
    if shutil.which("restic") is None:
        report_missing("restic is not installed (scripts/system_packages.sh server)")
    return f"http://{storage.server}/{bucket.NAME}", bucket.KEY, bucket.SECRET


@pytest.fixture
def server(app, tmp_path):
    """An installed server whose council has slips, invitations, an applicant and a queued SMS code."""
    admin = run_wizard(app)
    activate(app, "王工")
    issue_codes(admin, 2)
    apply(app, "欧阳秀英", "5栋302")
    server = install_server(tmp_path / "first")
    with app.app_context():
        with begin_write() as at:
            person_id = db.session.scalar(text("SELECT min(id) FROM person"))
            send_sign_in_code(person_id, "13800000002", "123456", at + timedelta(minutes=10), at)
        backup.back_up(app, tmp_path / "live")
    shutil.copy(tmp_path / "live/database.sqlite3", server.database)
    for name in ("keys/people-1.key", "withheld.jsonl", "security-log/2026-03-02.jsonl"):
        server.write_file(server.home / name, f"content of {name}")
    for name in SECRET_FILES:
        server.write_file(server.home / name, "never sent")
    more = "MICRO_PROJECTS_SMS_TOKEN=never sent\nMICRO_PROJECTS_STAFF_IDLE_MINUTES=30\n"
    server.write_file(server.environment, server.environment.read_text() + more)
    return server


@pytest.fixture
def providers(answers, storage, monkeypatch):
    with bucket.Providers(storage) as proxy:
        monkeypatch.setenv("HTTP_PROXY", f"http://127.0.0.1:{proxy.server_port}")
        Thread(target=proxy.serve_forever, args=(0.01,), daemon=True).start()
        yield proxy
        proxy.shutdown()


def read_column(database, query):
    with closing(sqlite3.connect(database)) as connection:
        return [row[0] for row in connection.execute(query)]


@pytest.mark.essential
def test_sheet_restores_the_site_and_holds_nothing_that_signs_in(app, server, answers, tmp_path):
    assert server.run("offsite", *answers) == ""
    sheet = offsite.read_sheet(server)
    copy = tmp_path / "copy"
    repository.run_restic(server, sheet, "restore", "latest", "--target", copy)
    files = {str(path.relative_to(copy)): path.read_bytes() for path in copy.rglob("*") if path.is_file()}
    assert files.keys() == {
        "backup/database.sqlite3",
        "backup/files/photo",
        "keys/people-1.key",
        "security-log/2026-03-02.jsonl",
        "settings.json",
        "withheld.jsonl",
    }
    secrets = [b"never sent", server.read_settings()["SECRET_KEY"].encode()]
    for query in ("SELECT sealed FROM dispatch", *(f"SELECT mac FROM {table}" for table in CODE_TABLES)):
        stored = list(filter(None, read_column(server.backups / "0/database.sqlite3", query)))
        assert stored, query
        secrets += stored
    assert [secret for secret in secrets if secret in b"".join(files.values())] == []

    fresh = RentedServer(tmp_path / "second")
    fresh.fails = lambda call: call.startswith("micro-projects restore")
    assert fresh.run("restore", *astuple(sheet)) == "program_failed"
    assert fresh.run(f"install {DOMAIN}") == "unfinished"
    fresh.fails = lambda call: False
    typed = (*astuple(sheet)[:3], sheet.passphrase[:-1], sheet.passphrase.lower().replace("-", " "))
    assert fresh.run("restore --ended-roles 3,17", *typed) == ""
    assert f"micro-projects restore --ended-roles=3,17 {fresh.home}/restoring" in fresh.calls
    assert (fresh.home / "keys/people-1.key").read_text() == "content of keys/people-1.key"
    assert (fresh.home / "withheld.jsonl").exists()
    assert fresh.read_settings()["STAFF_IDLE_MINUTES"] == "30"
    assert fresh.read_settings()["SECRET_KEY"] != server.read_settings()["SECRET_KEY"]
    assert offsite.read_sheet(fresh) == sheet
    assert fresh.run("restore") == "has_data"
    fresh.database.write_text("ruined" * 99)
    assert fresh.run("restore --replace") == ""  # it has no backup of its own yet
    assert (fresh.is_founded(), (fresh.home / "restoring").exists()) == (True, False)

    with app.app_context():
        findings = doctor.examine(app)
        db.session.remove()
        assert backup.find_restore_fault(copy / "backup") == ""
        with (
            closing(sqlite3.connect(copy / "backup/database.sqlite3")) as sent,
            closing(sqlite3.connect(db.engine.url.database)) as live,
        ):
            sent.backup(live)
        assert doctor.examine(app) == findings


def test_copy_on_tencent_cos_restores_with_the_sms_package(server, answers, providers, tmp_path):
    server.write_file(
        server.environment, server.environment.read_text() + "MICRO_PROJECTS_SMS_PROVIDER=tencent"
    )
    assert server.run("offsite", f"http://{bucket.NAME}.{bucket.COS}", *answers[1:]) == ""
    fresh = RentedServer(tmp_path / "second")
    assert fresh.run("restore", *astuple(offsite.read_sheet(server))) == ""
    assert fresh.is_founded()
    assert [call for call in fresh.calls if "pip install --quiet tencentcloud-sdk-python-sms" in call]


def test_aliyuns_refusal_leads_to_its_internal_host_where_a_killed_prune_blocks_no_backup(
    server, answers, providers
):
    assert (
        server.run("offsite", f"http://{bucket.NAME}.{bucket.OSS}", *answers[1:]) == "public_host_forbidden"
    )
    assert server.run("offsite", f"http://{bucket.NAME}.{bucket.OSS_INTERNAL}", *answers[1:]) == ""
    providers.keeps_locks = True
    repository.run_restic(server, offsite.read_sheet(server), "prune")
    providers.keeps_locks = False
    assert server.run("backup") == ""


def test_copies_expire_by_their_age_even_when_backups_fail(server, answers, tmp_path):
    assert server.run("offsite", *answers) == ""
    sheet = offsite.read_sheet(server)
    mark = server.home / "last_offsite_copy"
    for days in (33, 35):
        made_at = f"{(datetime.now(UTC) - timedelta(days=days)).astimezone():%Y-%m-%d %H:%M:%S}"
        repository.run_restic(server, sheet, "backup", f"--time={made_at}", server.source)
    copied_at = mark.stat().st_mtime
    server.make_backup()
    os.utime(server.home / "last_backup", (0, 0))  # that backup failed its check
    if not is_synchronised():  # a date that the site doubts expires nothing
        server.write_file(server.home / "clock", "0 100 an-earlier-boot")
        assert server.run("send") == "no_backup"
        assert len(repository.list_snapshots(server, sheet)) == 3
        (server.home / "clock").unlink()
    assert server.run("send") == "no_backup"
    ages = [(datetime.now(UTC) - copy.made_at).days for copy in repository.list_snapshots(server, sheet)]
    assert ages == [33, 0]
    assert mark.stat().st_mtime == copied_at
    server.make_backup()
    assert server.run("send") == ""
    assert mark.stat().st_mtime > copied_at
    assert RentedServer(tmp_path / "second").run("restore --day 2020-01-01", *astuple(sheet)) == "no_such_day"


def test_handover_empties_the_old_repository_only_after_the_new_sheet_is_typed_back(server, answers):
    class Typist(io.StringIO):
        def readline(self):
            return super().readline() or offsite.read_sheet(server).passphrase

    assert server.run("offsite", *answers) == ""
    first = offsite.read_sheet(server)
    assert server.run("offsite", "yes", *answers[:2], "a wrong secret") == "wrong_credentials"
    assert offsite.read_sheet(server) == first
    assert server.run("offsite", "yes", *answers, first.passphrase) == "old_copies_left"
    second = offsite.read_sheet(server)
    assert len(repository.list_snapshots(server, first)) == 1
    assert server.run("offsite", typist=Typist("\n".join(("yes", *answers, "")))) == ""
    assert repository.list_snapshots(server, second) == []
    assert len(repository.list_snapshots(server, offsite.read_sheet(server))) == 1

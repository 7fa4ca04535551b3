"""A failure of the server's upkeep reaches staff's tasks and channels, the health page and `doctor` alike."""

from __future__ import annotations

import json
import os
import re
import shutil
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from click.testing import CliRunner
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding
from sqlalchemy import select

from micro_projects import __version__
from micro_projects.cli.main import register_commands
from micro_projects.community.inbox.models import Notification
from micro_projects.community.inbox.rules import ORDINARY
from micro_projects.extensions import db
from micro_projects.monitoring.health import check_health
from micro_projects.server import scheduler
from support.ballot import stamp_newest_migration
from support.founded import PASSWORD
from support.statements import record_statements

pytestmark = pytest.mark.founded
DAY = timedelta(days=1)
TASKS = {
    "backup": "检查本机备份",
    "offsite": "检查异地备份",
    "certificate": "续期网站证书",
    "disk": "清理服务器磁盘",
}


def mark(path: Path, age: timedelta) -> None:
    path.touch()
    at = (datetime.now(UTC) - age).timestamp()
    os.utime(path, (at, at))


def write_certificate(home: Path, days_left: float, lifetime_days: int = 90) -> None:
    key = Ed25519PrivateKey.generate()
    name = x509.Name.from_rfc4514_string("CN=example.org")
    ends_at = datetime.now(UTC) + days_left * DAY
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1, ends_at - lifetime_days * DAY, ends_at)
    (home / "certificate.pem").write_bytes(builder.sign(key, None).public_bytes(Encoding.PEM))


def leave_free(monkeypatch: pytest.MonkeyPatch, mebibytes: int) -> None:
    usage = shutil.disk_usage("/")._replace(free=mebibytes * 2**20)
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: usage)


def list_failed(settings, later: timedelta = timedelta()) -> set[str]:
    return {reading.check for reading in check_health(settings, datetime.now(UTC) + later) if reading.failed}


def sign_in(client, login: str) -> None:
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""}).status_code == 303


@pytest.fixture
def installed(inside, settings, monkeypatch):
    """The settings of a site that the installer has just made."""
    leave_free(monkeypatch, 10_000)
    (settings.home / "installed_by_script").touch()
    write_certificate(settings.home, 89)
    return replace(settings, base_url="https://example.org")


@pytest.fixture
def neglected(installed, monkeypatch):
    mark(installed.home / "last_backup", 60 * DAY)
    mark(installed.home / "last_offsite_copy", 3 * DAY)
    write_certificate(installed.home, -1)
    leave_free(monkeypatch, 9)
    return installed


def test_new_site_has_two_days_for_its_first_backups(installed) -> None:
    assert list_failed(installed, 1.9 * DAY) == set()
    assert list_failed(installed, 2.1 * DAY) == {"backup", "offsite"}


def test_restored_site_is_new_although_its_key_is_old(installed) -> None:
    mark(installed.keys / "people-1.key", 400 * DAY)
    assert list_failed(installed) == set()


def test_backups_are_not_expected_of_a_trial_or_of_one_of_several_hosts(installed) -> None:
    (installed.home / "installed_by_script").unlink()
    assert list_failed(installed, 100 * DAY) == {"backup"}
    assert list_failed(replace(installed, base_url="http://127.0.0.1"), 100 * DAY) == set()
    assert list_failed(replace(installed, shared=str(installed.home)), 100 * DAY) == set()


def test_demo_is_told_only_of_its_disk(neglected) -> None:
    assert list_failed(replace(neglected, demo=True)) == {"disk"}


@pytest.mark.parametrize(
    ("days_left", "lifetime_days", "fails"), [(15, 90, False), (13, 90, True), (2, 6, False), (1, 6, True)]
)
def test_certificate_fails_only_once_its_renewal_is_overdue(
    installed, days_left, lifetime_days, fails
) -> None:
    write_certificate(installed.home, days_left, lifetime_days)
    assert ("certificate" in list_failed(installed)) == fails


def test_damaged_or_missing_certificate_fails(installed) -> None:
    (installed.home / "certificate.pem").write_bytes(b"")
    assert list_failed(installed) == {"certificate"}
    (installed.home / "certificate.pem").unlink()
    assert list_failed(installed) == {"certificate"}


def test_healthy_site_gives_no_task_and_shows_its_version(installed, client) -> None:
    sign_in(client, "admin")
    assert not [title for title in TASKS.values() if title in client.get("/desk").text]
    page = client.get("/admin/health").text
    assert __version__ in page
    assert re.findall(r'data-check="(\w+)">', page)[:4] == list(TASKS)


@pytest.mark.each_database
@pytest.mark.essential
@pytest.mark.parametrize("login", ["admin", "worker1"])
def test_each_failure_is_a_task_and_is_on_the_page(neglected, client, login) -> None:
    sign_in(client, login)
    desk = client.get("/desk").text
    assert [title for title in TASKS.values() if title not in desk] == []
    assert 'href="/admin/health"' in desk
    assert set(re.findall(r'data-check="(\w+)" data-failed', client.get("/admin/health").text)) == set(TASKS)


@pytest.mark.essential
def test_council_members_see_neither_tasks_nor_page(neglected, client) -> None:
    sign_in(client, "council02")
    assert "/admin/health" not in client.get("/desk").text
    assert client.get("/admin/health").status_code == 403


def test_failure_is_sent_to_the_top_areas_staff_once_a_week(inside, installed, founded, clock) -> None:
    def list_sent(login):
        db.session.rollback()
        scheduler.tick(inside)
        query = select(Notification).filter_by(url="/admin/health")
        return db.session.scalars(query.filter_by(person_id=founded.actor(login, clock.now()).id)).all()

    inside.extensions["settings"] = installed
    assert list_sent("admin") == []
    write_certificate(installed.home, 10)
    clock.forward(timedelta(hours=1))
    [message] = list_sent("admin")
    assert "证书未能自动续期" in message.facts
    assert message.weight > ORDINARY  # forwarded at once
    assert [len(list_sent(login)) for login in ("district", "worker1", "resident01")] == [1, 0, 0]
    for days, count in ((1, 1), (6, 2)):
        clock.forward(days * DAY)
        assert len(list_sent("admin")) == count


def test_doctor_tells_operational_findings_from_the_others(neglected, environment, database_url) -> None:
    stamp_newest_migration(database_url)
    misspelt = environment | {"MICRO_PROJECTS_WORKER": "1"}
    findings = json.loads(CliRunner().invoke(register_commands(), ["doctor", "--json"], env=misspelt).stdout)
    operational = [finding for finding in findings if finding["operational"]]
    assert {finding["check"] for finding in operational} == set(TASKS)
    assert all((finding["what"] + finding["remedy"]).isascii() for finding in operational)
    assert "settings" in {finding["check"] for finding in findings if not finding["operational"]}


def test_readyz_fails_on_a_full_disk_and_writes_nothing(client, settings, monkeypatch) -> None:
    def describe_files() -> dict[Path, int]:
        # SQLite's readers note themselves in its shared-memory index
        return {path: path.stat().st_mtime_ns for path in settings.home.rglob("*") if "-shm" not in path.name}

    (settings.home / "last_tick").touch()
    client.get("/readyz")
    before = describe_files()
    with record_statements() as statements:
        assert client.get("/readyz").text == "ready\n"
        leave_free(monkeypatch, 0)
        assert "the disk is full" in client.get("/readyz").text
    assert describe_files() == before
    assert {sql.split()[0] for sql in statements} == {"SELECT"}

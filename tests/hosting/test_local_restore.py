"""The installer replaces a site's data on its own server, and never touches its keys."""

import os
from datetime import UTC, datetime

import pytest

from micro_projects.ops.backup_upkeep import FOLDER
from support.rented_server import install_server


@pytest.fixture
def server(tmp_path):
    """A site with backups from three nights, of which the last failed its check."""
    server = install_server(tmp_path)
    server.found_council()
    server.write_file(server.home / "keys/rounds/1.key", "a round's key")
    nights = [datetime(2027, 3, day, 19, 30, tzinfo=UTC).timestamp() for day in (1, 2, 3)]
    for number, night in enumerate(nights):
        server.make_backup()
        os.utime(server.backups / f"{number}/database.sqlite3", (night, night))
    os.utime(server.home / "last_backup", (nights[1], nights[1]))
    return server


@pytest.mark.parametrize(
    "damage", [lambda file: None, lambda file: file.write_text("ruined" * 99), os.unlink]
)
def test_data_is_replaced_only_when_asked(server, damage):
    damage(server.database)
    before = server.read_tree()
    assert (server.run("restore"), server.read_tree(), server.calls) == ("has_data", before, [])
    assert server.run("restore --replace") == ""
    assert server.calls[:3] == [
        "systemctl stop micro-projects micro-projects-backup",
        f"micro-projects restore --replace {server.backups}/1",
        "systemctl restart micro-projects",
    ]
    assert (server.is_founded(), (server.home / "keys/rounds/1.key").exists()) == (True, True)


def test_failed_restore_starts_the_site_again_and_offers_other_days(server):
    server.fails = lambda call: call.endswith(f"{server.backups}/1")
    assert server.run("restore --replace") == "not_replaced"
    assert server.calls[-1] == "systemctl start micro-projects"
    assert server.run("restore --replace --day 2027-03-09") == "no_such_day"
    assert server.run("restore --replace --day 2027-03-02") == ""
    assert f"micro-projects restore --replace {server.backups}/0" in server.calls


def test_site_without_any_backup_keeps_running(tmp_path):
    server = install_server(tmp_path)
    server.found_council()
    assert (server.run("restore --replace"), server.calls) == ("no_local_backup", [])


def test_backup_after_a_count_starts_the_nightly_job(server):
    units = server.root / "etc/systemd/system"
    assert (
        f"PathChanged=/var/lib/micro-projects/{FOLDER}\n"
        in (units / "micro-projects-backup.path").read_text()
    )
    assert (
        "Wants=micro-projects-backup.path" in (units / "micro-projects.service.d/installer.conf").read_text()
    )

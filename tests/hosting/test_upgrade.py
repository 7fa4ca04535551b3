"""An upgrade either completes, or leaves the old release with its data."""

import pytest

from micro_projects.ops.hosting.releases import check_not_older
from micro_projects.ops.hosting.terminal import StepError
from support.rented_server import DOMAIN, install_server

LEDGER = {"check": "8 ledger", "what": "an account is overdrawn"}


class PowerCut(BaseException):
    """Ends a command without any of its handlers."""


@pytest.fixture
def server(tmp_path):
    """A site with a newer source beside it, whose migration changes the database."""
    server = install_server(tmp_path)
    server.write_file(server.database, "old data")
    server.write_file(server.home / "keys/log-1.checkpoint", "size 7")
    server.write_file(server.source / "requirements/run.txt", "second")

    def migrate():
        server.database.write_text("migrated")
        server.write_file(server.home / "micro-projects.sqlite3-wal", "half a transaction")

    server.effects["micro-projects init"] = migrate
    return server


def read_site(server):
    return server.current.readlink(), {path.name: path.read_text() for path in server.home.glob("*.sqlite3*")}


def fail_on_new_release(server, *beginnings):
    old_release = server.current.readlink()
    server.fails = lambda call: call.startswith(beginnings) and server.current.readlink() != old_release


@pytest.mark.parametrize(("is_broken", "kept"), [(False, {"second"}), (True, {"first", "second"})])
def test_the_old_python_goes_only_with_the_old_release(server, is_broken, kept):
    server.python = server.pythons / "second/cpython/bin/python3"
    server.fails = lambda call: is_broken and call == "micro-projects init"
    assert server.run("upgrade") == ("not_upgraded" if is_broken else "")
    assert {folder.name for folder in server.pythons.iterdir()} == kept
    assert (server.current / "bin/python").exists()


def test_good_upgrade_starts_last_and_keeps_neither_the_old_release_nor_the_copy(server):
    old_release = server.current.readlink()
    assert server.run("upgrade") == ""
    assert server.database.read_text() == "migrated"
    assert list(server.releases.iterdir()) == [server.current.readlink()] != [old_release]
    assert b"old data" not in server.read_tree().values()
    steps = ["-m venv", "systemctl stop", "cp --archive", "init", "systemd-run", "restart", "start nginx"]
    places = [next(n for n, call in enumerate(server.calls) if f" {step} " in f" {call} ") for step in steps]
    assert places == sorted(places)
    server.calls.clear()
    assert server.run("upgrade") == ""
    assert "micro-projects init" not in server.calls


@pytest.mark.parametrize(
    "failing",
    [
        ("micro-projects init",),
        ("micro-projects doctor",),
        ("nginx -t",),
        ("systemd-run",),
        ("curl", "systemctl is-active"),
    ],
)
def test_failure_restores_the_release_and_the_data(server, failing):
    before = read_site(server)
    fail_on_new_release(server, *failing)
    assert server.run("upgrade") == "not_upgraded"
    assert read_site(server) == before
    assert not server.unfinished.exists()
    assert server.calls[-1].startswith("curl")


def test_failed_build_never_stops_the_site(server):
    server.fails = lambda call: " pip " in call
    assert server.run("upgrade") == "pip_failed"
    assert not [call for call in server.calls if call.startswith("systemctl")]


@pytest.mark.parametrize(
    ("earlier", "later", "flags", "code"),
    [
        ([], [LEDGER], "", "not_upgraded"),
        ([LEDGER], [LEDGER, LEDGER], "", "not_upgraded"),
        ([LEDGER], [LEDGER | {"what": "reworded"}], "", ""),
        ([], [{"check": "certificate", "what": "ends soon"}], "", ""),
        ([], [{"check": "similar", "what": "not indexed"}], "--accept similar", ""),
        ([], [LEDGER], "--accept similar", "not_upgraded"),
    ],
)
def test_only_new_findings_about_the_data_undo_an_upgrade(server, earlier, later, flags, code):
    server.findings += earlier
    server.effects["init"] = lambda: vars(server).update(findings=later)
    assert server.run(f"upgrade {flags}") == code
    assert server.database.read_text() == ("old data" if code else "migrated")


def test_release_that_has_signed_is_not_rolled_back(server):
    checkpoint = server.home / "keys/log-1.checkpoint"
    server.effects["restart micro-projects"] = lambda: checkpoint.write_text("size 8")
    fail_on_new_release(server, "curl", "systemctl is-active")
    assert server.run("upgrade") == "no_way_back"
    assert server.database.read_text() == "migrated"


def test_after_a_power_cut_only_the_upgrade_runs_and_it_starts_from_the_old_data(server):
    def cut_power():
        raise PowerCut

    before = read_site(server)
    server.effects["nginx -t"] = cut_power
    with pytest.raises(PowerCut):
        server.run("upgrade")
    assert server.run(f"install {DOMAIN}") == "unfinished"
    assert server.run("backup") == "unfinished"
    server.fails = lambda call: call.startswith("apt-get")
    assert server.run("upgrade") == "apt_failed"
    assert read_site(server) == before


def test_site_that_moved_to_postgresql_is_not_upgraded_without_a_copy(server):
    server.write_file(server.environment, server.environment.read_text() + "MICRO_PROJECTS_DATABASE_URL=pg\n")
    assert server.run("upgrade") == "rearranged"


def test_older_software_does_not_open_newer_data():
    check_not_older("1.0.10-9f000000")
    with pytest.raises(StepError) as error:
        check_not_older("10.0.0-00000000")
    assert error.value.code == "older_release"

"""Unknown settings are reported, and the generated secret key is never empty."""

from __future__ import annotations

import socket
from dataclasses import replace

import pytest
from click.testing import CliRunner
from flask import Flask

from config import from_environment
from micro_projects.cli.main import cli
from micro_projects.server import supervisor
from support import ballot


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("MICRO_PROJECTS_PRODUCTON", "PRODUCTION"),
        ("MICRO_PROJECTS_SECRETKEY", "SECRET_KEY"),
        ("MICRO_PROJECTS_two_step", "TWO_STEP"),
        ("MICROPROJECTS_WORKERS", "WORKERS"),
        ("MICRO_PROJECT_LOCALE", "LOCALE"),
        ("MICRO_PROJECTS_XYZZY", ""),
    ],
)
def test_misspelt_setting_logs_suggestion_and_is_ignored(tmp_path, caplog, typed, meant):
    home = {"MICRO_PROJECTS_HOME": str(tmp_path), "PORT": "8000", "LANG": "C"}
    assert from_environment(home | {typed: "never-shown"}) == from_environment(home)
    (message,) = caplog.messages
    assert message.startswith(f"{typed} is not a setting")
    assert message.endswith(f"MICRO_PROJECTS_{meant}?" if meant else "docs/admin/settings.md")
    assert "never-shown" not in message


def test_doctor_names_a_misspelt_setting(environment):
    done = CliRunner().invoke(cli, ["doctor"], env=environment | {"MICRO_PROJECTS_SINGER": "0"})
    assert "settings: MICRO_PROJECTS_SINGER is not a setting" in done.stdout


def test_empty_secret_key_file_is_regenerated(tmp_path):
    (tmp_path / "secret_key").touch()
    home = {"MICRO_PROJECTS_HOME": str(tmp_path)}
    secret = from_environment(home).secret_key
    assert (len(secret), from_environment(home).secret_key) == (64, secret)
    assert (tmp_path / "secret_key").stat().st_mode & 0o077 == 0


@pytest.mark.parametrize(
    ("listen", "bound"),
    [
        ("", ["127.0.0.1"]),
        ("127.0.0.1", ["127.0.0.1"]),
        ("10.0.0.5", ["127.0.0.1", "10.0.0.5"]),
        ("fd00::5", ["127.0.0.1", "[fd00::5]"]),
        ("0.0.0.0", ["0.0.0.0"]),
    ],
)
def test_no_address_is_bound_twice(settings, listen, bound):
    assert supervisor._list_bind_addresses(replace(settings, listen=listen)) == bound


def test_ipv6_wildcard_adds_ipv4_loopback_only_on_v6only_systems(settings):
    try:
        with socket.socket(socket.AF_INET6) as probe:
            is_v6_only = probe.getsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY)
    except OSError:
        pytest.skip("this machine has no IPv6")
    assert supervisor._list_bind_addresses(replace(settings, listen="::")) == ["127.0.0.1"] * is_v6_only + [
        "[::]"
    ]


UNREADABLE = (
    "postgresql+psycopg://district:never-shown/district",
    "postgresql+psycopg://district:never-shown@/district?host=/nowhere:port&host=/nowhere:1",
)


@pytest.mark.parametrize("url", [*UNREADABLE, "sqlite:///", "sqlite:///:memory:"])
def test_malformed_database_url_gives_one_line_error_without_password(environment, url):
    done = CliRunner().invoke(cli, ["init"], env=environment | {"MICRO_PROJECTS_DATABASE_URL": url})
    assert (done.exit_code, len(done.output.splitlines())) == (2, 1)
    assert "MICRO_PROJECTS_DATABASE_URL" in done.output
    assert "never-shown" not in done.output


def test_unknown_database_url_option_gives_one_line_error(environment, tmp_path):
    url = f"postgresql+psycopg:///district?host={tmp_path}&ssl=true"
    done = CliRunner().invoke(cli, ["init"], env=environment | {"MICRO_PROJECTS_DATABASE_URL": url})
    assert (done.exit_code, len(done.output.splitlines()), '"ssl"' in done.output) == (1, 1, True)


@pytest.mark.parametrize("url", UNREADABLE)
def test_malformed_move_target_url_gives_one_line_error_without_password(environment, url):
    ballot.stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    done = CliRunner().invoke(cli, ["move", url], env=environment)
    assert (type(done.exception), len(done.output.splitlines())) == (SystemExit, 1)
    assert "never-shown" not in done.output


def test_relative_sqlite_path_is_independent_of_working_directory(environment, tmp_path, monkeypatch):
    monkeypatch.setattr(Flask, "auto_find_instance_path", lambda _: str(tmp_path / "instance"))
    variables = environment | {"MICRO_PROJECTS_DATABASE_URL": "sqlite:///data/district.sqlite3"}
    monkeypatch.chdir(tmp_path)
    done = CliRunner().invoke(cli, ["doctor"], env=variables)
    assert "run micro-projects init" in done.output
    assert (tmp_path / "instance" / "data" / "district.sqlite3").is_file()
    assert not (tmp_path / "data").exists()

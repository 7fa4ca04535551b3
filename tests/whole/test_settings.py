"""A setting that has no effect is named, and the secret that a start keeps for itself is never empty."""

from __future__ import annotations

import pytest
from click.testing import CliRunner

from config import from_environment
from micro_projects.commands import cli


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
def test_a_misspelt_name_is_told_with_the_nearest_and_stops_nothing(tmp_path, caplog, typed, meant):
    home = {"MICRO_PROJECTS_HOME": str(tmp_path), "PORT": "8000", "LANG": "C"}
    assert from_environment(home | {typed: "never-shown"}) == from_environment(home)
    (said,) = caplog.messages
    assert said.startswith(f"{typed} is no setting")
    assert said.endswith(f"MICRO_PROJECTS_{meant}?" if meant else "docs/interfaces.md")
    assert "never-shown" not in said


def test_doctor_names_a_misspelt_setting(environment):
    done = CliRunner().invoke(cli, ["doctor"], env=environment | {"MICRO_PROJECTS_SINGER": "0"})
    assert "settings: MICRO_PROJECTS_SINGER is no setting" in done.stdout


def test_a_secret_that_was_left_empty_is_made_again(tmp_path):
    (tmp_path / "secret_key").touch()
    home = {"MICRO_PROJECTS_HOME": str(tmp_path)}
    secret = from_environment(home).secret_key
    assert (len(secret), from_environment(home).secret_key) == (64, secret)
    assert (tmp_path / "secret_key").stat().st_mode & 0o077 == 0

"""docs/reference/compatibility.md lists every command, flag and setting."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterator

import click

from config import Settings, from_environment
from micro_projects.cli.main import register_commands
from support.code import ROOT

PAGE = (ROOT / "docs" / "reference" / "compatibility.md").read_text()
TAKEN_ON = {"verify", "witness"}
"""Commands that parse their own arguments."""


def section(title: str) -> str:
    """The text below a heading."""
    return PAGE.split(f"\n## {title}\n", 1)[1].split("\n## ", 1)[0]


def commands(group: click.Group, before: str = "") -> Iterator[tuple[str, set[str]]]:
    """Return every command's full name and flags."""
    for name, command in group.commands.items():
        if isinstance(command, click.Group):
            yield from commands(command, f"{before}{name} ")
        else:
            flags = {
                flag for option in command.params if isinstance(option, click.Option) for flag in option.opts
            }
            yield before + name, flags


def test_compatibility_page_lists_every_command_and_flag() -> None:
    promised: dict[str, set[str]] = {}
    for named, flags in re.findall(r"^\| (`.*?) \| (.*?) ?\|$", section("Commands"), re.M):
        for usage in re.findall(r"`([^`]+)`", named):
            name = " ".join(word for word in usage.split() if not word.isupper())
            promised[name] = {flag.split()[0] for flag in re.findall(r"`([^`]+)`", flags)}
    actual = dict(commands(register_commands()))
    assert set(promised) == set(actual)
    for name in set(actual) - TAKEN_ON:
        assert promised[name] == actual[name], name


def test_compatibility_page_lists_every_setting() -> None:
    named = set(re.findall(r"`([A-Z_]+)`", section("Environment"))) - {"MICRO_PROJECTS_"}
    assert named == {field.name.upper() for field in dataclasses.fields(Settings)}


def test_settings_can_be_built_from_first_release_fields_only(tmp_path):
    usual = from_environment({"MICRO_PROJECTS_HOME": str(tmp_path)})
    known = (
        "home database_url secret_key base_url clock storage_url demo demo_password locale trusted_proxies "
    )
    known += "production two_step port workers signer"
    assert Settings(**{name: getattr(usual, name) for name in known.split()}) == usual

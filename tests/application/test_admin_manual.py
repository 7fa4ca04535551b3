"""The administrator's manual agrees with the code, and its two languages with each other."""

import dataclasses
import re

import click
import pytest

from config import Settings
from micro_projects.cli.main import register_commands
from support.code import ROOT

DOCS = ROOT / "docs"
PARSE_THEIR_OWN_ARGUMENTS = {"verify", "witness"}


def list_commands(group, prefix=""):
    for name, command in group.commands.items():
        if isinstance(command, click.Group):
            yield from list_commands(command, f"{prefix}{name} ")
        else:
            options = [option for option in command.params if isinstance(option, click.Option)]
            yield prefix + name, {flag for option in options for flag in option.opts}


def test_every_command_and_option_is_documented():
    rows = re.findall(r"^\| `([^`]+)` \|(.*?)\|", (DOCS / "reference" / "cli.md").read_text(), re.M)
    documented = {
        re.sub(r" [A-Z]+", "", usage): set(re.findall(r"`(-[\w-]+)", flags)) for usage, flags in rows
    }
    actual = dict(list_commands(register_commands()))
    assert set(documented) == set(actual)
    for name in set(actual) - PARSE_THEIR_OWN_ARGUMENTS:
        assert documented[name] == actual[name], name


def test_every_setting_is_documented():
    cells = re.findall(r"^\| (`.*?) \|", (DOCS / "admin" / "settings.md").read_text(), re.M)
    documented = set(re.findall(r"`([A-Z0-9_]+)`", " ".join(cells)))
    settings = {field.name.upper() for field in dataclasses.fields(Settings)}
    assert documented == settings, "Give each setting a row in docs/admin/settings.md"


@pytest.mark.parametrize("name", ["server", "install", "first-setup", "rehearsal", "going-live"])
def test_chinese_and_english_manuals_give_same_commands(name):
    english, chinese = (
        re.findall(r"```sh\n(.*?)```", (DOCS / "admin" / f"{name}{suffix}").read_text(), re.S)
        for suffix in (".md", ".zh-CN.md")
    )
    assert english
    assert chinese == english

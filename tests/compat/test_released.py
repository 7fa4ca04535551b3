"""Routes, refusals, calls and commands of the first release (3c01de6) are still there, as that release listed them."""

from __future__ import annotations

from importlib import import_module
from pathlib import Path

import click
import pytest
from flask import Flask

from micro_projects.cli.main import register_commands
from micro_projects.compat.legacy.calls import EVENTS, HOOKS, calls

pytestmark = pytest.mark.fast

HERE = Path(__file__).parent / "release_0_1_0"


def released(what: str) -> dict[str, list[str]]:
    """The lines of a list: ``name: word word``."""
    lines = (HERE / f"{what}.txt").read_text(encoding="utf-8").splitlines()
    return {name: values.split() for name, _, values in (line.rpartition(":") for line in lines)}


def test_released_routes_keep_names_and_methods(app: Flask) -> None:
    # The cycle converter matches every year, and later batches too.
    there = {
        (r.rule.replace("<cycle:", "<int:"), f"{method}={r.endpoint}")
        for r in app.url_map.iter_rules()
        for method in r.methods or ()
    }
    assert {(rule, route) for rule, every in released("routes").items() for route in every} - there == set()


@pytest.mark.filterwarnings("ignore:micro_projects.* is now:DeprecationWarning")
def test_every_refusal_has_its_code_and_status() -> None:
    for module, refusals in released("refusals").items():
        for name, was in (entry.split("=") for entry in refusals):
            refusal = getattr(import_module(f"micro_projects.{module}"), name)
            assert f"{refusal.code},{refusal.status}" == was, (module, name)


def test_released_hooks_and_events_still_have_handlers(app: Flask) -> None:
    there = {(f"call {name}", kind) for name in HOOKS for kind in calls.kinds(name)}
    there |= {
        (f"event {name}", only or key) for name, (event, only) in EVENTS.items() for key in event.functions
    }
    assert {(name, kind) for name, kinds in released("calls").items() for kind in kinds} - there == set()


def test_commands_accept_released_arguments_and_require_no_new_ones() -> None:
    for name, took in released("commands").items():
        command: click.Command = register_commands()
        for word in name.split():
            assert isinstance(command, click.Group), name
            command = command.commands[word]
        takes = {
            word.upper() if isinstance(param, click.Argument) else word: param.required
            for param in command.params
            for word in param.opts
        }
        assert {word for word, needed in takes.items() if needed} <= set(took) <= set(takes), name
        placed = [word for word in took if word.isupper()]
        assert [word for word in takes if word.isupper()][: len(placed)] == placed, name

"""What a released manual shows still exists (docs/reference/compatibility.md).

Each line of `documented_interface.txt` is a thing, then its flags or fields. Remove one only with an upgrade step.
"""

import dataclasses
import inspect
import pkgutil
import re
from pathlib import Path

import click

from config import Settings
from micro_projects.cli.main import register_commands

PROMISED = [
    (thing, set(parts.split()))
    for line in Path(__file__).with_name("documented_interface.txt").read_text().splitlines()
    for thing, _, parts in [line.partition(" | ")]
]


def list_commands(group, prefix="command"):
    for name, command in group.commands.items():
        if isinstance(command, click.Group):
            yield from list_commands(command, f"{prefix} {name}")
        else:
            yield f"{prefix} {name}", {flag for one in command.params for flag in one.opts if flag[0] == "-"}


def list_api(document):
    for path, operations in document["paths"].items():
        for method in operations.keys() - {"parameters"}:
            parameters = operations[method].get("parameters", ())
            yield f"api {method.upper()} {path}", {one["name"] for one in parameters if "name" in one}
    for name, schema in document["components"]["schemas"].items():
        yield f"schema {name}", set(schema.get("properties", ()))


def describe_python(name):
    value = pkgutil.resolve_name(name)
    return (
        set(inspect.signature(value).parameters)
        if inspect.isfunction(value) or inspect.isclass(value)
        else set()
    )


def describe_interface(app):
    python = [thing for thing, _ in PROMISED if thing.startswith("python ")]
    return {
        **dict(list_commands(register_commands())),
        "settings": {field.name.upper() for field in dataclasses.fields(Settings)},
        "urls": {re.sub("<[^>]+>", "*", rule.rule) for rule in app.url_map.iter_rules()},
        **dict(list_api(app.test_client().get("/api/v1/openapi.json").json)),
        **{thing: describe_python(thing.split()[1]) for thing in python},
    }


def test_nothing_documented_is_gone(app):
    present = describe_interface(app)
    assert [thing for thing, _ in PROMISED if thing not in present] == []
    assert [(thing, parts - present[thing]) for thing, parts in PROMISED if parts - present[thing]] == []

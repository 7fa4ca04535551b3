"""Validate open data against local copies of published schemas; see tests/disclosure/open_data/schemas/SOURCES.md."""

from __future__ import annotations

import json
from functools import cache
from pathlib import Path
from typing import Any

from jsonschema_rs import Draft4, Draft4Validator, Registry

FOLDER = Path(__file__).parent.parent / "disclosure" / "open_data" / "schemas"


@cache
def _registry() -> Registry:
    """Return a registry of all local schemas, for resolving references offline."""
    schemas = [json.loads(path.read_text()) for path in FOLDER.glob("*.json")]
    return Registry([(schema["id"], schema) for schema in schemas], draft=Draft4)


@cache
def validator(name: str) -> Draft4Validator:
    """Return the validator for a schema file, with format checks."""
    schema = json.loads((FOLDER / name).read_text())
    return Draft4Validator(schema, registry=_registry(), validate_formats=True)


def faults(name: str, value: Any) -> list[str]:
    """Return a line, with its path, for each violation of schema `name` by `value`."""
    return [
        f"{'/'.join(map(str, e.instance_path))}: {e.message[:200]}"
        for e in validator(name).iter_errors(value)
    ]

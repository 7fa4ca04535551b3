"""Every motion purpose has a label and appears in the published schemas."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.council import disclosures
from micro_projects.deliberation.council.committee.rules import MAY
from micro_projects.deliberation.council.sessions.rules import FREE

SCHEMAS = Path(__file__).parents[4] / "docs" / "schemas"


def purposes(schema: Any) -> Iterator[set[str]]:
    """What each `purpose` of a schema allows."""
    if isinstance(schema, dict) and isinstance(definition := schema.get("purpose"), dict):
        yield {*definition.get("enum", ()), *(choice["const"] for choice in definition.get("oneOf", ()))}
    for inner in schema.values() if isinstance(schema, dict) else schema if isinstance(schema, list) else ():
        yield from purposes(inner)


def test_every_purpose_fits_the_published_schemas(inside: Any) -> None:
    every = {*cycle_hookspecs.list_due_motions.kinds(), FREE}
    assert set(disclosures.CODES["purpose"]) == every
    allowed = [
        (path.stem, values)
        for path in SCHEMAS.glob("*.json")
        for values in purposes(json.loads(path.read_text("utf-8")))
        if FREE in values
    ]
    assert len(allowed) >= 8
    assert [
        kind for kind, values in allowed if values != (set(MAY) if kind == "committee.set" else every)
    ] == []

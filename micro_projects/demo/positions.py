"""Each demo community's current stage, stored in a file so that showing it costs no query."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path

STANDS = "demo_stands.json"
"""A file in HOME with each community's current stage."""


@dataclass(frozen=True, slots=True)
class Stand:
    """Where a community stands, and the page where a visitor can do something there."""

    place: str
    name: str
    name_en: str
    station: str
    url: str
    visitor: str
    """How the resident signs in whom a visitor plays."""


def stands(home: Path) -> list[Stand]:
    """Every community's station, as it was written last."""
    try:
        return [Stand(**one) for one in json.loads((home / STANDS).read_text(encoding="utf-8"))]
    except FileNotFoundError:
        return []

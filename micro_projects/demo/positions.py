"""Each demo community's current stage, stored in a file so that showing it costs no query."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path

STANDS = "demo_stands.json"
"""A file in HOME with each community's current stage."""


@dataclass(frozen=True, slots=True)
class Stand:
    """A demo community's current stage and the URL where a visitor can take part."""

    place: str
    name: str
    name_en: str
    station: str
    url: str
    visitor: str
    """The login of the resident that a visitor signs in as."""


def stands(home: Path) -> list[Stand]:
    """Return the stored stage of each demo community; empty if none is stored."""
    try:
        return [Stand(**fields) for fields in json.loads((home / STANDS).read_text(encoding="utf-8"))]
    except FileNotFoundError:
        return []

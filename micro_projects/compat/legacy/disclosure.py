"""Former definitions of `micro_projects.disclosure`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from micro_projects.cycles import pack_table
from micro_projects.cycles.pack import Pack


def pack_lines(facts: Mapping[str, Any]) -> list[Any]:
    """C1's rules line by line; pages show them in groups (`cycles.pack_table.parts`)."""
    pack = facts.get("pack")
    return pack_table.lines(Pack.said(pack), frozenset(pack)) if pack else []

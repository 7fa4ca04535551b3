"""Rows and faults of an imported table, and escaping of cells that a spreadsheet would run as formulas."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

_FORMULA = "=+-@\t\r'"


@dataclass(frozen=True, slots=True)
class Fault:
    """What is wrong with one line of a file, in words; lines are counted as a spreadsheet counts them."""

    line: int
    why: str
    facts: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class Row:
    """One line's cells by column."""

    line: int
    cells: Mapping[str, Any]


def harmless(cell: str) -> str:
    """A cell without what a spreadsheet would take for the start of a formula."""
    return cell.lstrip(_FORMULA).strip()


def quoted(cell: str) -> str:
    """A cell to be written: what would start a formula is written as text."""
    return f"'{cell}" if cell[:1] in _FORMULA and cell else cell

"""Rows and faults of an imported table, and escaping of cells that a spreadsheet would run as formulas."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

_FORMULA = "=+-@\t\r'"


@dataclass(frozen=True, slots=True)
class Fault:
    """An error in one row of an import file: the spreadsheet row number, a message id and its values."""

    line: int
    why: str
    facts: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class Row:
    """A parsed row: its spreadsheet row number and its values by column key."""

    line: int
    cells: Mapping[str, Any]


def harmless(cell: str) -> str:
    """Strip leading characters that a spreadsheet would treat as the start of a formula."""
    return cell.lstrip(_FORMULA).strip()


def quoted(cell: str) -> str:
    """Prefix an apostrophe if a spreadsheet would treat the exported cell as a formula."""
    return f"'{cell}" if cell[:1] in _FORMULA and cell else cell

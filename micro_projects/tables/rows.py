"""Rows and faults of an imported table, and escaping of cells that a spreadsheet would run as formulas."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

_FORMULA = "=+-@\t\r'"


@dataclass(frozen=True, slots=True)
class Fault:
    """An error in one row of an import file: the spreadsheet row number, a message id and its values."""

    line: int
    why: str
    facts: Mapping[str, Any] = field(default_factory=dict)
    key: str = field(default="", compare=False)
    """The column, if the user can settle the error by saying what the cell text `value` means."""
    value: str = field(default="", compare=False)
    options: Sequence[str] = field(default=(), compare=False)
    """The valid answers; empty if any text may be typed."""
    open_ended: bool = field(default=False, compare=False)
    """Whether the options are only suggestions."""
    sheet: str = ""
    """The row's sheet, if several are read as one table."""


@dataclass(frozen=True, slots=True)
class Row:
    """A parsed row: its spreadsheet row number and its values by column key."""

    line: int
    cells: Mapping[str, Any]
    sheet: str = ""
    """Its sheet, if several are read as one table."""


def strip_formula_prefix(cell: str) -> str:
    """Strip leading characters that a spreadsheet would treat as the start of a formula."""
    return cell.lstrip(_FORMULA).strip()


def escape_formula(cell: str) -> str:
    """Prefix an apostrophe if a spreadsheet would treat the exported cell as a formula."""
    return f"'{cell}" if cell[:1] in _FORMULA and cell else cell


def format_rows(numbers: Sequence[int]) -> str:
    """Format the first ten row numbers as a list, followed by the count of the rest."""
    first_ten = "、".join(map(str, numbers[:10]))
    return first_ten if len(numbers) <= 10 else f"{first_ten}…(+{len(numbers) - 10})"

"""One red flag as the desk describes it."""

from __future__ import annotations

from dataclasses import dataclass

Columns = tuple[tuple[str, str, str], ...]
"""Name, heading, kind of each column, as the table macro takes them."""


@dataclass(frozen=True, slots=True)
class Check:
    """What is looked for, in words. Its rows are found by `shown.looked`, under the same code."""

    code: str
    name: str
    why: str
    """With its limit in figures."""
    columns: Columns

"""The definition type for red flags."""

from __future__ import annotations

from dataclasses import dataclass

Columns = tuple[tuple[str, str, str], ...]
"""(Name, heading, kind) of each column, for the table macro."""


@dataclass(frozen=True, slots=True)
class Check:
    """A red flag's name, explanation and columns. `catalogue.evaluate_flags` finds its rows under the same code."""

    code: str
    name: str
    why: str
    """The explanation, including the thresholds."""
    columns: Columns

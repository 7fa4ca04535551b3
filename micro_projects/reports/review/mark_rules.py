"""The auditor's mark for each step of a project: its compliance checks, with the open leads laid over them."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from micro_projects.reports.compliance.rules import CHECKS, IMPORTED, URGENT, Cell

RANKS = {"fault": 0, "late": 1, "doubt": 2, "pending": 3, "unchecked": 3, "done": 4, "none": 5}
"""The marks, worst first."""
DELIVERY = 6
_LATE = {CHECKS[name][1] for name in ("on_time", "answered_in_time")}


def mark_cell(cell: Cell, has_lead: bool = False) -> str:
    """Return a key of `RANKS`. A step that does not apply, or that happened elsewhere, is never ``done``."""
    if labels := {label for label, _url in cell.failures}:
        return "late" if labels <= _LATE else "fault"
    if has_lead:
        return "doubt"
    if cell.is_unchecked:
        return "unchecked" if cell.note == IMPORTED else "pending"
    return "none" if cell.note else "done"


def mark_steps(cells: Sequence[Cell], doubted: Collection[int | None]) -> list[str]:
    """Return the marks of the six steps and the delivery. No lead puts in doubt a step that was not held here."""
    return [
        mark_cell(cell, step in doubted and (step == DELIVERY or cell.note not in (URGENT, IMPORTED)))
        for step, cell in enumerate(cells)
    ]


def mark_project(marks: Sequence[str], lead_count: int) -> str:
    """Return a project's worst mark. A lead about no particular step also puts it in doubt."""
    return min([*marks, "doubt" if lead_count else "none"], key=RANKS.__getitem__)


def list_step_states(cells: Sequence[Cell]) -> list[str]:
    """Return how the cycle draws the six steps: ``past`` only if there is a record of them."""
    return [
        "past" if cell.at else "skipped" if cell.note and mark_cell(cell) != "pending" else "next"
        for cell in cells
    ]

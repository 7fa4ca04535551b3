"""The auditor's mark for each step of a project: its compliance checks, with the open leads laid over them."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from micro_projects.reports.compliance.rules import CHECKS, IMPORTED, URGENT, Cell

RANKS = {"fault": 0, "late": 1, "finding": 2, "doubt": 3, "pending": 4, "unchecked": 4, "done": 5, "none": 6}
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


def add_finding(mark: str) -> str:
    return min(mark, "finding", key=RANKS.__getitem__)


def mark_project(marks: Sequence[str], lead_count: int, finding_count: int = 0) -> str:
    """Return a project's worst mark. Leads and findings about no particular step count too."""
    worst = min([*marks, "doubt" if lead_count else "none"], key=RANKS.__getitem__)
    return add_finding(worst) if finding_count else worst


def list_step_states(cells: Sequence[Cell]) -> list[str]:
    """Return how the cycle draws the six steps: ``past`` only if there is a record of them."""
    return [
        "past" if cell.at else "skipped" if cell.note and mark_cell(cell) != "pending" else "next"
        for cell in cells
    ]

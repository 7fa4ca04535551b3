"""Where a row stands on the board by step, and which disclosure it waits for."""

from __future__ import annotations

from collections.abc import Container
from datetime import datetime

from micro_projects.cycles import diagram_rules
from micro_projects.execution.project.machine import MACHINE as PROJECT
from micro_projects.portal.board.rules import Row

DELIVERY = 3
RESTING = 4
"""In place of a column: ended projects for which nobody can do anything yet."""
ELSEWHERE = 5
"""In place of a column: whatever is no proposal or project."""
_BEFORE_DISCLOSURE = {
    **dict.fromkeys(("submitted", "seconded", "screened_in"), "D1"),
    **dict.fromkeys(("deliberating", "advanced"), "D2"),
    **dict.fromkeys(("on_ballot", "selected"), "D3"),
}


def find_column(row: Row, now: datetime) -> int:
    """Return 0 to 2 for the three discussions, or else `DELIVERY`, `RESTING` or `ELSEWHERE`."""
    if row.state and row.record.kind == "project":
        rests = row.state in PROJECT.finals and not any(step.is_ready(now) for step in row.steps)
        return RESTING if rests else DELIVERY
    position = diagram_rules.locate_proposal(row.state)
    return position.at // 2 if position else ELSEWHERE


def needs_card(row: Row, drawn_batches: Container[int | None]) -> bool:
    """Return whether a row outside the columns is shown. A notice or a drawn batch that only waits is not."""
    is_shown_elsewhere = row.record.kind == "notice" or (
        row.record.kind == "batch" and row.record.cycle_id in drawn_batches
    )
    return not is_shown_elsewhere or any(step.roles for step in row.steps)


def find_disclosure(row: Row) -> str:
    """Return the kind of notice that ends a proposal's present step; empty if it is pooled, put off or urgent."""
    return _BEFORE_DISCLOSURE.get(row.state, "")


def is_objected(row: Row) -> bool:
    """Return whether an objection holds a row up."""
    return any(step.record.kind == "objection" for step in row.steps)

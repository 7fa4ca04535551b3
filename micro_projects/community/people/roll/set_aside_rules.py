"""Pure rules for importing the rest of a list while its doubtful rows are set aside."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from micro_projects.community.people.roll.comparison_rules import (
    NUMBER,
    Comparison,
    CurrentResident,
    simplify_name,
)
from micro_projects.community.people.roll.flat_rules import FlatIndex
from micro_projects.community.people.roll.namesake_rules import Doubt
from micro_projects.community.people.roll.rules import DoubtfulRow, RollLine
from micro_projects.tables.rows import Fault

_MOST_ROWS = 500
"""With more doubtful rows than this, the file says too little about who has gone."""


@dataclass(frozen=True, slots=True)
class SetAside:
    """What a comparison with the roll leaves for later."""

    faults: Sequence[Fault] = ()
    labels: frozenset[str] = frozenset()
    spared: int = 0
    """How many residents stay on the roll because a doubtful row may be theirs."""


def set_aside_faults(
    comparison: Comparison,
    lines: Sequence[RollLine],
    undecided: Sequence[Doubt],
    doubtful: Sequence[DoubtfulRow],
) -> tuple[Comparison, SetAside]:
    """Return the comparison without the lines that have faults, and without removing anybody whom they may mean."""
    labels = {doubt.line.label for doubt in undecided}
    rows = {(fault.sheet, fault.line) for fault in comparison.faults} - {
        (doubt.line.sheet, doubt.line.line) for doubt in undecided
    }
    labels |= {line.label for line in lines if (line.sheet, line.line) in rows}
    doubtful = [
        *doubtful,
        *(DoubtfulRow(line.name, line.household) for line in lines if line.label in labels),
    ]
    gone = _filter_unmentioned(comparison.gone, doubtful) if len(doubtful) <= _MOST_ROWS else []
    changed = [
        change
        for change in comparison.changed
        if NUMBER not in change.what or change.now.line.label not in labels
    ]
    rest = replace(
        comparison,
        new=[imported for imported in comparison.new if imported.line.label not in labels],
        gone=gone,
        changed=changed,
        same=comparison.same + len(comparison.gone) - len(gone) + len(comparison.changed) - len(changed),
        faults=[],
    )
    return rest, SetAside(comparison.faults, frozenset(labels), len(comparison.gone) - len(gone))


def _filter_unmentioned(
    residents: Sequence[CurrentResident], rows: Sequence[DoubtfulRow]
) -> list[CurrentResident]:
    """Return the residents whose name and flat occur in none of the rows."""
    if not rows:
        return [*residents]
    text = " ".join(simplify_name(row.text[:500]) for row in rows)
    index = FlatIndex(resident.household for resident in residents)
    written = {
        flat for row in rows for flat in ([row.flat] if row.flat else row.text.replace(",", " ").split()[:20])
    }
    flats = {alike for flat in written if sum(map(str.isdigit, flat)) > 2 for alike in index.find_alike(flat)}
    flats |= written
    return [
        resident
        for resident in residents
        if simplify_name(resident.name) not in text and resident.household not in flats
    ]

"""Parse and validate a roll file for a community."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import Any

from micro_projects import tables
from micro_projects.community.people.roll import household_rules
from micro_projects.community.people.roll import rules as roll_rules
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.community.people.roll.table import DOORS, HOME, ROLL, WITH_HOME
from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.community.places.naming import usual
from micro_projects.kernel.refusal import N_, Refused
from micro_projects.tables.columns import normalize_heading
from micro_projects.tables.kinds import compact
from micro_projects.tables.rows import Fault, Row
from micro_projects.web.formatting import ZONE
from micro_projects.web.import_feedback import FIRST, ImportPreview, build_preview
from micro_projects.web.import_feedback import fault as fault_said

SAMPLE = ROLL.sample
BESIDE = N_(
    "这些列只用来分清各户，不单独保存：%(heading)s。“房号”“门牌号”前面会加上小区、楼栋和单元，作为户号。"
)


@dataclass(frozen=True, slots=True)
class Checked:
    """A parsed roll file. Nothing may be imported while it has faults."""

    lines: list[RollLine]
    faults: list[Fault]
    children: list[int] = field(default_factory=list)
    """Row numbers of people under 18, who are skipped."""
    shown: ImportPreview | None = None
    """The preview of the first rows, with notes on what was not read."""

    def summary(self) -> dict[str, int]:
        """Return the counts of people, households and skipped children."""
        households = len({line.household for line in self.lines})
        return {"people": len(self.lines), "households": households, "children": len(self.children)}


def read(place: Place, data: bytes, now: datetime, told: Mapping[str, str] | None = None) -> Checked:
    """Parse a roll file without comparing it to the roll; `told` is the user's column mapping.

    Raises `Refused` if it is unreadable.
    """
    table = _table(tables.read_workbook(data), told)
    exact = {_folded(key): grid.id for grid in places.grids(place.id) for key in (grid.code, grid.name)}
    grids = {usual("grid", key): grid_id for key, grid_id in exact.items()} | exact
    rows = [Row(row.line, {**row.cells, "grid": _grid(row.cells, grids)}) for row in table.rows]
    lines, faults = roll_rules.read(rows, grids, now.astimezone(ZONE).date())
    if normalize_heading(table.written["household"]) in DOORS:
        lines = list(household_rules.with_buildings(lines))
        first = zip(table.rows[:FIRST], lines, strict=False)
        table = replace(
            table, rows=[Row(r.line, {**r.cells, "household": one.household}) for r, one in first]
        )
    children = {fault.line for fault in faults if fault.why == roll_rules.UNDER_AGE}
    return Checked(
        [line for line in lines if line.line not in children],
        sorted(
            (fault for fault in (*table.faults, *faults) if fault.line not in children),
            key=lambda fault: fault.line,
        ),
        sorted(children),
        build_preview(table, ROLL, told),
    )


def _table(book: tables.Workbook, told: Mapping[str, str] | None) -> tables.Read:
    """Read the roll table with its address columns, or without them if only they cause errors."""
    try:
        whole = tables.read(book, WITH_HOME, told)
    except Refused:
        return tables.read(book, ROLL, told)
    beside = [heading for key, heading in whole.written.items() if key in HOME]
    if beside and whole.faults and not (without := tables.read(book, ROLL, told)).faults:
        return without
    notes = [tables.Note(BESIDE, {"heading": "、".join(beside)})] if beside else []
    return replace(whole, notes=[*whole.notes, *notes])


def _grid(cells: Mapping[str, Any], grids: Mapping[str, int]) -> str:
    """Return the key of `grids` that the row's grid means, ignoring case, width, spaces and numbering style; else
    its raw text.
    """
    written: str = cells.get("grid", "")
    name = _folded(written)
    meant = name if name in grids else usual("grid", name)
    return meant if meant in grids else written


def _folded(name: str) -> str:
    """Return a name without spaces, case- and width-folded."""
    return compact(name).casefold()


said = fault_said
"""Formats a fault as one line with its row number."""

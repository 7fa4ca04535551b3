"""Parse and validate a roll file for a community."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime

from micro_projects import tables
from micro_projects.community.people.roll import household_rules, rules, typed_list
from micro_projects.community.people.roll.file_columns import DOORS, HOME, ROLL, WITH_HOME, relax_id_column
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.community.places.name_matching import shorten_grid
from micro_projects.kernel.pii import RESIDENT_ID
from micro_projects.kernel.refusal import N_, Refused
from micro_projects.tables.cell_types import compact
from micro_projects.tables.columns import normalize_heading
from micro_projects.tables.delimited import MARKS, decoded
from micro_projects.tables.reading import REPLACED
from micro_projects.tables.rows import Fault, Row
from micro_projects.tables.workbook import remove_code_fences
from micro_projects.web.formatting import ZONE
from micro_projects.web.import_feedback import FIRST, ImportPreview, build_preview
from micro_projects.web.import_feedback import fault as fault_said
from micro_projects.web.import_questions import ColumnQuestions

SAMPLE = ROLL.sample
SAME_AS = "same_as"
"""The key in `Choices.meanings` of staff's answers about namesakes, by `RollLine.label`."""
_LIST_NUMBER = re.compile(r"^[^\S\n]*(?:[0-9]{1,4}[.．、)）](?![0-9])[^\S\n]*)?", re.MULTILINE)  # zh only
_GAP_IN_FLAT = re.compile(r"([0-9A-Z](?:号楼|[栋幢座]|单元))[^\S\n]+(?=[0-9]{1,4}(?![0-9]))")  # zh only
BESIDE = N_(
    "以下各列仅用于区分住户，不单独保存：%(heading)s。系统将在“房号”“门牌号”前加上小区、楼栋和单元，作为户号。"
)


@dataclass(frozen=True, slots=True)
class ParsedRoll:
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


def read(place: Place, data: bytes, now: datetime, told: Mapping[str, str] | None = None) -> ParsedRoll:
    """Parse a roll file without comparing it to the roll; `told` is the user's column mapping.

    Raises `Refused` if it is unreadable.
    """
    table = read_table(tables.read_workbook(data), told) if place.needs_id_number else read_list(data, told)
    community_grids = place_queries.grids(place.id)
    grids, notes = _match_grids(place, community_grids, [row.cells.get("grid", "") for row in table.rows])
    table = replace(table, notes=[*table.notes, *notes])
    lines, faults = rules.read(table.rows, grids, now.astimezone(ZONE).date())
    if _is_door_number_heading(table.written["household"]):
        lines = list(household_rules.with_buildings(lines))
        preview_pairs = zip(table.rows[:FIRST], lines, strict=False)
        table = replace(
            table,
            rows=[
                Row(preview_row.line, {**preview_row.cells, "household": roll_line.household})
                for preview_row, roll_line in preview_pairs
            ],
        )
    children = {fault.line for fault in faults if fault.why == rules.UNDER_AGE}
    names = [grid.name for grid in community_grids]
    faults = [
        replace(fault, options=names) if fault.key == "grid" else fault
        for fault in sorted((*table.faults, *faults), key=lambda fault: fault.line)
        if fault.line not in children
    ]
    adults = [line for line in lines if line.line not in children]
    if answers := tables.Choices.of(told).meanings.get(SAME_AS):
        adults = [replace(line, same_as=answers.get(line.label, "")) for line in adults]
    preview = build_preview(table, get_table(place), told, faults)
    if (
        not table.layouts
    ):  # a typed list has no columns to ask about, but its answers must reach the next page
        preview = replace(preview, asked=ColumnQuestions([], [], tables.Choices.of(told), [], []))
    return ParsedRoll(adults, faults, sorted(children), preview)


def read_list(data: bytes, told: Mapping[str, str] | None) -> tables.ParsedTable:
    """Read a roll that needs no ID numbers: a table, or text with one household a line."""
    choices = tables.Choices.of(told)
    book = tables.read_workbook(_split_typed_list(data))
    is_table = (
        not book.text or choices.columns or any((*choices.heading_rows.values(), *choices.skipped.values()))
    )
    typed = None if is_table else typed_list.read_typed_list(remove_code_fences(decoded(data)))
    return typed or read_table(book, told, needs_id_number=False)


def get_table(place: Place) -> tables.Table:
    """Return the columns of a community's roll file."""
    return WITH_HOME if place.needs_id_number else relax_id_column(WITH_HOME)


def _split_typed_list(data: bytes) -> bytes:
    """Put tabs between columns that are divided by spaces and perhaps numbered; return other files unchanged."""
    try:
        text = data.decode("utf-8-sig")
    except UnicodeDecodeError:
        return data
    if any(mark in text for mark in MARKS + "<\0"):
        return data
    rows = _GAP_IN_FLAT.sub(r"\1", _LIST_NUMBER.sub("", text)).splitlines()
    return "\n".join("\t".join(row.split()) for row in rows).encode()


def list_unread_rolls(data: bytes, layouts: Sequence[tables.Layout]) -> list[str]:
    """Return the names of the sheets that were not read although they contain ID numbers."""
    unread = {layout.sheet for layout in layouts if not layout.kind}
    sheets = next(iter(tables.read_workbook(data).ways())) if unread else ()
    return [
        sheet.name
        for sheet in sheets
        if sheet.name in unread
        and any(RESIDENT_ID.fullmatch(str(cell).strip()) for row in sheet.rows for cell in row)
    ]


def _is_door_number_heading(heading: str) -> bool:
    """Return whether the household column holds door numbers, which recur in every building."""
    name = normalize_heading(heading)
    return name in DOORS or re.search("^@|门牌|房间|室|(?<!楼栋)房号", name) is not None  # zh only


def read_table(
    book: tables.Workbook, told: Mapping[str, str] | None, *, needs_id_number: bool = True
) -> tables.ParsedTable:
    """Read the roll table with its address columns, or without them if only they cause errors."""
    with_home, roll = (WITH_HOME, ROLL) if needs_id_number else map(relax_id_column, (WITH_HOME, ROLL))
    try:
        with_address = tables.read(book, with_home, told)
    except Refused as refused:
        try:
            return tables.read(book, roll, told)
        except Refused:
            raise refused from None
    address_headings = [heading for key, heading in with_address.written.items() if key in HOME]
    if (
        address_headings
        and with_address.faults
        and not (without_address := tables.read(book, roll, told)).faults
    ):
        return without_address
    notes = [tables.Note(BESIDE, {"heading": "、".join(address_headings)})] if address_headings else []
    return replace(with_address, notes=[*with_address.notes, *notes])


def _match_grids(
    place: Place, grids: Sequence[Place], spellings: Sequence[str]
) -> tuple[dict[str, int], list[tables.Note]]:
    """Return the grid id for each spelling that fits exactly one grid, and a note for each inexact one."""
    exact = {_fold_name(key): grid for grid in grids for key in (grid.code, grid.name)}
    short: dict[str, list[Place]] = {}
    for grid in grids:
        short.setdefault(shorten_grid(_fold_name(grid.name), place.name), []).append(grid)
    ids = {}
    notes = []
    for spelling in filter(None, dict.fromkeys(spellings)):
        name = _fold_name(spelling)
        if name in exact:
            ids[spelling] = exact[name].id
        elif len(matches := short.get(shorten_grid(name, place.name), [])) == 1:
            ids[spelling] = matches[0].id
            facts = {"column": ROLL.by_key["grid"].heading, "typed": spelling, "meant": matches[0].name}
            notes.append(tables.Note(REPLACED, facts))
    return ids, notes


def _fold_name(name: str) -> str:
    """Return a name without spaces, case- and width-folded."""
    return compact(name).casefold()


said = fault_said
"""Formats a fault as one line with its row number."""

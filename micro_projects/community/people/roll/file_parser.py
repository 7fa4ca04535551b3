"""Parse and validate a roll file for a community."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime

from micro_projects import tables
from micro_projects.community.people.roll import rules, table_list, typed_list
from micro_projects.community.people.roll.file_columns import ROLL, WITH_HOME, WITHOUT_IDS
from micro_projects.community.people.roll.kind_columns import KIND_COLUMNS
from micro_projects.community.people.roll.list_reader import ANSWERS, ParsedList, Question, join_items
from micro_projects.community.people.roll.rules import DoubtfulRow, RollLine
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.community.places.name_matching import shorten_grid
from micro_projects.kernel.pii import RESIDENT_ID
from micro_projects.kernel.refusal import N_
from micro_projects.tables.cell_types import compact
from micro_projects.tables.delimited import MARKS
from micro_projects.tables.reading import REPLACED
from micro_projects.tables.row_kinds import SORTING
from micro_projects.tables.rows import Fault, Row
from micro_projects.web.formatting import ZONE
from micro_projects.web.import_feedback import FIRST, ImportPreview, build_preview
from micro_projects.web.import_questions import ColumnQuestions, ValueQuestion

SAMPLE = ROLL.sample
SAME_AS = ANSWERS
ALL_NAMESAKES = "namesakes"
"""The key of the answer for every namesake who has none of their own."""
_CHILDREN = N_("按年龄或证件号码未满 18 周岁的有：%(items)s")
_LIST_NUMBER = re.compile(r"^[^\S\n]*(?:[0-9]{1,4}[.．、)）](?![0-9])[^\S\n]*)?", re.MULTILINE)  # zh only
_GAP_IN_FLAT = re.compile(r"([0-9A-Z](?:号楼|[栋幢座]|单元))[^\S\n]+(?=[0-9]{1,4}(?![0-9]))")  # zh only


@dataclass(frozen=True, slots=True)
class ParsedRoll:
    """A parsed roll file. `lines` holds only the people who can be imported as they are."""

    lines: list[RollLine]
    faults: list[Fault]
    children: list[int] = field(default_factory=list)
    """Row numbers of people under 18, who are skipped."""
    shown: ImportPreview | None = None
    """The preview of the first rows, with notes on what was not read."""
    questions: Sequence[Question] = ()
    doubtful: Sequence[DoubtfulRow] = ()
    """The rows that have a fault or an open question."""

    def list_open_kinds(self) -> list[ValueQuestion]:
        """Return the open questions whether a column sorts people, and whether a kind of people are residents."""
        values = self.shown.asked.values if self.shown and self.shown.asked else ()
        return [
            question
            for question in values
            if question.key in (SORTING, *KIND_COLUMNS) and not question.answer
        ]

    def summary(self) -> dict[str, int]:
        households = len({line.household for line in self.lines})
        return {"people": len(self.lines), "households": households, "children": len(self.children)}


def read(place: Place, data: bytes, now: datetime, told: Mapping[str, str] | None = None) -> ParsedRoll:
    """Parse the file without comparing it to the roll; `told` is the user's column mapping."""
    table = read_table(tables.read_workbook(data), told) if place.needs_id_number else read_list(data, told)
    community_grids = place_queries.grids(place.id)
    grids, notes = _match_grids(place, community_grids, [row.cells.get("grid", "") for row in table.rows])
    table = replace(table, notes=[*table.notes, *notes])
    today = now.astimezone(ZONE).date()
    children = [row for row in table.rows if rules.is_child(row, today)]
    table = replace(table, rows=[row for row in table.rows if not rules.is_child(row, today)])
    if children and not place.needs_id_number:
        items = join_items([f"{row.cells['household']} {row.cells['name']}" for row in children])
        table = replace(table, notes=[*table.notes, tables.Note(_CHILDREN, {"items": items})])
    lines, row_faults = rules.read(table.rows, grids, today)
    names = [grid.name for grid in community_grids]
    faults = [
        replace(fault, options=names) if fault.key == "grid" else fault
        for fault in sorted((*table.faults, *row_faults), key=lambda fault: fault.line)
    ]
    faulty = {(fault.sheet, fault.line) for fault in row_faults}
    doubtful = [DoubtfulRow(line.name, line.household) for line in lines if (line.sheet, line.line) in faulty]
    lines = [line for line in lines if (line.sheet, line.line) not in faulty]
    choices = tables.Choices.of(told)
    if answers := choices.meanings.get(ANSWERS):
        lines = [
            replace(line, same_as=answers.get(line.label, answers.get(ALL_NAMESAKES, ""))) for line in lines
        ]
    shown = [Row(row.line, defaultdict(str, row.cells)) for row in table.rows[:FIRST]]
    preview = build_preview(
        replace(table, rows=shown), get_table(place), told, [fault for fault in faults if fault.key]
    )
    if (
        not table.layouts
    ):  # a typed list has no columns to ask about, but its answers must reach the next page
        preview = replace(preview, asked=ColumnQuestions([], [], choices, [], []))
    return ParsedRoll(
        lines, faults, [row.line for row in children], preview, table.questions, [*table.doubtful, *doubtful]
    )


def read_list(data: bytes, told: Mapping[str, str] | None) -> ParsedList:
    """Read a roll that needs no ID numbers: a table, or text with one household a line."""
    choices = tables.Choices.of(told)
    book = tables.read_workbook(data)
    is_table = not book.text or choices.columns or any(choices.heading_rows.values())
    typed = None if is_table else typed_list.read_typed_list(book.text, choices)
    return typed or read_table(replace(book, text=_split_typed_list(book.text)), told, needs_id_number=False)


def get_table(place: Place) -> tables.Table:
    return WITH_HOME if place.needs_id_number else WITHOUT_IDS


def _split_typed_list(text: str) -> str:
    """Put tabs between columns that are divided by spaces and perhaps numbered; return other text unchanged."""
    if any(mark in text for mark in MARKS):
        return text
    rows = _GAP_IN_FLAT.sub(r"\1", _LIST_NUMBER.sub("", text)).splitlines()
    return "\n".join("\t".join(row.split()) for row in rows)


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


def read_table(
    book: tables.Workbook, told: Mapping[str, str] | None, *, needs_id_number: bool = True
) -> ParsedList:
    """Read a workbook into one row for each resident."""
    return table_list.read_sheets(book, tables.Choices.of(told), needs_id_number=needs_id_number)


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

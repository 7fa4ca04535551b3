"""Find the tables on a ledger's sheet, each with its own columns. Pure."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

from micro_projects.execution.imported.rival_columns import fill_unrevised_budgets, find_rivals
from micro_projects.execution.imported.stacked_headings import INSTALMENT, flatten_headings, is_heading_row
from micro_projects.execution.imported.table import APPROVED, LEDGER, REQUESTED, find_key
from micro_projects.kernel.refusal import N_, require
from micro_projects.tables import Choices, Layout, Note, Sheet, Workbook, headings
from micro_projects.tables.choices import letter
from micro_projects.tables.columns import fold_heading, normalize_heading
from micro_projects.tables.headings import Headings
from micro_projects.tables.number_formats import apply_formats
from micro_projects.tables.reading import TOO_MANY_ROWS
from micro_projects.tables.workbook import TOO_MUCH, Value

MOST_TABLES = 300
APPROVED_READ = N_("预算取自“%(approved)s”，未采用“%(requested)s”。")
COLUMNS_ADDED = N_("已付金额为以下各列之和：%(heading)s。")

_APPROVED = re.compile("|".join(APPROVED.split()))
_PART_PAID = re.compile(rf"{INSTALMENT.pattern}|[上本往今去]年|[额款付]\d(?![\d%])")  # zh only
_REQUESTED = re.compile("|".join(REQUESTED.split()))
_GRANTED = re.compile(f"{_APPROVED.pattern}|安排|[核审]减后|最终|确定|同意")  # zh only
"""Words that mean the approved amount beside a requested one."""
_MONEY = re.compile("资金|经费|预算|投资|(?<!名)额|[元价]|[定复准批达]数$")  # zh only
_NOT_A_BUDGET = re.compile(
    "[结决]算|合同|付|时间|日期|文号|来源|意见|部门|人(?!民)|率|[核审]减(?!后)|自筹|[差余]额"
)  # zh only


@dataclass(frozen=True, slots=True)
class SheetTable:
    """One table. In `header.sheet`, the rows of the other tables are empty."""

    header: Headings
    end: int
    """Zero-based index of the next table's headings, or the number of rows."""
    instalments: Sequence[int] = ()
    """Further columns that add to the amount paid."""
    requested: Sequence[int] = ()
    """Columns that are not read because the approved amount is."""
    notes: Sequence[Note] = ()

    def get_cell(self, index: int, column: str | int) -> Value:
        """Return a cell by its zero-based row and its column's key or index; "" if there is none."""
        position = self.header.places.get(column, -1) if isinstance(column, str) else column
        row = self.header.sheet.rows[index]
        cell = row[position] if 0 <= position < len(row) else ""
        return cell.strip() if isinstance(cell, str) else cell


def find_tables(book: Workbook, choices: Choices) -> tuple[list[SheetTable], list[Layout]]:
    """Return the tables of the ledger's sheet, and how the file was understood."""
    found = headings.find(
        book, LEDGER, choices, lambda sheet: flatten_headings(apply_formats(sheet), choices)
    )
    rows = found.sheet.rows
    count = sum(map(any, rows[found.below :]))
    require(count <= LEDGER.most, TOO_MANY_ROWS, rows=count, most=LEDGER.most)
    starts = [index for index in range(len(rows)) if _starts_table(found, index)]
    require(len(starts) <= MOST_TABLES, TOO_MUCH)
    tables = []
    for start, end in zip(starts, [*starts[1:], len(rows)], strict=True):
        # The row above may hold group headings with a unit.
        sheet = _keep_rows(found.sheet, start - 1 if start > starts[0] else 0, end)
        header = replace(found, sheet=sheet) if start == found.first else _locate(sheet, start, found)
        tables.append(_choose_amount_columns(header, end))
    layout = _describe(sorted(tables, key=lambda table: table.header.first != found.first))
    return tables, [layout if other.kind else other for other in found.layouts]


def _starts_table(found: Headings, index: int) -> bool:
    """Return whether a row holds a table's headings, given those that were found first."""
    row = found.sheet.rows[index]
    rows = found.sheet.rows
    if index >= found.below > found.first:
        return is_heading_row(row) or list(map(normalize_heading, row[:3])) == [
            normalize_heading(cell) or None for cell in rows[found.first][:3]
        ]
    # A list of projects further up was passed over if it lacks a required column.
    lists_projects = "项目名称" in row and found.choices.get_heading_row(found.sheet) is None  # zh only
    return index == found.first or (index < found.first and lists_projects and is_heading_row(row))


def _keep_rows(sheet: Sheet, start: int, end: int) -> Sheet:
    """Return the sheet with only these rows filled, under their own numbers."""
    rows = [*[()] * start, *sheet.rows[start:end], *[()] * (len(sheet.rows) - end)]
    merged = [
        (first, (min(bottom, end - 1), right))
        for first, (bottom, right) in sheet.merged
        if start <= first[0] < end
    ]
    return replace(sheet, rows=rows, merged=merged)


def _locate(sheet: Sheet, start: int, found: Headings) -> Headings:
    """Match a further table's columns. A choice by letter applies only under the same heading as in `found`."""
    known = dict(enumerate(found.sheet.rows[found.first]))
    moved = {
        f"@{letter(position)}"
        for position, cell in enumerate(sheet.rows[start])
        if normalize_heading(cell) != normalize_heading(known.get(position))
    }
    columns = {label: key for label, key in found.choices.items() if label.rpartition("!")[2] not in moved}
    return headings.locate(
        sheet, LEDGER, replace(found.choices, columns=columns, heading_rows={"": str(start + 1)})
    )


def _choose_amount_columns(header: Headings, end: int) -> SheetTable:
    """Return the table with the approved amount as its budget, its instalments and the columns to ask about."""
    written = header.written
    places = dict(header.places)
    if (approved := _find_approved_column(header)) is not None:
        places["budget"] = approved
    budget = written.get(places.get("budget", -1), "")
    requested = [
        position
        for position, name in written.items()
        if position not in (*places.values(), *header.chosen)
        and (approved is not None or _APPROVED.search(budget))
        if find_key(name) == "budget" and not _APPROVED.search(name)
    ]
    notes = [
        Note(APPROVED_READ, {"approved": budget, "requested": written[position]}) for position in requested
    ]
    twice = [pair for pair in header.twice if pair[0] in places.values() and pair[1] not in requested]
    instalments = [
        second
        for first, second in twice
        if first == places.get("paid") and written[first] != written[second]
        if all(_PART_PAID.search(written[position]) for position in (first, second))
        if not re.search("累计|截[至止]", written[first] + written[second])  # zh only
    ]
    if instalments:
        names = "、".join(written[position] for position in (places["paid"], *instalments))
        notes.append(Note(COLUMNS_ADDED, {"heading": names}))
    twice = [pair for pair in twice if pair[1] not in instalments]
    header, filled = fill_unrevised_budgets(replace(header, places=places, twice=tuple(twice)))
    header = replace(header, doubts={**find_rivals(header, instalments), **header.doubts})
    return SheetTable(header, end, instalments, requested, [*notes, *filled])


def _find_approved_column(header: Headings) -> int | None:
    """Return the column of approved amounts, if another column would be read as the budget."""
    current = header.places.get("budget")
    if current is None or current in header.chosen or _APPROVED.search(header.written[current]):
        return None
    is_requested = _REQUESTED.search(header.written[current])
    wording = _GRANTED if is_requested else _APPROVED
    # To the right of the contract, 审定金额 is the audited final cost.
    limit = None if is_requested else header.places.get("contracted")
    for position, heading in header.written.items():
        name = fold_heading(heading)
        if position in (*header.chosen, *header.places.values()) or (limit is not None and position > limit):
            continue
        cells = (row[position] for row in header.sheet.rows[header.below :] if position < len(row))
        if wording.search(name) and _MONEY.search(name) and not _NOT_A_BUDGET.search(name) and any(cells):
            return position
    return None


def _describe(tables: Sequence[SheetTable]) -> Layout:
    """Return the first table's layout, with the columns that only the others have."""
    layouts = [
        headings.describe(
            replace(
                table.header,
                places={
                    **table.header.places,
                    **{f"paid:{position}": position for position in table.instalments},
                },
            )
        )
        for table in tables
    ]
    columns = {column.label: column for column in layouts[0].columns}
    for layout in layouts[1:]:
        for column in layout.columns:
            columns.setdefault(column.label, column)
    return replace(layouts[0], columns=list(columns.values()))

"""Sheets that are laid out for printing: tables side by side or below each other, and a grid of floors and doors."""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Sequence
from dataclasses import replace
from itertools import pairwise, takewhile

from micro_projects.community.people.roll.address_rules import Address, read_band
from micro_projects.community.people.roll.file_columns import WITHOUT_IDS
from micro_projects.community.people.roll.list_reader import Household, People, Source
from micro_projects.community.people.roll.name_rules import read_names
from micro_projects.tables import Sheet, cell_types
from micro_projects.tables.columns import normalize_heading
from micro_projects.tables.headings import Headings
from micro_projects.tables.reading import is_foot
from micro_projects.tables.workbook import Value

_DOOR = re.compile(
    r"(?:\d{1,2}-){0,2}\d{1,4}[室号户房]{0,2}|[A-H][户室]?|[东西南北中左右]{1,2}[户门室]"  # zh only
)
_MOST_TABLES = 200
_FLOOR = re.compile(r"[-负]?[\d一二三四五六七八九十]{1,3}[层楼F]?")  # zh only


def list_filled_cells(row: Sequence[Value]) -> dict[int, str]:
    """Return the text of a row's cells that show something, by column index."""
    return {
        position: text
        for position, cell in enumerate(row)
        if cell != "" and (text := cell_types.as_text(cell))
    }


def locate_row(number: int, row: Sequence[Value], label: str) -> Source:
    """Return a row's number and text; `label` is its sheet's name if several are read."""
    return Source(number, ",".join(list_filled_cells(row).values()), label)


def list_comments(sheet: Sheet, number: int, columns: range | None = None) -> list[str]:
    """Return the comments on a row's cells, or on some of them."""
    return [
        text for at, text in sheet.comments.get(number - 1, {}).items() if columns is None or at in columns
    ]


def split_stack(found: Headings) -> list[Sheet]:
    """Return the tables that stand below each other with different headings, each with only its own rows."""
    rows = found.sheet.rows
    starts = [0]
    heading = rows[found.first] if rows else ()
    for index in range(found.below, len(rows)):
        words = (cell for cell in rows[index] if isinstance(cell, str) and cell[-1:].isalpha())
        if {"name", "household"} <= {WITHOUT_IDS.names.get(word, ("",))[0] for word in words} and rows[
            index
        ] != heading:
            heading = rows[index]
            titles = takewhile(
                lambda above: len(list_filled_cells(rows[above])) < 2, range(index - 1, starts[-1], -1)
            )
            starts.append(min(titles, default=index))
    if len(starts) > _MOST_TABLES:
        return [found.sheet]
    return [
        replace(found.sheet, rows=[*[()] * start, *rows[start:end]])
        for start, end in pairwise([*starts, len(rows)])
    ]


def split_blocks(found: Headings) -> list[Sheet]:
    """Return each of the tables that stand side by side as a sheet of its own; nothing if there is only one."""
    names = {position: normalize_heading(heading) for position, heading in found.written.items()}
    doors, people = (
        [position for position, name in names.items() if name == names.get(found.places.get(key, -1))]
        for key in ("household", "name")
    )
    if len(doors) < 2 or len(doors) != len(people):
        return []
    width = doors[1] - doors[0]
    start = min(position for position, name in names.items() if names.get(position + width) == name)
    starts = [door - doors[0] + start for door in doors]
    tail = range(starts[-1] + width, max(names) + 1)
    return [
        _select_columns(
            found.sheet, [*range(start), *range(first, min(first + width, end)), *tail], starts[1]
        )
        for first, end in zip(starts, [*starts[1:], starts[-1] + width], strict=True)
    ]


def _select_columns(sheet: Sheet, columns: Sequence[int], first_width: int) -> Sheet:
    """Return a sheet with only these columns. A band that stands alone above the first table is above them all."""
    moved = {column: position for position, column in enumerate(columns)}
    rows: list[Sequence[Value]] = []
    for row in sheet.rows:
        cells = list_filled_cells(row)
        if len(cells) == 1 and min(cells) < first_width and read_band(cells[min(cells)]):
            rows.append([*cells.values()])
        else:
            rows.append([row[column] if column < len(row) else "" for column in columns])
    merged = [
        ((top, moved[left]), (bottom, moved.get(right, len(columns))))
        for (top, left), (bottom, right) in sheet.merged
        if left in moved
    ]
    struck = {index: [moved[at] for at in struck if at in moved] for index, struck in sheet.struck.items()}
    comments = {
        index: {moved[at]: text for at, text in cells.items() if at in moved}
        for index, cells in sheet.comments.items()
    }
    return replace(sheet, rows=rows, merged=merged, struck=struck, comments=comments)


def read_grid(sheet: Sheet, address: Address, label: str) -> tuple[list[Household], list[Source]]:
    """Return the households of a sheet with doors across and names below them, and the rows that are not part of it."""
    households = []
    others = []
    doors: dict[int, str] = {}
    units: dict[int, Address] = {}
    for number, row in enumerate(sheet.rows, 1):
        cells = list_filled_cells(row)
        source = locate_row(number, row, label)
        words = {at: text for at, text in cells.items() if not _is_heading(text)}
        labels = {at: text for at, text in words.items() if _DOOR.fullmatch(text)}
        bands = {at: band for at, text in words.items() if at not in labels and (band := read_band(text))}
        first = min(doors, default=0)
        if len(labels) > 1 and len(labels) + len(bands) == len(words):
            address = _continue_left(address, {at: cells[at] for at in bands})
            doors = {at: labels.get(at, "") for at in cells if at >= min(labels)}
        elif len(bands) == len(words) > 1:
            units = bands
        elif len(bands) == len(words) == 1 and not (doors and bands[min(bands)].floor):
            address = address.continue_with(bands[min(bands)])
            units = {}
        elif words and doors and max(cells) >= first and not is_foot(cells[min(cells)], like_a_row=True):
            address = _continue_left(address, {at: text for at, text in words.items() if at < first})
            for start, end in zip(doors, [*doors, len(row)][1:], strict=True):
                text = ",".join(str(row[at]) for at in words if start <= at < end)
                unit = [Address(), *units.values()][bisect_right([*units], start)]
                if doors[start]:
                    people = [People(read_names(text))]
                    household = Household(source, unit.fill_from(address), doors[start], people)
                    household.comments = list_comments(sheet, number, range(start, end))
                    households.append(household)
                elif text:
                    others.append(replace(source, text=text))
        elif words and not (doors and _FLOOR.fullmatch(source.text)):
            others.append(source)
    return households, others


def _is_heading(text: str) -> bool:
    return any(
        normalize_heading(part) in (*WITHOUT_IDS.names, "备注") for part in re.split(r"[\\/ ]", text)
    )  # zh only


def _continue_left(address: Address, cells: dict[int, str]) -> Address:
    """Return the address after the cells left of a grid's doors, of which the last may be a bare floor number."""
    for at, text in cells.items():
        is_floor = at == max(cells) and _FLOOR.fullmatch(text)
        band = Address(floor=text) if is_floor else read_band(text) or Address(staircase=text)
        address = address.continue_with(band)
    return address

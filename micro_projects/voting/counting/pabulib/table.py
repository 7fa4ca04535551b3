"""Split a ``.pb`` file into its three tables, tracking the line number of each row."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import overload

from micro_projects.kernel.refusal import Refused, require
from micro_projects.voting.counting.pabulib import problems

SECTIONS = ("META", "PROJECTS", "VOTES")
_END_SENTINEL = "\x00end"
_VOTES_TITLE = re.compile(r"^[ \t]*VOTES[ \t]*;*[ \t]*\n", re.MULTILINE)
_TITLE = re.compile(r"^[^;\w]*(META|PROJECTS|VOTES)[^\w]*$", re.MULTILINE | re.IGNORECASE)
_MAX_LINE_LENGTH = 100_000  # Longer lines are left to the csv module, which limits cell size.


@dataclass(frozen=True, slots=True)
class Row:
    """A row's trimmed cells and the line on which it begins."""

    line: int
    cells: list[str]


class PlainRows(Sequence[Row]):
    """Rows without quoting, stored as raw lines and split on access."""

    def __init__(self, numbers: Sequence[int], lines: list[str]) -> None:
        self.numbers = numbers
        self.lines = lines

    def __len__(self) -> int:
        return len(self.lines)

    @overload
    def __getitem__(self, at: int) -> Row: ...

    @overload
    def __getitem__(self, at: slice) -> PlainRows: ...

    def __getitem__(self, at: int | slice) -> Row | PlainRows:
        """Return the Pabulib row at an index, split into trimmed cells, or the rows of a slice, still unsplit."""
        if isinstance(at, slice):
            return PlainRows(self.numbers[at], self.lines[at])
        return Row(self.numbers[at], [cell.strip() for cell in self.lines[at].split(";")])

    def column(self, at: int) -> list[str]:
        """Return every row's cell at index `at`; all rows must have one."""
        return [line.split(";", at + 1)[at].strip() for line in self.lines]

    def have(self, columns: int) -> bool:
        return {line.count(";") for line in self.lines} <= {columns - 1}


@dataclass(frozen=True, slots=True)
class Table:
    """One section of the file. `line` is the line of its title; `columns` maps lower-case names to indexes."""

    name: str
    line: int
    columns: dict[str, int]
    rows: Sequence[Row]

    def column(self, column: str) -> list[str]:
        """Return every row's cell in `column`, which must exist."""
        index = self.columns[column]
        if isinstance(self.rows, PlainRows):
            return self.rows.column(index)
        return [row.cells[index] for row in self.rows]

    def cell(self, row: Row, column: str) -> str:
        index = self.columns.get(column)
        return "" if index is None else row.cells[index]

    def require_column(self, column: str) -> None:
        require(
            column in self.columns, problems.NO_COLUMN, line=self.line + 1, section=self.name, column=column
        )


def tables(text: str) -> dict[str, Table]:
    """Split a `.pb` file's text into tables by section name."""
    unquoted = _split_unquoted_votes(text)
    if unquoted is not None:
        try:
            return _parse_tables(text[: unquoted[0]], unquoted[1])
        except Refused:
            pass  # Parse again with the full parser, which finds the real sections and the first error.
    return _parse_tables(text, None)


def _split_unquoted_votes(text: str) -> tuple[int, PlainRows] | None:
    """Return the offset and rows of VOTES; None if it is not last or needs the csv module."""
    title = _VOTES_TITLE.search(text.replace("\r\n", " \n") if "\r" in text else text)
    if title is None:
        return None
    offset = title.end()
    rest = text[offset:].replace("\r\n", "\n")
    if any(char in rest for char in '"\r\0') or _has_title(rest):
        return None
    lines = rest.split("\n")
    if max(map(len, lines)) > _MAX_LINE_LENGTH:
        return None
    first = text.count("\n", 0, offset) + 1
    numbers: Sequence[int] = range(first, first + len(lines))
    blank = [line for line in lines if not line or line[0] == ";" or line[0].isspace()]
    blank = [line for line in blank if not line.replace(";", "").strip()]
    if blank:
        numbers = [number for number, line in zip(numbers, lines, strict=True) if line not in blank]
        lines = [line for line in lines if line not in blank]
    return offset, PlainRows(numbers, lines)


def _has_title(text: str) -> bool:
    uppercase = text.upper()
    return any(name in uppercase for name in SECTIONS) and _TITLE.search(text) is not None


def _parse_tables(text: str, votes: PlainRows | None) -> dict[str, Table]:
    """Parse `text` into tables. If `votes` is given, `text` ends at the VOTES title and `votes` supplies its rows."""
    parts: dict[str, Sequence[Row]] = {}
    titles: dict[str, int] = {}
    section = ""
    last = 1
    rows: list[Row] = []
    for row in _iter_rows(text):
        last = row.line
        title = row.cells[0].upper()
        if title in SECTIONS and not any(row.cells[1:]):
            require(title not in titles, problems.TWO_SECTIONS, line=row.line, section=title)
            rows = []
            section = title
            titles[title] = row.line
            parts[title] = rows
        else:
            require(section, problems.BEFORE_SECTIONS, line=row.line)
            rows.append(row)
    if votes is not None:
        parts["VOTES"] = votes
    for name in SECTIONS:
        require(name in titles, problems.NO_SECTION, line=last, section=name)
    return {name: _build_table(name, titles[name], parts[name]) for name in SECTIONS}


def _build_table(name: str, line: int, rows: Sequence[Row]) -> Table:
    """Build a table from a section's rows, checking their width against the header. META's header is optional."""
    if name == "META":
        if rows and [cell.lower() for cell in rows[0].cells[:2]] == ["key", "value"]:
            rows = rows[1:]
        return Table(name, line, {"key": 0, "value": 1}, rows)
    require(rows, problems.NO_HEADER, line=line, section=name)
    header = [cell.lower() for cell in rows[0].cells]
    while header and not header[-1]:
        header.pop()
    columns: dict[str, int] = {}
    for index, column in enumerate(header):
        require(column not in columns, problems.TWO_COLUMNS, line=rows[0].line, section=name, column=column)
        columns[column] = index
    rows = rows[1:]
    if not isinstance(rows, PlainRows) or not rows.have(len(header)):
        for row in rows:
            fits = len(row.cells) >= len(header) and not any(row.cells[len(header) :])
            require(fits, problems.WRONG_CELLS, line=row.line, cells=len(row.cells), columns=len(header))
    return Table(name, line, columns, rows)


def _iter_rows(text: str) -> Iterator[Row]:
    """Yield the non-blank CSV rows. A sentinel row appended to the text detects an unclosed quote."""
    end = "" if text.endswith("\n") else "\n"
    reader = csv.reader(io.StringIO(f"{text}{end}{_END_SENTINEL}", newline=""), delimiter=";")
    line = 1
    try:
        for cells in reader:
            if cells == [_END_SENTINEL]:
                break
            trimmed = [cell.strip() for cell in cells]
            if any(_END_SENTINEL in cell for cell in cells):
                raise Refused(problems.BROKEN_QUOTES, line=line)
            if any(trimmed):
                yield Row(line, trimmed)
            line = reader.line_num + 1
    except csv.Error as error:
        raise Refused(problems.BROKEN_CSV, line=line, detail=str(error)) from None

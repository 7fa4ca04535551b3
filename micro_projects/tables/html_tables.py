"""Parsing of HTML and SpreadsheetML tables, which banks and agencies often export as ``.xls``."""

from __future__ import annotations

import re
from html.parser import HTMLParser
from typing import NamedTuple

from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.tables.hidden_rows import RowMarks
from micro_projects.tables.number_formats import parse_code
from micro_projects.tables.workbook import HIDDEN, Merged, Sheet, Value

MOST_CELLS = 2_000_000
WIDEST = 500
NO_TABLE = Refusal(
    "no_table",
    N_("该文件为网页，其中没有表格。"),
    N_("请重新下载原文件，或将表格复制到表格软件中，另存为 XLSX。"),
    422,
)
TOO_MANY = Refusal("table_too_big", N_("表格过大，未能读取。"), N_("请拆分为多个较小的文件，分次上传。"), 413)
_START = re.compile(r"\s*<(?:!doctype\s+html|html|head|meta|style|body|table|div|!--)", re.IGNORECASE)
_MARKUP_HINT = re.compile(r"<html|office:spreadsheet", re.IGNORECASE)
_ROWS = ("tr", "row", "ss:row")
_CELLS = ("td", "th", "cell", "ss:cell")


def is_markup(text: str) -> bool:
    """Return whether the text is HTML or SpreadsheetML."""
    start = text[:1000].lstrip("\ufeff")
    return _START.match(start) is not None or (
        start.startswith("<") and _MARKUP_HINT.search(start) is not None
    )


def sheets(text: str) -> tuple[Sheet, ...]:
    """Return each non-empty table in the markup as a sheet."""
    reader = _TableParser()
    # In HTML a style holds plain text; in SpreadsheetML it holds elements.
    reader.feed(text.replace("<Style ss:", "<ss:Style ss:"))
    reader.close()
    tables = [table for table in reader.tables if any(any(row) for row in table.rows)]
    require(tables, NO_TABLE)
    return tuple(
        Sheet(
            str(number) if len(tables) > 1 else "",
            rows,
            merged,
            hidden=marks.hidden,
            struck=marks.struck,
            formats=marks.formats,
        )
        for number, (rows, merged, _, marks) in enumerate(tables, 1)
    )


class _Table(NamedTuple):
    rows: list[list[Value]]
    merged: list[Merged]
    spanned: dict[int, int]
    """Maps a column index to the last row covered by a rowspan from above."""
    marks: RowMarks


class _TableParser(HTMLParser):
    """Parser that collects table rows; the other cells covered by a merged cell are left empty."""

    def __init__(self) -> None:
        super().__init__(convert_charrefs=True)
        self.tables: list[_Table] = []
        self._open: list[_Table] = []
        self._cell: list[str] | None = None
        self._span = 1
        self._count = 0
        self._style: str | None = None
        self._format_codes: dict[str | None, str] = {}

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = dict(attrs)
        self._track_format(tag.removeprefix("ss:"), attributes)
        if tag in ("table", "ss:table"):
            self._end_cell()
            self._open.append(_Table([], [], {}, RowMarks()))
        elif not self._open:
            return
        elif tag in _ROWS:
            self._end_cell()
            self._begin_row(_parse_int_attribute(attributes.get("ss:index"), 0))
        elif tag in _CELLS and self._open[-1].rows:
            self._end_cell()
            self._begin_cell(attributes)
        elif tag == "br" and self._cell is not None:
            self._cell.append("\n")
        self._mark(tag, attributes)

    def _track_format(self, tag: str, attributes: dict[str, str | None]) -> None:
        """Record SpreadsheetML's number formats and the cells that have them."""
        if tag in ("style", "cell"):
            self._style = attributes.get("ss:id") or attributes.get("ss:styleid")
        elif tag == "numberformat":
            self._format_codes[self._style] = attributes.get("ss:format") or ""
        elif self._cell is not None and attributes.get("ss:type") in ("Number", "DateTime"):
            rows, _, _, marks = self._open[-1]
            if number_format := parse_code(self._format_codes.get(self._style, "")):
                marks.formats[len(rows) - 1, len(rows[-1])] = number_format

    def _mark(self, tag: str, attributes: dict[str, str | None]) -> None:
        """Record that the element hides the current row or strikes out its text."""
        rows, _, _, marks = self._open[-1]
        style = (attributes.get("style") or "").replace(" ", "").lower()
        if tag in _ROWS and ("display:none" in style or attributes.get("ss:hidden") == "1"):
            marks.hidden[len(rows) - 1] = HIDDEN
        if rows and (tag in ("s", "strike", "del") or "line-through" in style):
            marks.struck.setdefault(len(rows) - 1, []).extend(range(26) if tag in _ROWS else [len(rows[-1])])

    def _begin_row(self, row_number: int) -> None:
        """Start a row, padding with empty rows up to the one-based index `row_number` if it is given."""
        rows = self._open[-1].rows
        added = max(1, row_number - len(rows))
        self._count += added
        require(self._count <= MOST_CELLS, TOO_MANY)
        rows.extend([] for _ in range(added))

    def _begin_cell(self, attributes: dict[str, str | None]) -> None:
        rows, merged, spanned, _ = self._open[-1]
        row = rows[-1]
        top = len(rows) - 1
        column_number = min(_parse_int_attribute(attributes.get("ss:index"), 0), WIDEST)
        while spanned.get(len(row), -1) >= top or len(row) < column_number - 1:
            row.append("")
            self._count += 1
        row_span = (
            _parse_int_attribute(
                attributes.get("rowspan"), 1 + _parse_int_attribute(attributes.get("ss:mergedown"), 0)
            )
            or 1
        )
        column_span = (
            _parse_int_attribute(
                attributes.get("colspan"), 1 + _parse_int_attribute(attributes.get("ss:mergeacross"), 0)
            )
            or 1
        )
        self._span = min(column_span, WIDEST)
        bottom = top + row_span - 1
        if row_span > 1:
            spanned |= {len(row) + offset: bottom for offset in range(self._span)}
        if row_span > 1 or column_span > 1:
            merged.append(((top, len(row)), (bottom, len(row) + self._span - 1)))
        self._cell = []

    def _end_cell(self) -> None:
        if self._cell is None:
            return
        row = self._open[-1].rows[-1]
        row += ["".join(self._cell).strip(), *[""] * (self._span - 1)]
        self._cell = None
        self._count += self._span
        require(self._count <= MOST_CELLS and len(row) <= 2 * WIDEST, TOO_MANY)

    def handle_data(self, data: str) -> None:
        if self._cell is not None:
            self._cell.append(data)

    def handle_endtag(self, tag: str) -> None:
        if tag in _CELLS or tag in _ROWS:
            self._end_cell()
        elif tag in ("table", "ss:table") and self._open:
            self._end_cell()
            self.tables.append(self._open.pop())


def _parse_int_attribute(text: str | None, default: int) -> int:
    return int(text) if text and text.isascii() and text.isdigit() and len(text) < 8 else default

"""Write tables as an Excel workbook that is ready to print."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from decimal import Decimal
from math import ceil
from typing import Any, NamedTuple

from flask_babel import gettext as _

from micro_projects.disclosure.corrections.links import build_history_url
from micro_projects.kernel.money import Money
from micro_projects.reports.rules import clean_text
from micro_projects.tables.reproducible_output import to_xlsx_bytes

HEADING_ROW = 3
LINE_POINTS = 15
MAX_ROW_POINTS = 409
_TITLE_SCALE = 1.7
"""How much more room a character takes in the title than in a cell."""
A4_WIDTH = 160
"""The widest table, in characters, that prints at about 8 points on A4."""
_NAMING_COLUMNS = 4
"""The first columns say what a row is about, so each page of a wider table repeats them."""


class Link(NamedTuple):
    text: str
    url: str


class Row(NamedTuple):
    """A table row. Highlighted rows are totals or exceptions."""

    values: Sequence[str | int | float | date | Money | Link | None]
    highlighted: bool = False


class Sheet(NamedTuple):
    """A worksheet: a title, a note and a table whose `columns` are (heading, width)."""

    name: str
    title: str
    note: str
    columns: Sequence[tuple[str, int]]
    rows: Sequence[Row]


def build_history_link(code: str) -> Link:
    return Link(_("已更正"), build_history_url(code))


def write_workbook(sheets: Sequence[Sheet]) -> bytes:
    from openpyxl import Workbook  # large, and rarely needed

    book = Workbook()
    book.remove(book.worksheets[0])
    _add_styles(book)
    for sheet in sheets:
        page = book.create_sheet(sheet.name)
        widths = [width for _heading, width in sheet.columns]
        on_every_page = widths[:_NAMING_COLUMNS] if sum(widths) > A4_WIDTH else widths
        captions = ((sheet.title, "report title", _TITLE_SCALE), (sheet.note, "report note", 1))
        for number, (text, style, scale) in enumerate(captions, 1):
            _fill_cell(page.cell(number, 1), text, style)
            page.merge_cells(start_row=number, end_row=number, start_column=1, end_column=len(on_every_page))
            height = _estimate_height(Row([text]), [("", int(sum(on_every_page) / scale))])
            page.row_dimensions[number].height = height * scale
        headings = Row([heading for heading, _width in sheet.columns], highlighted=True)
        for number, row in enumerate((headings, *sheet.rows), HEADING_ROW):
            page.row_dimensions[number].height = _estimate_height(row, sheet.columns)
            for column, value in enumerate(row.values, 1):
                _fill_cell(page.cell(number, column), value, "highlighted" if row.highlighted else "plain")
        _set_up_page(page, widths)
    return to_xlsx_bytes(book)


def count_lines(text: str, width: int) -> int:
    """Return the lines that wrapped text takes in a column. Not every program fits rows when it opens a file."""
    # In GBK a Chinese character is two bytes, just as it is two columns wide.
    lengths = (len(line.encode("gbk", "replace")) for line in text.split("\n"))
    return sum(ceil(length / (width - width % 2 or 1)) or 1 for length in lengths)


def write_text(cell: Any, text: str) -> None:
    cell.value = clean_text(text)
    cell.data_type = "s"  # openpyxl takes a leading "=" for a formula
    if text.startswith(("=", "+", "-", "@")):
        cell.quotePrefix = True  # and so would Excel, once the cell is edited


def _estimate_height(row: Row, columns: Sequence[tuple[str, int]]) -> int:
    lines = 1
    for value, (_heading, width) in zip(row.values, columns, strict=False):
        text = value.text if isinstance(value, Link) else value
        if isinstance(text, str):
            lines = max(lines, count_lines(text, width))
    return min(lines * LINE_POINTS + 3, MAX_ROW_POINTS)


def _add_styles(book: Any) -> None:
    from openpyxl.styles import Alignment, Border, Font, NamedStyle, PatternFill, Side

    line = Side(style="thin", color="999999")
    border = Border(line, line, line, line)
    wrapped = Alignment(vertical="center", wrap_text=True)
    centred = Alignment("center", "center", wrap_text=True)
    shade = PatternFill("solid", fgColor="EDF2F6")
    for style in (
        NamedStyle("report title", Font(size=16, bold=True), alignment=centred),
        NamedStyle("report note", Font(size=10), alignment=wrapped),
        NamedStyle("plain", Font(size=10), border=border, alignment=wrapped),
        NamedStyle("highlighted", Font(size=10, bold=True), shade, border, wrapped),
    ):
        book.add_named_style(style)


def _fill_cell(cell: Any, value: object, style: str) -> None:
    cell.style = style
    if isinstance(value, Link):
        cell.hyperlink = value.url
        value = value.text
    if isinstance(value, str):
        write_text(cell, value)
    elif isinstance(value, Money):
        cell.value = Decimal(value.fen).scaleb(-2)
        cell.number_format = "#,##0.00"
    else:
        cell.value = value


def _set_up_page(page: Any, widths: Sequence[int]) -> None:
    """Spread the table over as few A4 pages across as stay legible, and repeat its headings on screen and on paper."""
    for column, width in enumerate(widths, 1):
        page.column_dimensions[page.cell(HEADING_ROW, column).column_letter].width = width
    page.freeze_panes = page.cell(HEADING_ROW + 1, 1).coordinate
    page.print_title_rows = f"1:{HEADING_ROW}"
    page.page_setup.orientation = "landscape"
    page.page_setup.paperSize = page.PAPERSIZE_A4
    if sum(widths) > A4_WIDTH:
        repeated = min(sum(widths[:_NAMING_COLUMNS]), A4_WIDTH // 2)
        page.page_setup.fitToWidth = ceil((sum(widths) - repeated) / (A4_WIDTH - repeated))
        page.page_setup.pageOrder = "overThenDown"
        page.print_title_cols = f"A:{page.cell(HEADING_ROW, _NAMING_COLUMNS).column_letter}"
    page.sheet_properties.pageSetUpPr.fitToPage = True
    page.page_setup.fitToHeight = 0
    page.page_margins.left = page.page_margins.right = 0.3
    page.oddFooter.center.text = "&P / &N"

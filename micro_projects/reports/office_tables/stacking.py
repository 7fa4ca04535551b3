"""Copy a sheet with another number of rows in its list.

Inserting rows in openpyxl leaves merges, formats and the print area behind. A new sheet also has nothing but what is
copied to it, so nothing old is overlooked.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from copy import copy
from typing import Any

from micro_projects.reports.office_tables.grid import Area, Grid, Position, list_column_dimensions
from micro_projects.reports.office_tables.layout import Layout, find_columns
from micro_projects.reports.spreadsheet import write_text
from micro_projects.tables.choices import letter

SHEET_NAME = "sheet"
"""The key of the sheet's name among the texts. Others are cells, such as ``A1``, and ``oddFooter-center``."""
MOST_ROWS_BELOW = 40
_MARGINS = ("oddHeader", "oddFooter", "evenHeader", "evenFooter", "firstHeader", "firstFooter")
_PAGE_SETUP = ("orientation", "paperSize", "paperWidth", "paperHeight", "scale", "fitToWidth", "pageOrder")
_A4_POINTS, _A3_POINTS = (595, 842), (842, 1191)
_DEFAULT_WIDTH = 8.43
_POINTS_PER_WIDTH = 5.25
"""Of a column's unit of width in Calibri 11. With a Chinese default font it is a seventh more."""
_STYLE_PARTS = ("font", "fill", "border", "alignment", "number_format")


def name_cell(row: int, column: int) -> str:
    return f"{letter(column - 1)}{row}"


def iter_margin_texts(sheet: Any) -> Iterator[tuple[str, Any]]:
    """Yield the key and openpyxl's object for each part of the page's header and footer."""
    for margin in _MARGINS:
        for side in ("left", "center", "right"):
            yield f"{margin}-{side}", getattr(getattr(sheet, margin), side)


class Stack:
    """The new sheet. It gets the frame around the list here, and the list's cells from the caller."""

    def __init__(self, source: Any, grid: Grid, layout: Layout, rows: int) -> None:
        self.source, self.grid, self._old = source, grid, layout
        self.layout = layout.resize(rows)
        self.columns = find_columns(grid, layout.heading)
        self.sheet = source.parent.create_sheet()
        self._dimensions = list_column_dimensions(source)
        self._styles: dict[object, str] = {}
        self._merges: list[Area] = []
        self._last = (self.layout.body_last, self.columns[-1])

    def get_style(self, model: Any, **changes: Any) -> str:
        """Return the name of a style like a cell's. Assigning a name is many times faster than assigning its parts."""
        from openpyxl.styles import NamedStyle

        key = (model.style_id, *changes.items())
        if key not in self._styles:
            name = self._styles[key] = f"table {len(self._styles) + 1}"
            parts = {part: copy(getattr(model, part)) for part in _STYLE_PARTS} | changes
            self.sheet.parent.add_named_style(NamedStyle(name, hidden=True, **parts))
        return self._styles[key]

    def merge_in_each_row(self, spans: Sequence[range]) -> None:
        wide = [span for span in spans if len(span) > 1]
        self._merges += (Area(row, span.start, row, span[-1]) for row in self.layout.body for span in wide)

    def copy_frame(self, texts: Mapping[str, str]) -> None:
        """Copy all but the list, with these texts instead of the source's, and the print set-up."""
        written = {position for position in self.grid.texts if texts.get(name_cell(*position))}
        ruled = {position for position in self.grid.framed if position[1] in self.columns}
        areas = [self.grid.get_area(*cell) for cell in written | ruled if self._is_in_frame(cell[0])]
        bottom = max(self._old.body_last, *self._old.summaries.values(), *(area.bottom for area in areas))
        right = max(self.columns[-1], *(area.right for area in areas))
        self._last = (self._move(bottom), right)
        for row in filter(self._is_in_frame, range(1, bottom + 1)):
            dimension, own = self.sheet.row_dimensions[self._move(row)], self.source.row_dimensions[row]
            dimension.height, dimension.hidden = own.height, own.hidden
            for column in range(1, right + 1):
                self._copy_cell((row, column), texts.get(name_cell(row, column), ""))
        self._merges += (
            area._replace(top=self._move(area.top), bottom=self._move(area.bottom))
            for area in self.grid.merges
            if area.bottom < self._old.body_first or self._old.body_last < area.top <= bottom
        )
        for column, own in self._dimensions.items():
            dimension = self.sheet.column_dimensions[letter(column - 1)]
            dimension.width, dimension.hidden = own.width, own.hidden
        self._copy_print_setup(texts)

    def copy_highlighting(self, words: Sequence[str]) -> None:
        """Copy the conditional formats of the list that refer to nothing but their own row, numbers and `words`."""
        for formatting in self.source.conditional_formatting:
            areas = sorted(formatting.sqref.ranges, key=lambda area: area.min_col)
            if all(area.min_row == self._old.body_first for area in areas):
                cells = " ".join(self.name_body(area.min_col, area.max_col) for area in areas)
                for rule in formatting.rules:
                    formula = " ".join(rule.formula)
                    rows = {int(row) for row in re.findall(r"[A-Z](\d+)", formula)} - {self._old.body_first}
                    is_foreign = rows or re.search(r"[!\[]|\$\d", formula)
                    if not is_foreign and {*re.findall('"(.*?)"', formula)} <= {"", *words}:
                        self.sheet.conditional_formatting.add(cells, rule)

    def measure_column(self, column: int) -> float:
        """Return a column's width in points."""
        dimension = self._dimensions.get(column)
        width = dimension.width if dimension else self.source.sheet_format.defaultColWidth
        return float((width or _DEFAULT_WIDTH) * _POINTS_PER_WIDTH)

    def name_body(self, first: int, last: int) -> str:
        return f"{name_cell(self.layout.body_first, first)}:{name_cell(self.layout.body_last, last)}"

    def finish(self, name: str) -> Any:
        """Return the workbook with the new sheet alone, and nothing about its authors."""
        from openpyxl.packaging.core import DocumentProperties
        from openpyxl.packaging.custom import CustomPropertyList
        from openpyxl.workbook.properties import CalcProperties
        from openpyxl.workbook.views import BookView
        from openpyxl.worksheet.cell_range import CellRange, MultiCellRange

        book = self.sheet.parent
        for sheet in [*book.worksheets[:-1], *book.chartsheets]:
            book.remove(sheet)
        book.defined_names.clear()
        book.properties, book.custom_doc_props = DocumentProperties(creator=None), CustomPropertyList()
        book.views, book.calculation, book.security, book.code_name = (
            [BookView()],
            CalcProperties(),
            None,
            None,
        )
        book.active, book.template = 0, False
        self.sheet.title = re.sub(r"[\\/*?:\[\]'\x00-\x1f]", "", name).strip()[:31] or "Sheet1"
        # `merge_cells` would compare each range with all the others.
        self.sheet.merged_cells = MultiCellRange(
            {CellRange(None, area.left, area.top, area.right, area.bottom) for area in self._merges}
        )
        return book

    def _is_in_frame(self, row: int) -> bool:
        return row not in self._old.body and row <= self._old.body_last + MOST_ROWS_BELOW

    def _move(self, row: int) -> int:
        return row if row < self._old.body_last else row - self._old.body_last + self.layout.body_last

    def _copy_cell(self, position: Position, text: str) -> None:
        from openpyxl.cell.rich_text import CellRichText

        own = self.source.cell(*position)
        if text or own.has_style:
            cell = self.sheet.cell(self._move(position[0]), position[1])
            cell.style = self.get_style(own)
            if isinstance(own.value, CellRichText | int) and str(own.value) == text:
                cell.value = own.value
            elif text:
                write_text(cell, text)

    def _spills_over(self) -> bool:
        """Return whether a sheet that nobody set up for printing would put a few columns on pages of their own."""
        source, setup = self.source, self.source.page_setup
        if setup.scale not in (None, 100) or source.print_title_cols or source.col_breaks.brk:
            return False
        sides = _A3_POINTS if setup.paperSize == int(source.PAPERSIZE_A3) else _A4_POINTS
        room = sides[setup.orientation == "landscape"] - 72 * (
            source.page_margins.left + source.page_margins.right
        )
        return bool(0.85 * room < sum(map(self.measure_column, self.columns)) < 2 * room)

    def _copy_print_setup(self, texts: Mapping[str, str]) -> None:
        from openpyxl.worksheet.cell_range import MultiCellRange

        source, sheet = self.source, self.sheet
        for name in ("sheet_format", "page_margins", "print_options", "HeaderFooter", "col_breaks"):
            setattr(sheet, name, getattr(source, name))
        sheet.sheet_format.zeroHeight = None
        for key, part in iter_margin_texts(sheet):
            part.text = texts.get(key) or None
        for name in _PAGE_SETUP:
            setattr(sheet.page_setup, name, getattr(source.page_setup, name))
        fitting = source.sheet_properties.pageSetUpPr
        sheet.sheet_properties.pageSetUpPr.fitToPage = (fitting and fitting.fitToPage) or self._spills_over()
        sheet.page_setup.fitToHeight = 0  # a long list on one page would be illegible
        titles = [int(row) for row in re.findall(r"\d+", source.print_title_rows or "")]
        if not titles or titles[-1] >= self._old.body_first:
            titles = [self._old.heading_first, self._old.heading_last]
        sheet.print_title_rows = f"{titles[0]}:{titles[-1]}"
        sheet.print_title_cols = source.print_title_cols
        if areas := re.findall(r"[A-Z]+\d+:[A-Z]+\d+", source.print_area.replace("$", "").rpartition("!")[2]):
            (area,) = MultiCellRange(areas[0]).ranges
            sheet.print_area = f"{name_cell(1, area.min_col)}:{name_cell(self._last[0], area.max_col)}"
        sheet.sheet_view.showGridLines = source.sheet_view.showGridLines
        if source.sheet_view.pane and source.sheet_view.pane.state:
            sheet.freeze_panes = name_cell(self._old.heading_last + 1, 1)

"""Fill a stored table with records."""

from collections.abc import Mapping, Sequence
from copy import copy
from datetime import date
from io import BytesIO
from typing import Any
from zipfile import ZipFile

from lxml import etree

from micro_projects.reports.office_tables import figures, formulas, texts
from micro_projects.reports.office_tables.figures import Cells, Record, Value
from micro_projects.reports.office_tables.grid import read_grid
from micro_projects.reports.office_tables.layout import list_spans
from micro_projects.reports.office_tables.meanings import UNITS
from micro_projects.reports.office_tables.opening import open_workbook
from micro_projects.reports.office_tables.setup import Column, Setup
from micro_projects.reports.office_tables.stacking import Stack, iter_margin_texts, name_cell
from micro_projects.reports.spreadsheet import MAX_ROW_POINTS, count_lines, write_text
from micro_projects.tables.reproducible_output import pin_timestamps

_LINE_SPACING = 1.4
_DEFAULT_FONT_SIZE = 11


def fill(
    body: bytes, setup: Setup, records: Sequence[Record], since: date, values: Mapping[str, str]
) -> bytes:
    """List the records from the day `since`; earlier ones give the opening balance and the year's totals.

    `values` are those of the placeholders. A list without records keeps one empty row.
    """
    opened = open_workbook(body)
    source = opened.book.active
    earlier = [record for record in records if record.day < since]
    listed = [record for record in records if record.day >= since]
    rows = figures.compute_rows(setup, listed)
    closing = figures.compute_balance(setup, records)
    summaries = {
        "opening": figures.compute_balance(setup, earlier),
        "total": figures.compute_total(setup, listed, rows) | closing,
        "closing": closing,
    }
    if "cumulative" in setup.layout.summaries:
        summaries["cumulative"] = (
            figures.compute_total(setup, records, figures.compute_rows(setup, records)) | closing
        )
    done = sum(record.values.get("tick_done") is not None for record in listed)
    values = {**values, "条数": str(len(listed)), "完工数": str(done)}  # zh only
    values |= figures.describe_totals(setup, summaries["total"])
    stack = Stack(source, read_grid(source), setup.layout, max(len(rows), 1))
    stack.copy_frame(_fill_texts(stack, values))
    writer = _Writer(stack, setup, [*rows, *summaries.values()])
    writer.write_body(rows or [{}])
    for name, row in stack.layout.summaries.items():
        writer.write_summary(row, setup.layout.summaries[name], summaries[name], has_formulas=name == "total")
    stack.copy_highlighting(list(setup.words.values()))
    for rule in source.data_validations.dataValidation:
        (cells,) = rule.sqref.ranges
        rule.sqref = stack.name_body(cells.min_col, cells.max_col)
        stack.sheet.add_data_validation(rule)
    for picture in opened.pictures[source.title]:
        stack.sheet.add_image(picture)
    return _save(stack.finish(texts.fill(source.title, values)), writer.results)


def _fill_texts(stack: Stack, values: Mapping[str, str]) -> dict[str, str]:
    escaped = {name: value.replace("&", "&&") for name, value in values.items()}  # & begins a footer's codes
    return {
        **{name_cell(*cell): texts.fill(text, values) for cell, text in stack.grid.texts.items()},
        **{key: texts.fill(part.text, escaped) for key, part in iter_margin_texts(stack.source) if part.text},
    }


class _Writer:
    def __init__(self, stack: Stack, setup: Setup, all_cells: Sequence[Cells]) -> None:
        self._stack, self._models = stack, setup.layout.body
        self._filled = {column.index: (column, meaning) for column, meaning in setup.list_filled()}
        self._spans = list_spans(stack.grid, self._models[0], stack.columns)
        self.results: dict[str, Value] = {}
        """Of the formulas, by cell."""
        rounded = {
            column.index
            for column in setup.columns
            if column.unit and not UNITS[column.unit].is_shown_exactly
        }
        self._formats = {
            index: figures.choose_format(
                stack.source.cell(self._models[0], index).number_format,
                column,
                meaning,
                [cells.get(other) for other in _list_alike(column, setup) for cells in all_cells],
                rounds=index in rounded or bool(rounded & formulas.list_inputs(column.formula)),
            )
            for index, (column, meaning) in self._filled.items()
        }

    def write_body(self, rows: Sequence[Cells]) -> None:
        stack = self._stack
        usual, closing = (
            {index: self._get_style(row, index) for index in stack.columns} for row in self._models
        )
        least = (
            stack.source.row_dimensions[self._models[0]].height or stack.source.sheet_format.defaultRowHeight
        )
        room = self._measure_columns()
        for row, cells in enumerate(rows, stack.layout.body_first):
            for index, style in (closing if row == stack.layout.body_last else usual).items():
                stack.sheet.cell(row, index).style = style
            for index, value in cells.items():
                column = self._filled[index][0]
                formula = formulas.spell(column.formula, row) if column.meaning == "formula" else ""
                self._write(row, index, value, formula)
            heights = (
                count_lines(value, room[index][0]) * room[index][1] * _LINE_SPACING + 3
                for index, value in cells.items()
                if isinstance(value, str)
            )
            stack.sheet.row_dimensions[row].height = min(max((least or 15, *heights)), MAX_ROW_POINTS)
        stack.merge_in_each_row(self._spans)

    def write_summary(self, row: int, model_row: int, cells: Cells, *, has_formulas: bool) -> None:
        """Write into the cells that the row's label leaves free."""
        for index, value in cells.items():
            area = self._stack.grid.get_area(model_row, index)
            if value is None or area.left != index or self._stack.grid.get_shown(model_row, index):
                continue
            column, meaning = self._filled[index]
            formula = formulas.spell(column.formula, row) if column.meaning == "formula" else ""
            if figures.is_added(column, meaning):
                formula = f"=SUM({self._stack.name_body(index, index)})"
            self._stack.sheet.cell(row, index).style = self._get_style(model_row, index)
            self._write(row, index, value, formula if has_formulas else "")

    def _write(self, row: int, index: int, value: Value, formula: str) -> None:
        cell = self._stack.sheet.cell(row, index)
        if formula and value is not None:
            cell.value, self.results[cell.coordinate] = formula, value
        elif isinstance(value, str):
            write_text(cell, value)
        else:
            cell.value = value

    def _get_style(self, model_row: int, index: int) -> str:
        """Text wraps, and a number shrinks rather than print as ###, so that no column needs another width."""
        model = self._stack.source.cell(model_row, index)
        if index not in self._filled:
            return self._stack.get_style(model)
        alignment, is_text = copy(model.alignment), self._filled[index][1].kind == "text"
        alignment.wrap_text, alignment.shrink_to_fit = is_text, not is_text
        alignment.vertical = alignment.vertical or "center"
        return self._stack.get_style(model, alignment=alignment, number_format=self._formats[index])

    def _measure_columns(self) -> dict[int, tuple[int, float]]:
        """Return how many half-width characters fit into a line of each cell, and its font's size."""
        source = self._stack.source
        room = {}
        for span in self._spans:
            points = sum(map(self._stack.measure_column, span))
            size = source.cell(self._models[0], span.start).font.sz or _DEFAULT_FONT_SIZE
            room[span.start] = max(int(2 * (points - 2) / size), 2), size
        return room


def _list_alike(column: Column, setup: Setup) -> list[int]:
    """Return the columns that get the same decimals as this one: all amounts in its unit."""
    return [
        other.index
        for other in setup.columns
        if other is column or (column.unit and other.unit == column.unit)
    ]


def _save(book: Any, results: Mapping[str, Value]) -> bytes:
    """Save with each formula's result, for which openpyxl has no place."""
    saved, output = BytesIO(), BytesIO()
    book.save(saved)
    with ZipFile(saved) as parts, ZipFile(output, "w") as archive:
        for name in parts.namelist():
            is_sheet = name == book.active.path.lstrip("/")
            archive.writestr(name, _add_results(parts.read(name), results) if is_sheet else parts.read(name))
    return pin_timestamps(output)


def _add_results(xml: bytes, results: Mapping[str, Value]) -> bytes:
    sheet = etree.fromstring(xml)
    for formula in sheet.iterfind("{*}sheetData/{*}row/{*}c/{*}f"):
        cell = formula.getparent()
        result = results[cell.get("r")]
        cell.set("t", "str" if isinstance(result, str) else "n")
        cell.find("{*}v").text = result if isinstance(result, str) else f"{result:f}"
    return bytes(etree.tostring(sheet, encoding="UTF-8", standalone=True))

"""Make the copy of an uploaded table that is stored: its frame, the texts that the clerk kept and two empty rows."""

from collections import Counter
from collections.abc import Collection, Mapping
from copy import copy
from dataclasses import replace
from typing import Any

from micro_projects.reports.office_tables import formulas
from micro_projects.reports.office_tables.meanings import VOCABULARIES
from micro_projects.reports.office_tables.setup import Setup
from micro_projects.reports.office_tables.stacking import SHEET_NAME, Stack
from micro_projects.reports.office_tables.surroundings import Surroundings
from micro_projects.reports.office_tables.survey import Survey
from micro_projects.tables.reproducible_output import to_xlsx_bytes


def empty(
    surroundings: Surroundings, setup: Setup, texts: Mapping[str, str], pictures: Collection[str]
) -> tuple[bytes, Setup]:
    """Return the workbook and its set-up. The second row is the model for a list's last, whose line may be heavier."""
    from openpyxl.worksheet.datavalidation import DataValidation

    survey = surroundings.survey
    stack = Stack(survey.sheet, survey.grid, setup.layout, 2)
    stack.copy_frame(surroundings.fixed_texts | dict(texts))
    _add_model_rows(stack, survey)
    stack.copy_highlighting(list(setup.words.values()))
    for column in setup.columns:
        if column.formula:
            for row in stack.layout.body:
                stack.sheet.cell(row, column.index).value = formulas.spell(column.formula, row)
        if column.meaning in VOCABULARIES and (offered := survey.list_offered(column.index)):
            choices = '"{}"'.format(",".join(offered).replace('"', "")[:250])
            cells = stack.name_body(column.index, column.index)
            stack.sheet.add_data_validation(DataValidation("list", choices, allow_blank=True, sqref=cells))
    for key in pictures:
        picture = surroundings.pictures[key]
        picture.anchor.pic = None  # its description and link
        stack.sheet.add_image(picture)
    return to_xlsx_bytes(stack.finish(texts.get(SHEET_NAME, ""))), replace(setup, layout=stack.layout)


def _add_model_rows(stack: Stack, survey: Survey) -> None:
    source, (first, last) = survey.sheet, stack.layout.body
    rows = [row for row in survey.plain_rows if row not in survey.grid.hidden_rows] or survey.plain_rows
    rows = rows[:1] if survey.is_stored else rows
    heights = [height for row in rows if (height := source.row_dimensions[row].height)]
    for row in (first, last):
        stack.sheet.row_dimensions[row].height = min(heights) if len(heights) == len(rows) else None
    is_ruled = any((row, column) in survey.grid.framed for row in rows for column in survey.width)
    for column in survey.width:
        model = _find_usual_cell(survey, rows, column)
        border = copy((model if is_ruled else source.cell(survey.layout.heading_last, column)).border)
        stack.sheet.cell(first, column).style = stack.get_style(model, border=border)
        foot, closing = source.cell(survey.layout.body_last, column).border.bottom, copy(border)
        closing.bottom = foot if foot and foot.style else border.bottom
        stack.sheet.cell(last, column).style = stack.get_style(model, border=closing)
    stack.merge_in_each_row(survey.spans)


def _find_usual_cell(survey: Survey, rows: Collection[int], column: int) -> Any:
    """Return a cell with the column's commonest style, so that a row that somebody highlighted is not the model."""
    own = [row for row in rows if survey.grid.get_area(row, column).top == row] or rows
    cells = [survey.sheet.cell(row, column) for row in own]
    counts = Counter(cell.style_id for cell in cells)
    # Of equals, one without a fill, and not the first, whose upper line may be the heading's.
    return max(cells, key=lambda cell: (counts[cell.style_id], not cell.fill.fill_type, cell is not cells[0]))

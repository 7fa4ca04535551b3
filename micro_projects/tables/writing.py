"""Export tables as CSV or XLSX so that spreadsheets keep text, including long numbers, as text."""

from __future__ import annotations

import csv
import io
from collections.abc import Iterable, Sequence
from decimal import Decimal

from micro_projects.kernel.money import Money
from micro_projects.tables import rows
from micro_projects.tables.reproducible_output import to_xlsx_bytes

Cell = str | Money
LONGEST = 11
"""Longest digit string that a spreadsheet shows without rounding or scientific notation."""
WIDEST = 48


def as_csv(headings: Sequence[str], rows: Iterable[Sequence[Cell]], encoding: str = "gb18030") -> bytes:
    """Return the rows as CSV.

    Escape formulas; Chinese software expects GB18030, and a tab keeps long numbers as text.
    """
    out = io.StringIO(newline="")
    writer = csv.writer(out)
    writer.writerow(headings)
    for row in rows:
        writer.writerow([cell.plain() if isinstance(cell, Money) else _escape_csv_text(cell) for cell in row])
    return out.getvalue().encode(encoding)


def _escape_csv_text(cell: str) -> str:
    """Escape a CSV text cell so that it is read as neither a formula nor a long number."""
    return f"\t{cell}" if cell.isdigit() and len(cell) > LONGEST else rows.escape_formula(cell)


def as_xlsx(headings: Sequence[str], rows: Iterable[Sequence[Cell]]) -> bytes:
    """Return the rows as an XLSX file, with strings as text cells and `Money` as numbers."""
    return _build_workbook(headings, list(rows))


def _build_workbook(headings: Sequence[str], rows: Sequence[Sequence[Cell]]) -> bytes:
    import openpyxl
    from openpyxl.utils import get_column_letter

    book = openpyxl.Workbook()
    sheet = book.active
    widths = [0] * len(headings)
    for number, row in enumerate((headings, *rows), 1):
        for column, value in enumerate(row, 1):
            cell = sheet.cell(number, column)
            if isinstance(value, Money):
                cell.value = Decimal(value.plain())
                cell.number_format = "0.00"
            else:
                cell.value = value
                cell.data_type = "s"
                cell.number_format = "@"
            text = value.plain() if isinstance(value, Money) else value
            widths[column - 1] = max(
                widths[column - 1], sum(2 if ord(char) > 255 else 1 for char in text) + 2
            )
    for column, size in enumerate(widths, 1):
        sheet.column_dimensions[get_column_letter(column)].width = min(size, WIDEST)
    sheet.freeze_panes = "A2"
    return to_xlsx_bytes(book)

"""Parsing of imported tables: spreadsheets, text files and pasted rows.

Declare the expected columns as a `Table` (`columns.py`), load the file with `read_workbook` (`loading.py`), and
get rows and errors from `read` (`reading.py`, the file to read first). `cell_types.py` parses cells; `guessing.py`
matches unknown headings; `choices.py` holds the user's corrections; `row_kinds.py` leaves rows out by a status or
type; `writing.py` exports.
"""

from micro_projects.tables.choices import Choices, Layout
from micro_projects.tables.columns import Column, Kind, Table
from micro_projects.tables.loading import read_workbook
from micro_projects.tables.reading import Note, ParsedTable, read
from micro_projects.tables.workbook import LARGEST, Sheet, Workbook

__all__ = [
    "LARGEST",
    "Choices",
    "Column",
    "Kind",
    "Layout",
    "Note",
    "ParsedTable",
    "Sheet",
    "Table",
    "Workbook",
    "read",
    "read_workbook",
]

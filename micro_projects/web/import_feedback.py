"""Present import results to the user: previews, translated errors and column mapping."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from flask_babel import gettext as _
from wtforms.validators import ValidationError

from micro_projects.tables import Choices, Kind, Note, ParsedTable, Table
from micro_projects.tables.columns import CellError, ColumnFormat
from micro_projects.tables.rows import Fault, format_rows
from micro_projects.web.import_choices import TOLD, read_column_choices, read_command_choices
from micro_projects.web.import_questions import MOST_ASKED, ColumnQuestions, HasUnread, build_column_questions

__all__ = [
    "MOST_ASKED",
    "TOLD",
    "ColumnQuestions",
    "HasUnread",
    "build_column_questions",
    "read_column_choices",
    "read_command_choices",
]

FIRST = 5
"""Number of rows in the preview."""


@dataclass(frozen=True, slots=True)
class ImportPreview:
    """The first parsed rows of a table, shown before the import is confirmed."""

    headings: list[str]
    rows: list[tuple[int, list[str]]]
    notes: list[str]
    asked: ColumnQuestions | None = None


def build_preview(
    read: ParsedTable,
    table: Table,
    said: Mapping[str, str] | None = None,
    faults: Sequence[Fault] | None = None,
) -> ImportPreview:
    """Return the first rows, notes and questions of a parsed table.

    `said` holds the user's choices; `faults` replaces the table's own if the importer found more.
    """
    columns = [column for column in table.columns if column.key in read.written]
    rows = [
        (row.line, [_format_cell(row.cells[column.key], column.kind) for column in columns])
        for row in read.rows[:FIRST]
    ]
    notes = [note(warning) for warning in read.notes]
    return ImportPreview(
        [column.heading for column in columns],
        rows,
        notes,
        build_column_questions(table, read, Choices.of(said), faults),
    )


def format_faults(faults: Iterable[Fault], sheet: str = "") -> list[str]:
    """Return row errors as translated lines, one for all the rows that have the same error."""
    groups: dict[tuple[str, str, str], tuple[Fault, list[int]]] = {}
    for error in faults:
        # The cell's text does not distinguish errors whose message does not quote it.
        quoted_values = [value for name, value in error.facts.items() if f"%({name})" in error.why]
        groups.setdefault((error.sheet, error.why, repr(quoted_values)), (error, []))[1].append(error.line)
    return [
        locate_message(_translate_and_fill(error.why, error.facts), lines, error.sheet or sheet)
        for error, lines in groups.values()
    ]


def locate_message(why: str, lines: Iterable[int], sheet: str = "") -> str:
    """Prefix a translated message with its sheet and rows; row 0 stands for the whole sheet."""
    rows = format_rows(sorted(set(lines) - {0}))
    if rows and sheet:
        return str(_("“%(sheet)s”第 %(rows)s 行：%(why)s", sheet=sheet, rows=rows, why=why))
    if sheet:
        return str(_("“%(sheet)s”：%(why)s", sheet=sheet, why=why))
    return str(_("第 %(rows)s 行：%(why)s", rows=rows, why=why)) if rows else why


def fault(fault: Fault) -> str:
    return str(_("第 %(line)d 行：%(why)s", line=fault.line, why=_translate_and_fill(fault.why, fault.facts)))


def note(one: Note) -> str:
    return _translate_and_fill(one.why, one.facts)


def _format_cell(value: Any, kind: Kind) -> str:
    if isinstance(value, str) and value in kind.words:
        return kind.words[value]
    if isinstance(value, bool):
        return str(_("是") if value else _("否"))
    return value.isoformat() if isinstance(value, date) else "" if value is None else str(value)


class CellValidator:
    """Validator that parses a field with a table cell type, replacing its data or reporting the cell error."""

    def __init__(self, kind: Kind) -> None:
        self.kind = kind

    def __call__(self, form: Any, field: Any) -> None:
        if not field.data:
            return
        heading = str(field.label.text)
        try:
            field.data = self.kind.read(field.data, ColumnFormat(heading, typed=True))
        except CellError as error:
            raise ValidationError(
                _translate_and_fill(error.why, {"column": heading, **error.facts})
            ) from error


def _translate_and_fill(msgid: str, facts: Mapping[str, Any]) -> str:
    text = str(_(msgid))
    return text % dict(facts) if facts else text

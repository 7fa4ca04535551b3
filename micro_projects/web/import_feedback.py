"""Present import results to the user: previews, translated errors and column mapping."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, Protocol

import click
from flask import request
from flask_babel import gettext as _
from wtforms.validators import ValidationError

from micro_projects.kernel.refusal import Refused
from micro_projects.tables import Kind, Note, Read, Table
from micro_projects.tables.columns import CellError, ColumnFormat
from micro_projects.tables.rows import Fault

FIRST = 5
"""Number of rows in the preview."""
MOST_ASKED = 30
"""Maximum number of headings the user is asked to map."""


@dataclass(frozen=True, slots=True)
class ColumnQuestions:
    """Unrecognised headings and the columns the user can map them to."""

    headings: Sequence[str]
    columns: Sequence[tuple[str, str]]
    """Key and heading of each column of the table."""
    told: Mapping[str, str]
    """The mapping chosen so far, from heading to column key."""


@dataclass(frozen=True, slots=True)
class ImportPreview:
    """The first parsed rows of a table, shown before the import is confirmed."""

    headings: list[str]
    rows: list[tuple[int, list[str]]]
    notes: list[str]
    asked: ColumnQuestions | None = None


def build_preview(read: Read, table: Table, said: Mapping[str, str] | None = None) -> ImportPreview:
    """Return the first rows, notes and column questions of a parsed table; `said` is the user's column mapping."""
    columns = [column for column in table.columns if column.key in read.written]
    rows = [
        (row.line, [_cell(row.cells[column.key], column.kind) for column in columns])
        for row in read.rows[:FIRST]
    ]
    notes = [note(one) for one in read.notes]
    return ImportPreview(
        [column.heading for column in columns], rows, notes, build_column_questions(table, read, said or {})
    )


def read_column_choices(table: Table) -> dict[str, str]:
    """Return the submitted mapping from heading to column key; "" means that the column is ignored."""
    keys = {"", *(column.key for column in table.columns)}
    said = zip(request.form.getlist("heading"), request.form.getlist("column"), strict=False)
    return {heading: key for heading, key in said if key in keys}


TOLD = click.option(
    "--column",
    "columns",
    multiple=True,
    metavar="HEADING=COLUMN",
    help="Map a heading in the file to a template column; an empty COLUMN ignores it. Repeatable.",
)


def told_in(table: Table, columns: Sequence[str]) -> dict[str, str]:
    """Parse ``--column HEADING=COLUMN`` options into a mapping from heading to column key.

    Raises `click.BadParameter` for an invalid one.
    """
    keys = {"": "", **{column.heading: column.key for column in table.columns}}
    said = {}
    for one in columns:
        heading, _, column = one.rpartition("=")
        if not heading or column not in keys:
            raise click.BadParameter(f"{one}: not HEADING=COLUMN with one of {', '.join(filter(None, keys))}")
        said[heading] = keys[column]
    return said


class HasUnread(Protocol):
    """A parse result that reports unrecognised headings."""

    @property
    def unread(self) -> Sequence[str]:
        """Return the unrecognised headings."""


def build_column_questions(
    table: Table, found: HasUnread | Refused, said: Mapping[str, str]
) -> ColumnQuestions | None:
    """Return the unrecognised or already mapped (`said`) headings to ask the user about, or None if there are none."""
    unread = found.facts.get("headings", ()) if isinstance(found, Refused) else found.unread
    headings = list(dict.fromkeys((*said, *unread)))[:MOST_ASKED]
    return ColumnQuestions(headings, [(c.key, c.heading) for c in table.columns], said) if headings else None


def fault(fault: Fault) -> str:
    """Return a row error as translated text with its row number."""
    return str(_("第 %(line)d 行：%(why)s", line=fault.line, why=_filled(fault.why, fault.facts)))


def note(one: Note) -> str:
    """Return an import note as translated text."""
    return _filled(one.why, one.facts)


def _cell(value: Any, kind: Kind) -> str:
    """Format a parsed cell value for the preview."""
    if isinstance(value, str) and value in kind.words:
        return kind.words[value]
    if isinstance(value, bool):
        return str(_("是") if value else _("否"))
    return value.isoformat() if isinstance(value, date) else "" if value is None else str(value)


class Reads:
    """Validator that parses a field with a table cell type, replacing its data or reporting the cell error."""

    def __init__(self, kind: Kind) -> None:
        """Create a validator that parses a form field like an imported table cell of type `kind`."""
        self.kind = kind

    def __call__(self, form: Any, field: Any) -> None:
        """Validate a non-empty form field by parsing it like an imported table cell, and replace its data with the
        result.
        """
        if not field.data:
            return
        heading = str(field.label.text)
        try:
            field.data = self.kind.read(field.data, ColumnFormat(heading, typed=True))
        except CellError as wrong:
            raise ValidationError(_filled(wrong.why, {"column": heading, **wrong.facts})) from wrong


def _filled(why: str, facts: Mapping[str, Any]) -> str:
    """Translate a message and fill its placeholders with `facts`."""
    said = str(_(why))
    return said % dict(facts) if facts else said

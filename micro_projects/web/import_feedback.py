"""What the reader of tables found, in the words of whoever looks at it."""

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
"""Rows that show whether the columns were understood."""
MOST_ASKED = 30
"""Headings that a person is asked about."""


@dataclass(frozen=True, slots=True)
class ColumnQuestions:
    """Headings that the program does not know, and what a person may say that they are."""

    headings: Sequence[str]
    columns: Sequence[tuple[str, str]]
    """Key and heading of each column of the table."""
    told: Mapping[str, str]
    """What was said already."""


@dataclass(frozen=True, slots=True)
class ImportPreview:
    """The beginning of a table as it was understood, before it is taken over."""

    headings: list[str]
    rows: list[tuple[int, list[str]]]
    notes: list[str]
    asked: ColumnQuestions | None = None


def build_preview(read: Read, table: Table, said: Mapping[str, str] | None = None) -> ImportPreview:
    """The first rows by column, and what a person should know."""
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
    """What the person said that columns are: heading → key, or nothing where it is left out."""
    keys = {"", *(column.key for column in table.columns)}
    said = zip(request.form.getlist("heading"), request.form.getlist("column"), strict=False)
    return {heading: key for heading, key in said if key in keys}


TOLD = click.option(
    "--column",
    "columns",
    multiple=True,
    metavar="HEADING=COLUMN",
    help="What a heading of the file is, as the sample calls it; nothing behind = leaves the column out.",
)


def told_in(table: Table, columns: Sequence[str]) -> dict[str, str]:
    """The same as said on the command line (`TOLD`)."""
    keys = {"": "", **{column.heading: column.key for column in table.columns}}
    said = {}
    for one in columns:
        heading, _, column = one.rpartition("=")
        if not heading or column not in keys:
            raise click.BadParameter(f"{one}: not HEADING=COLUMN with one of {', '.join(filter(None, keys))}")
        said[heading] = keys[column]
    return said


class HasUnread(Protocol):
    """Whatever was read, as far as its headings were understood."""

    @property
    def unread(self) -> Sequence[str]:
        """Those that were not."""


def build_column_questions(
    table: Table, found: HasUnread | Refused, said: Mapping[str, str]
) -> ColumnQuestions | None:
    """What is left to be said of a file's columns; nothing when every heading was understood."""
    unread = found.facts.get("headings", ()) if isinstance(found, Refused) else found.unread
    headings = list(dict.fromkeys((*said, *unread)))[:MOST_ASKED]
    return ColumnQuestions(headings, [(c.key, c.heading) for c in table.columns], said) if headings else None


def fault(fault: Fault) -> str:
    """What is wrong with a row, and which."""
    return str(_("第 %(line)d 行：%(why)s", line=fault.line, why=_filled(fault.why, fault.facts)))


def note(one: Note) -> str:
    """What a person should know before the rows are taken over."""
    return _filled(one.why, one.facts)


def _cell(value: Any, kind: Kind) -> str:
    if isinstance(value, str) and value in kind.words:
        return kind.words[value]
    if isinstance(value, bool):
        return str(_("是") if value else _("否"))
    return value.isoformat() if isinstance(value, date) else "" if value is None else str(value)


class Reads:
    """For a form's field: its text becomes what a table's cell of this kind gives, or it says what is wrong."""

    def __init__(self, kind: Kind) -> None:
        self.kind = kind

    def __call__(self, form: Any, field: Any) -> None:
        if not field.data:
            return
        heading = str(field.label.text)
        try:
            field.data = self.kind.read(field.data, ColumnFormat(heading, typed=True))
        except CellError as wrong:
            raise ValidationError(_filled(wrong.why, {"column": heading, **wrong.facts})) from wrong


def _filled(why: str, facts: Mapping[str, Any]) -> str:
    said = str(_(why))
    return said % dict(facts) if facts else said

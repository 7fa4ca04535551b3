"""Read the user's choices about an import file from the submitted form or the command line."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import zip_longest

import click
from flask import has_app_context, request

from micro_projects.kernel.import_flags import add_import_flags, get_flag
from micro_projects.kernel.text import clean_line
from micro_projects.tables import Choices, Table
from micro_projects.tables.choices import READ, SKIP
from micro_projects.tables.columns import normalize_heading
from micro_projects.tables.row_kinds import SORTING, SORTING_HEADING
from micro_projects.web.import_memory import load_choices

TOLD = add_import_flags
NOTHING = "-"
"""The answer that empties a cell; an empty answer means that the question is still open."""


def read_column_choices(table: Table) -> Choices:
    """Return the choices in the submitted form; for a newly uploaded file, with the remembered ones."""
    form = request.form
    columns = {
        heading: key
        for heading, key in _read_changed("heading", "column", "proposed")
        if key in ("", *table.by_key)
    }
    if any(request.files.values()) or form.get("pasted"):
        # The answers in a reviewed form are about the previous file.
        return Choices({} if "reviewed" in form else columns, remembered=load_choices(table))
    if form.getlist("heading_row_before") not in ([], form.getlist("heading_row")):
        # Columns that were ignored for want of a heading may have one now.
        columns = {heading: key for heading, key in columns.items() if key or "@" not in heading}
    values: dict[str, dict[str, str]] = {}
    for key, old, new in zip(*map(form.getlist, ("value_column", "value_from", "value_to")), strict=False):
        if answer := clean_line(new):
            values.setdefault(key, {})[old] = "" if answer == NOTHING else answer
    sheets = dict(_read_changed("sheet", "sheet_kind", "sheet_proposed"))
    return Choices(
        columns,
        {form["only_sheet"]: READ} if form.get("only_sheet") else sheets,
        values,
        dict(zip(form.getlist("sheet"), form.getlist("skip_rows"), strict=False)),
        dict(zip(form.getlist("sheet"), form.getlist("heading_row"), strict=False)),
        form.get("hidden_rows", ""),
        # A preview's forms carry what it recalled, so that the user can undo it.
        load_choices(table) if "token" in form and "reviewed" not in form else {},
    )


def _read_changed(*fields: str) -> Iterator[tuple[str, str]]:
    """Yield (name, answer) from three parallel form fields, where the answer differs from the proposed one."""
    for name, answer, proposed in zip_longest(*map(request.form.getlist, fields)):
        if name is not None and answer is not None and answer != proposed:
            yield name, answer


def read_command_choices(table: Table, columns: Sequence[str], place: str = "") -> Choices:
    """Return the choices in the running command's flags, with those remembered for the area code `place`."""
    choices = parse_flags(table, columns)
    return replace(choices, remembered=load_choices(table, place)) if has_app_context() else choices


def parse_flags(table: Table, columns: Sequence[str]) -> Choices:
    """Return the choices in the running command's flags. Raises `click.BadParameter` for an invalid one."""
    known_headings = ", ".join(column.heading for column in table.columns)
    keys = {"": "", **{name: key for name, (key, _) in table.names.items()}}
    keys_by_heading = {}
    for argument in columns:
        heading, _, column = argument.rpartition("=")
        _require_valid_flag(
            heading and normalize_heading(column) in keys,
            f"{argument}: not HEADING=COLUMN with one of {known_headings}",
        )
        keys_by_heading[heading] = keys[normalize_heading(column)]
    values: dict[str, dict[str, str]] = {}
    for argument in get_flag("--value"):
        column, _, change = argument.partition(":")
        old, equals, new = change.rpartition("=")
        key = SORTING if column == SORTING_HEADING else keys.get(normalize_heading(column), "")
        _require_valid_flag(key and equals, f"{argument}: not COLUMN:OLD=NEW with one of {known_headings}")
        values.setdefault(key, {})[clean_line(old)] = clean_line(new)
    sheets = (argument.partition("=") for argument in get_flag("--sheet"))
    heading_rows = _group_by_sheet("--heading-row")
    hidden = "".join(get_flag("--hidden-rows"))
    _require_valid_flag(
        all(map(str.isdecimal, heading_rows.values())), "--heading-row takes one row number per sheet"
    )
    _require_valid_flag(hidden in ("", READ, SKIP), "--hidden-rows is skip or read")
    kinds = {name: kind if equals else READ for name, equals, kind in sheets}
    return Choices(keys_by_heading, kinds, values, _group_by_sheet("--skip-row"), heading_rows, hidden)


def _group_by_sheet(flag: str) -> dict[str, str]:
    """Return a flag's ``[SHEET!]ROWS`` values, joined by sheet name."""
    rows: dict[str, list[str]] = {}
    for argument in get_flag(flag):
        sheet, _, numbers = argument.rpartition("!")
        rows.setdefault(sheet, []).append(numbers)
    return {sheet: ",".join(numbers) for sheet, numbers in rows.items()}


def _require_valid_flag(condition: object, message: str) -> None:
    if not condition:
        raise click.BadParameter(message)

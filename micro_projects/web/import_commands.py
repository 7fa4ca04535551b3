"""Print an import's notes and errors on the command line, with the flags that settle open questions."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from shlex import quote

import click

from micro_projects.kernel.refusal import Refused
from micro_projects.tables import ParsedTable, Table
from micro_projects.tables.reading import NO_HEADING
from micro_projects.tables.rows import Fault
from micro_projects.web.errors import format_refusal
from micro_projects.web.import_feedback import format_faults, note
from micro_projects.web.import_questions import ColumnQuestions, build_column_questions

MOST_LISTED = 20


@contextmanager
def explain_refusal(table: Table) -> Iterator[None]:
    """If the block refuses a file for a reason that flags can settle, print both and exit with code 2."""
    try:
        yield
    except Refused as refused:
        flags = suggest_flags(build_column_questions(table, refused, {}))
        if not flags:
            raise
        click.echo("\n".join([format_refusal(refused), *flags]), err=True)
        sys.exit(2)


def report_reading(table: Table, read: ParsedTable, faults: Sequence[Fault]) -> None:
    """Print a table's notes and guesses, then stop if there are faults."""
    for warning in read.notes:
        click.echo(note(warning), err=True)
    stop_at_faults(faults, build_column_questions(table, read, {}, faults))


def stop_at_faults(faults: Sequence[Fault], asked: ColumnQuestions | None) -> None:
    """If there are faults, print them grouped, with the flags that settle them, and exit with code 2."""
    if faults:
        lines = format_faults(sorted(faults, key=lambda fault: fault.line), asked.sheet if asked else "")
        click.echo("\n".join([*lines, *suggest_flags(asked, faults)]), err=True)
        sys.exit(2)


def suggest_flags(asked: ColumnQuestions | None, faults: Sequence[Fault] = ()) -> list[str]:
    """Return an indented line for each flag that could settle an open question."""
    if asked is None:
        return []
    flags = list(_suggest_mapping(asked)) if asked.unmapped else []
    for question in asked.values:
        if not question.answer:
            options = f"  NEW: {', '.join(question.options[:MOST_LISTED])}" if question.options else ""
            flags.append(f"--value {quote(f'{question.column}:{question.value}=NEW')}{options}")
    flags += [
        f"--column @{fault.facts['cell'].rstrip('0123456789')}="
        for fault in faults
        if fault.why == NO_HEADING
    ]
    for sheet in dict.fromkeys(fault.sheet for fault in faults):
        if rows := sorted({fault.line for fault in faults if fault.sheet == sheet} - {0}):
            numbers = ",".join(map(str, rows)) if len(rows) <= MOST_LISTED else "ROWS"
            flags.append(f"--skip-row {quote(f'{sheet}!{numbers}') if sheet else numbers}")
    return [f"  {flag}" for flag in dict.fromkeys(flags)]


def _suggest_mapping(questions: ColumnQuestions) -> Iterator[str]:
    """Yield the flags that choose a sheet or map a column."""
    names = dict(questions.columns)
    columns = [column for layout in questions.layouts for column in layout.columns]
    for layout in questions.layouts:
        if not layout.kind:
            yield f"--sheet {quote(layout.sheet + ('=KIND' if layout.columns else ''))}"
        if layout.has_hidden_rows:
            yield "--hidden-rows read"
    for source_column in columns:
        if source_column.suggestion:
            yield f"--column {quote(f'{source_column.label}={names[source_column.suggestion]}')}"
    if unread := [
        source_column.label
        for source_column in columns
        if not source_column.key and not source_column.chosen and source_column.samples
    ]:
        column_names = ", ".join(questions.missing or [*names.values(), "or nothing to ignore it"])
        yield f"--column HEADING=COLUMN  HEADING: {', '.join(unread[:MOST_LISTED])}  COLUMN: {column_names}"

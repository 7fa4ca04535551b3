"""The flags that every import command shares. They are apart from the readers, so that the CLI starts quickly."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import click

_FLAGS = (
    (
        "--sheet",
        "NAME[=KIND]",
        "Read this sheet; NAME= ignores it. For `found`, KIND is places, staff or members.",
    ),
    ("--value", "COLUMN:OLD=NEW", "Read the value OLD as NEW; an empty OLD fills empty cells. Repeatable."),
    ("--skip-row", "[SHEET!]ROWS", "Leave out rows, such as 5 or 5,8-12. Repeatable."),
    ("--heading-row", "[SHEET!]ROW", "The row that has the headings; 0 if there is none."),
    ("--hidden-rows", "skip|read", "What to do with hidden, filtered and struck-out rows (default: skip)."),
)


def add_import_flags[Command: Callable[..., Any]](command: Command) -> Command:
    """Add the shared flags to a command. It receives ``--column`` as `columns`; `get_flag` returns the others."""
    for flag, metavar, text in reversed(_FLAGS):
        option = click.option(
            flag, multiple=True, metavar=metavar, help=text, expose_value=False, callback=_store_flag
        )
        command = option(command)
    return click.option(
        "--column",
        "columns",
        multiple=True,
        metavar="HEADING=COLUMN",
        help="Map a heading (or @C for column C) to a template column; an empty COLUMN ignores it. Repeatable.",
    )(command)


def _store_flag(context: click.Context, option: click.Parameter, values: tuple[str, ...]) -> None:
    context.meta[f"{__name__}{option.opts[0]}"] = values


def get_flag(flag: str) -> tuple[str, ...]:
    """Return the values that the running command was given for a shared flag."""
    context = click.get_current_context(silent=True)
    return tuple(context.meta.get(f"{__name__}{flag}", ())) if context else ()

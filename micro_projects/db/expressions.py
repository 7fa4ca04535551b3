"""Small SQL expressions shared by queries."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, cast

from sqlalchemy import ColumnElement, and_, false, func, literal_column, or_


def inline_literal(value: int | str) -> ColumnElement[Any]:
    """A number or a word of ours, written into the statement.

    Bound, and compared as in the condition of an `index_where`, it has SQLite plan the whole statement at every use.
    """
    return literal_column(str(value) if isinstance(value, int) else "'" + value.replace("'", "''") + "'")


def few_after(column: Any, since: Any) -> ColumnElement[bool]:
    """`column > since`, where the years before are many.

    Of a bound that it cannot see PostgreSQL expects a third of all rows, and reads them all; of a range, one in 200.
    """
    return and_(column > since, column < inline_literal("9999-01-01"))


def starts_with(column: Any, value: Any) -> ColumnElement[bool]:
    """`column.startswith`, for a value that is bound later: every character in it means itself."""
    return cast(ColumnElement[bool], func.substr(column, 1, func.length(value)) == value)


def in_or_below(column: Any, paths: Iterable[Any]) -> ColumnElement[bool]:
    """That the path in `column` is one of these places', or lies below one."""
    return or_(false(), *(starts_with(column, path) for path in paths))

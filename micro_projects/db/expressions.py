"""Small SQL expressions shared by queries."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, cast

from sqlalchemy import ColumnElement, Integer, and_, false, func, literal_column, or_
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement


def inline_literal(value: int | str) -> ColumnElement[Any]:
    """Return a trusted constant as an SQL literal rather than a bound parameter.

    SQLite replans a statement on every execution if a bound value is compared as in a partial index's condition.
    """
    return literal_column(str(value) if isinstance(value, int) else "'" + value.replace("'", "''") + "'")


def build_in_condition(column: str, codes: Iterable[str]) -> str:
    """Return the SQL condition that restricts `column` to trusted `codes`, for a check constraint."""
    return f"{column} IN ({', '.join(repr(str(code)) for code in codes)})"


def few_after(column: Any, since: Any) -> ColumnElement[bool]:
    """Return ``column > since`` with a far upper bound, for a date column in which few rows match.

    PostgreSQL estimates a third of all rows for an open range with a parameter, but one in 200 for a closed one.
    """
    return and_(column > since, column < inline_literal("9999-01-01"))


def starts_with(column: Any, value: Any) -> ColumnElement[bool]:
    """Return a prefix test that works with a bound parameter and, unlike LIKE, has no wildcards."""
    return cast(ColumnElement[bool], func.substr(column, 1, func.length(value)) == value)


def in_or_below(column: Any, paths: Iterable[Any]) -> ColumnElement[bool]:
    """Return the condition that the area path in `column` equals or lies below one of `paths`."""
    return or_(false(), *(starts_with(column, path) for path in paths))


class BytePosition(FunctionElement[int]):
    """Where the bytes of the second argument start in the first, counting from 1; 0 if they do not occur."""

    type = Integer()
    inherit_cache = True


@compiles(BytePosition)
def _compile_byte_position(element: BytePosition, compiler: SQLCompiler, **options: Any) -> str:
    function = "instr" if compiler.dialect.name == "sqlite" else "pg_catalog.position"
    return f"{function}({compiler.process(element.clauses, **options)})"

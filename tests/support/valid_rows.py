"""Generate rows that satisfy, or break one of, a table's check constraints, using SQLite as the solver.

Candidate values are the literals in the constraints and their neighbours.
"""

from __future__ import annotations

import re
import sqlite3
from collections.abc import Collection, Iterable
from functools import cache
from typing import Any

import sqlalchemy as sa

Row = dict[str, Any]
DAYS = ("2026-05-04 01:00:00", "2026-05-05 01:00:00", "2026-05-06 01:00:00")
LITERAL = re.compile(r"'([^']*)'")
NUMBER = re.compile(r"(?<![\w'])\d+(?![\w'])")


def checks(table: sa.Table) -> dict[str, str]:
    """Return the SQL of a table's check constraints, by name."""
    return {
        str(constraint.name): str(constraint.sqltext)
        for constraint in sorted(
            table.constraints, key=lambda constraint: str(constraint.name)
        )  # the same rows in every run
        if isinstance(constraint, sa.CheckConstraint) and constraint.name
    }


def _mentions_column(condition: str, column: str) -> bool:
    """Return whether a SQL condition mentions the column."""
    return re.search(rf"\b{column}\b", condition) is not None


def _candidate_values(column: sa.Column[Any], conditions: Iterable[str]) -> list[Any]:
    """Return the candidate values for a column, the default first."""
    kind, sql = column.type.python_type if not _custom_type_name(column) else None, " ".join(conditions)
    if isinstance(column.type, sa.Boolean):
        found: list[Any] = [0, 1]
    elif isinstance(column.type, sa.DateTime) or _custom_type_name(column) == "UtcDateTime":
        found = list(DAYS)
    elif isinstance(column.type, sa.Date):
        found = [day[:10] for day in DAYS]
    elif isinstance(column.type, sa.LargeBinary):
        found = [
            b"x",
            b"y",
            *(filler * int(n) for n in NUMBER.findall(sql) if int(n) < 100 for filler in (b"x", b"y")),
        ]
    elif isinstance(column.type, sa.JSON):
        found = ["{}"]
    elif kind is str:
        sizes = {int(n) for n in NUMBER.findall(sql) if "length" in sql and int(n) < 100}
        found = [*LITERAL.findall(sql), "X", "x", "", *(filler * size for size in sizes for filler in "xy")]
    else:
        beside = {int(n) + more for n in NUMBER.findall(sql) for more in (-1, 0, 1)}
        found = [1, 2, 3, 0, -1, *sorted(beside - {1, 2, 3, 0, -1})]
    return [*found, None] if column.nullable else found


def _custom_type_name(column: sa.Column[Any]) -> str:
    """Return the name of the column's type if it is one of the application's own, otherwise an empty string."""
    return type(column.type).__name__ if type(column.type).__name__ in ("UtcDateTime", "MoneyType") else ""


@cache
def _memory() -> sqlite3.Connection:
    """Return the shared in-memory SQLite connection used as the solver."""
    return sqlite3.connect(":memory:")


def row(table: sa.Table, *wanted: str, against: str = "") -> Row:
    """Return a row that satisfies the SQL conditions `wanted` and all constraints, but breaks the one named
    `against`.
    """
    conditions = checks(table)
    broken = conditions.pop(against, "")
    all_conditions = [*conditions.values(), *wanted, *([broken] if broken else [])]
    values: Row = {}
    constrained = []
    for column in table.columns:
        if any(_mentions_column(condition, column.name) for condition in all_conditions):
            constrained.append(column)
        elif not column.nullable:
            values[column.name] = _candidate_values(column, ())[0]
    if constrained:
        values |= _solve_constraints(constrained, conditions.values(), wanted, broken)
    return values


def similar_row(
    table: sa.Table,
    first: Row,
    same: Collection[str],
    others: Iterable[tuple[Collection[str], str]],
    *wanted: str,
) -> Row:
    """Return a valid row sharing the `same` columns with `first` but colliding on none of the unique keys in
    `others`.
    """
    wanted_sql, checks_sql = " ".join(wanted), " ".join(checks(table).values())
    shared = [f'"{name}" = {_literal(first[name])}' for name in same]
    apart = set()
    for other, where in others:
        if all(first.get(name) is not None for name in other):
            # Vary the least constrained column, to keep the search small.
            name = min(
                sorted(set(other) - set(same)),
                key=lambda name: (_mentions_column(wanted_sql, name), _mentions_column(checks_sql, name)),
            )
            apart.add(f'"{name}" <> {_literal(first[name])}' + (f" OR NOT ({where})" if where else ""))
    return row(table, *wanted, *shared, *sorted(apart))


def _literal(value: Any) -> str:
    """Format a value as a SQL literal."""
    return (
        f"X'{value.hex()}'"
        if isinstance(value, bytes)
        else f"'{value}'"
        if isinstance(value, str)
        else str(value)
    )


def _solve_constraints(
    columns: list[sa.Column[Any]], kept: Iterable[str], wanted: Iterable[str], broken: str
) -> Row:
    """Find values that satisfy `kept` and `wanted` and violate `broken`, solving independent column groups
    separately.
    """
    where = [f"COALESCE(({condition}), 1)" for condition in kept] + [f"({condition})" for condition in wanted]
    where += [f"NOT ({broken})"] if broken else []
    values: Row = {}
    while columns:
        together, before = {columns[0].name}, 0
        while len(together) > before:
            before = len(together)
            near = [
                condition
                for condition in where
                if any(_mentions_column(condition, name) for name in together)
            ]
            together |= {
                c.name for c in columns if any(_mentions_column(condition, c.name) for condition in near)
            }
        values |= _find_first_solution([c for c in columns if c.name in together], near)
        columns = [c for c in columns if c.name not in together]
    return values


def _find_first_solution(columns: list[sa.Column[Any]], where: list[str]) -> Row:
    """Return the first combination of candidate values that satisfies all conditions."""
    sources, values = [], []
    for column in columns:
        found = list(dict.fromkeys(_candidate_values(column, where)))
        sources.append(f'(SELECT column1 AS "{column.name}" FROM (VALUES {",".join(["(?)"] * len(found))}))')
        values += found
    query = f"SELECT * FROM {', '.join(sources)} WHERE {' AND '.join(where)} LIMIT 1"
    found_ = _memory().execute(query, values).fetchone()
    assert found_ is not None, f"no row fulfils {where}"
    return {column.name: value for column, value in zip(columns, found_, strict=True)}


def insert(connection: sa.Connection, table: sa.Table, values: Row) -> None:
    """Insert a row with plain SQL."""
    names = ", ".join(f'"{name}"' for name in values)
    marks = ", ".join(f":{name}" for name in values)
    typed = {
        name: bool(value) if isinstance(table.c[name].type, sa.Boolean) and value is not None else value
        for name, value in values.items()
    }
    connection.execute(sa.text(f'INSERT INTO "{table.name}" ({names}) VALUES ({marks})'), typed)

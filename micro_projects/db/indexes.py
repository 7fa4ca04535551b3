"""Partial indexes and planner statistics."""

from __future__ import annotations

from typing import Any

import sqlalchemy as sa
from sqlalchemy import event
from sqlalchemy.orm import QueryableAttribute


def index_not_null(name: str, *columns: str) -> sa.Index:
    """Return a partial index of the rows in which the first of `columns` is not NULL."""
    return index_where(name, f"{columns[0]} IS NOT NULL", *columns)


def index_where(name: str, condition: str, *columns: str) -> sa.Index:
    """Return a partial index of the rows that satisfy the SQL `condition`."""
    return sa.Index(name, *columns, sqlite_where=sa.text(condition), postgresql_where=sa.text(condition))


def limit_column_statistics(*columns: QueryableAttribute[Any]) -> None:
    """Set PostgreSQL's statistics target to 1 for columns where each new value brings thousands of rows.

    With a complete list of values, the planner assumes that a new one is absent and picks a nested loop: half a
    minute for a round's turnout.
    """
    for column in columns:
        sql = f"ALTER TABLE {column.table.name} ALTER COLUMN {column.name} SET STATISTICS 1"
        ddl = sa.DDL(sql)  # type: ignore[no-untyped-call]
        event.listen(column.table, "after_create", ddl.execute_if(dialect="postgresql"))

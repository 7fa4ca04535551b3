"""Bulk inserts that bypass the ORM, to keep the write lock short."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from datetime import datetime
from functools import cache
from itertools import chain
from typing import Any, cast

from sqlalchemy import Connection, Executable, Table, bindparam, func, select, text
from sqlalchemy.exc import DBAPIError

from micro_projects.db.session import db
from micro_projects.db.types import UtcDateTime

AT_ONCE = 50
"""Rows per SQLite INSERT; each statement costs about as much as one row."""


def reserve_ids(model: Any, count: int) -> Sequence[int]:
    """Return the next `count` primary keys for a model's table. Call inside a write transaction."""
    table = cast(Table, model.__table__)
    if db.engine.dialect.name == "sqlite":
        first = (db.session.scalar(select(func.max(table.c.id))) or 0) + 1
        return range(first, first + count)
    statement = text("SELECT nextval(pg_get_serial_sequence(:name, 'id')) FROM generate_series(1, :count)")
    return db.session.scalars(statement, {"name": table.name, "count": count}).all()


def encode_instant(at: datetime) -> Any:
    """Convert an aware datetime to the driver's representation, for `insert_rows`."""
    process = UtcDateTime().dialect_impl(db.engine.dialect).bind_processor(db.engine.dialect)
    return process(at) if process else at


def insert_rows(model: Any, columns: str, rows: Sequence[tuple[Any, ...]]) -> None:
    """Insert many rows in order.

    PostgreSQL uses COPY. `columns` is space-separated; values must be in the driver's format.
    """
    if not rows:
        return
    connection = db.session.connection()
    table = cast(Table, model.__table__)
    assert set(columns.split()) <= set(table.c.keys())
    names = [connection.dialect.identifier_preparer.quote(name) for name in columns.split()]
    if connection.dialect.name == "sqlite":
        insert_sql = f"INSERT INTO {table.name} ({', '.join(names)}) VALUES "  # noqa: S608  # nosec B608 - names of ours
        placeholders = f"({', '.join('?' * len(names))})"
        batched_count = len(rows) - len(rows) % AT_ONCE
        if batched_count:
            batches = [
                tuple(chain.from_iterable(rows[start : start + AT_ONCE]))
                for start in range(0, batched_count, AT_ONCE)
            ]
            connection.exec_driver_sql(insert_sql + ", ".join([placeholders] * AT_ONCE), batches)
        if rows[batched_count:]:
            connection.exec_driver_sql(insert_sql + placeholders, rows[batched_count:])
        return
    copy_sql = f"COPY {table.name} ({', '.join(names)}) FROM STDIN"
    failure = connection.dialect.loaded_dbapi.Error
    try:
        cursor: Any = connection.connection.cursor()
        with cursor, cursor.copy(copy_sql) as copy:
            for row in rows:
                copy.write_row(row)
    except failure as error:  # wrap it as SQLAlchemy does for ordinary statements
        if lost := connection.dialect.is_disconnect(error, connection.connection, None):
            connection.invalidate(error)  # otherwise the rollback fails too and masks this error
        raise DBAPIError.instance(copy_sql, None, error, failure, connection_invalidated=lost) from error


def refresh_statistics(*models: Any) -> None:
    """Refresh PostgreSQL's planner statistics after a bulk load of these models. Call outside a write transaction."""
    if db.engine.dialect.name == "postgresql":
        db.session.rollback()
        db.session.execute(
            text(f"ANALYZE (SKIP_LOCKED) {', '.join(model.__table__.name for model in models)}")
        )
        db.session.commit()


def insert_few(connection: Connection, table: Any, rows: Sequence[Mapping[str, Any]]) -> None:
    """Insert a few rows, replacing those with the same `key`.

    PostgreSQL gets the rows as one JSON value, so the statement is the same for any number.
    """
    if connection.dialect.name == "sqlite":
        connection.execute(_build_sqlite_insert(table, tuple(rows[0])), rows)
    else:
        rows_json = json.dumps(list(rows), default=_encode_for_postgresql)
        connection.execute(_build_postgresql_insert(table, tuple(rows[0])), {"rows": rows_json})


@cache
def _build_sqlite_insert(table: Table, columns: tuple[str, ...]) -> Executable:
    return table.insert().inline().values({name: bindparam(name) for name in columns})


@cache
def _build_postgresql_insert(table: Table, columns: tuple[str, ...]) -> Executable:
    names = ", ".join(columns)
    rows = f"json_populate_recordset(CAST(NULL AS {table.name}), CAST(:rows AS json))"
    return text(f"INSERT INTO {table.name} ({names}) SELECT {names} FROM {rows}")  # noqa: S608  # nosec B608 - names of ours


def _encode_for_postgresql(value: bytes | datetime) -> str:
    """Encode bytes or a datetime as PostgreSQL input text, for JSON."""
    return rf"\x{value.hex()}" if isinstance(value, bytes) else value.isoformat()

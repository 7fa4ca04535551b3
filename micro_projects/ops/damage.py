"""Find physical damage in a database or in a copy of it."""

from __future__ import annotations

from sqlalchemy import text
from sqlalchemy.engine import Connection, Engine
from sqlalchemy.exc import DatabaseError, OperationalError

_UNIQUE_INDEXES = text("""
    SELECT indexrelid::regclass::text, indrelid::regclass::text, coalesce(pg_get_expr(indpred, indrelid), 'true'),
        (SELECT string_agg(pg_get_indexdef(indexrelid, n, true), ', ') FROM generate_series(1, indnkeyatts) n)
    FROM pg_index JOIN pg_class ON pg_class.oid = indrelid JOIN pg_namespace ON pg_namespace.oid = relnamespace
    WHERE indisunique AND nspname = current_schema()
""")


def find_damage(engine: Engine) -> list[str]:
    """Read the whole database and return what is damaged. Raises `OperationalError` if it is out of reach."""
    with engine.connect() as connection:
        try:
            if engine.dialect.name == "postgresql":
                return _find_duplicates(connection)
            return [row for row in connection.scalars(text("PRAGMA integrity_check(10)")) if row != "ok"]
        except OperationalError:
            raise
        except DatabaseError as error:
            return [str(error.orig)]


def _find_duplicates(connection: Connection) -> list[str]:
    """Read each table without its indexes, and name the unique ones that let a duplicate in.

    PostgreSQL's own `amcheck` needs a superuser. A dump holds no indexes, so this is how their damage reaches it.
    """
    indexes = connection.execute(_UNIQUE_INDEXES).all()
    for scan in ("indexscan", "indexonlyscan", "bitmapscan"):
        connection.exec_driver_sql(f"SET LOCAL enable_{scan} = off")
    return [
        f"non-unique entry in index {index}"
        for index, table, condition, columns in indexes
        if connection.exec_driver_sql(
            f"SELECT 1 FROM {table} WHERE {condition} AND ROW({columns}) IS NOT NULL "  # noqa: S608 # nosec B608
            f"GROUP BY {columns} HAVING count(*) > 1 LIMIT 1"
        ).first()
    ]

"""Engine setup: how connections are opened and transactions begin."""

from __future__ import annotations

import sqlite3
from typing import Any

import sqlalchemy as sa
from flask import has_request_context
from sqlalchemy import event
from sqlalchemy.engine import Connection, Dialect, Engine

from micro_projects.db import sqlite


def create_engine(url: str | sa.URL, **options: Any) -> Engine:
    """Create an engine that connects and begins transactions as the application's does."""
    return configure_engine(sa.create_engine(url, **options))


def configure_engine(engine: Engine) -> Engine:
    """Attach our connection settings and BEGIN statements to `engine`, once. Other engines are left alone."""
    if not engine.get_execution_options().get("configured"):
        engine.dispose()  # connections pooled so far lack the settings
        if engine.dialect.name == "sqlite":
            engine.dialect.statement_compiler = sqlite.Compiler
        event.listen(engine, "do_connect", _open_connection)
        event.listen(engine, "connect", _configure_connection)
        event.listen(engine, "begin", _emit_begin)
        engine.update_execution_options(configured=True)
    return engine


def _open_connection(dialect: Dialect, record: Any, args: list[Any], kwargs: dict[str, Any]) -> Any:
    if dialect.name == "sqlite":
        sqlite.before_connecting(args[0])
        return None  # let SQLAlchemy connect as usual
    return _import_postgresql().Connection.to(kwargs)


def _configure_connection(connection: Any, record: Any) -> None:
    if isinstance(connection, sqlite3.Connection):
        sqlite.prepare(connection)


def _emit_begin(connection: Connection) -> None:
    options = connection.get_execution_options()
    write = bool(options.get("write"))
    is_sqlite = connection.dialect.name == "sqlite"
    if options.get("alone") and (is_sqlite or connection.connection.direct):
        return
    if is_sqlite:
        sqlite.before_beginning(connection.connection, write=write, shared=bool(options.get("shared")))
        with sqlite.limit_wait(connection.connection, options.get("lock_seconds")):
            connection.exec_driver_sql("BEGIN IMMEDIATE" if write else "BEGIN")
    else:
        direct = connection.connection.direct
        one_moment = options.get("one_moment", has_request_context())
        connection.exec_driver_sql(_import_postgresql().begin(write, direct=direct, one_moment=one_moment))


def _import_postgresql() -> Any:
    """Import the PostgreSQL module lazily: its driver takes half a second to load."""
    from micro_projects.db import postgresql

    return postgresql

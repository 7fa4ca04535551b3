"""Schema version checks, and creation of the current schema in an empty database."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import inspect, text
from sqlalchemy.engine import Connection, Engine
from sqlalchemy.schema import AddConstraint, CreateIndex, CreateTable

from micro_projects import registry
from micro_projects.db import sqlite
from micro_projects.db.triggers import TRIGGERS
from micro_projects.extensions import Base
from micro_projects.paths import top

MIGRATIONS = top() / "migrations" / "versions"


def is_newest(engine: Engine) -> bool:
    """Return whether the database has this release's last migration.

    A later migration is accepted too, so that old servers can restart during a rolling upgrade.
    """
    return _read_revision(engine) >= newest()


def is_later(engine: Engine) -> bool:
    """Return whether a newer release has migrated the database."""
    return _read_revision(engine) > newest()


def _read_revision(engine: Engine) -> str:
    if not inspect(engine).has_table("alembic_version"):
        return ""
    with engine.connect() as connection:
        return connection.execute(text("SELECT version_num FROM alembic_version")).scalar() or ""


def newest() -> str:
    """Return the number of this release's latest migration."""
    return max(path.name[:4] for path in MIGRATIONS.glob("[0-9]*.py"))


def faults(engine: Engine) -> list[str]:
    """Return the reasons why the database cannot be used or migrated; empty if it can."""
    if engine.dialect.name == "sqlite":
        return list(_check_not_moved(engine.url.database))
    from micro_projects.db import postgresql

    needs_migration = not is_newest(engine)
    with engine.connect() as connection:
        return list(postgresql.faults(connection, making=needs_migration))


def _check_not_moved(database: str | None) -> Iterator[str]:
    if sqlite.is_closed(database):
        yield (
            "this database was moved to PostgreSQL: set MICRO_PROJECTS_DATABASE_URL to the new address. To "
            "undo the move, provided nothing has been written there yet, remove "
            f"{sqlite.moved_mark(database)}"
        )


def create_from_models(connection: Connection) -> None:
    registry.load_models()
    if connection.dialect.name == "sqlite":
        _create_sqlite_tables(connection)
    else:
        _create_postgresql_tables(connection)
    for trigger in TRIGGERS.values():
        for statement in getattr(trigger, connection.dialect.name):
            connection.exec_driver_sql(statement)


def _create_sqlite_tables(connection: Connection) -> None:
    """Create the tables, with indexes by name: SQLAlchemy's order varies, and SQLite breaks ties in plans by it."""
    for table in Base.metadata.sorted_tables:
        connection.execute(CreateTable(table))
        for index in sorted(table.indexes, key=lambda index: str(index.name)):
            connection.execute(CreateIndex(index))


def _create_postgresql_tables(connection: Connection) -> None:
    """Create the tables, then their circular foreign keys.

    `MetaData.create_all` would leave those keys out of any SQLite database that this process creates later.
    """
    tables = Base.metadata.sorted_tables
    for table in tables:
        table.create(connection)
    for table in tables:
        for key in table.foreign_key_constraints:
            if key.use_alter:
                connection.execute(AddConstraint(key, isolate_from_table=False))

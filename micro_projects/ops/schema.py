"""Schema version checks, and direct schema creation for test databases. Real databases are migrated."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import inspect, text
from sqlalchemy.engine import Engine

from micro_projects import registry
from micro_projects.db import sqlite
from micro_projects.db.triggers import TRIGGERS
from micro_projects.extensions import Base
from micro_projects.paths import top

MIGRATIONS = top() / "migrations" / "versions"


def is_newest(engine: Engine) -> bool:
    """Return whether the database is at this release's latest migration or a later one.

    A later one is accepted so that old servers can restart during a rolling upgrade.
    """
    return _read_revision(engine) >= newest()


def is_later(engine: Engine) -> bool:
    """Return whether a newer release has migrated the database."""
    return _read_revision(engine) > newest()


def _read_revision(engine: Engine) -> str:
    """Return the database's Alembic revision, or "" if it has none."""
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
    """Yield an error message if this SQLite database is being, or was, moved to PostgreSQL."""
    if sqlite.is_closed(database):
        yield (
            "this database was moved to PostgreSQL: set MICRO_PROJECTS_DATABASE_URL to the new address. To "
            "undo the move, provided nothing has been written there yet, remove "
            f"{sqlite.moved_mark(database)}"
        )


def create_all(engine: Engine) -> None:
    """Create every table and trigger in an empty database, without migrations."""
    registry.load_models()
    Base.metadata.create_all(engine)
    with engine.begin() as connection:
        for trigger in TRIGGERS.values():
            for statement in getattr(trigger, engine.dialect.name):
                connection.exec_driver_sql(statement)

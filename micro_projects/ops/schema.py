"""The whole schema at once, for throw-away databases in tests; real ones are migrated (migrations/)."""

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
    """Whether a database stands at the newest migration that this release knows; its number begins the file's name.

    Or at a later one: while machines are renewed one by one, the others go on, and may start anew.
    """
    return _revision(engine) >= newest()


def is_later(engine: Engine) -> bool:
    """Whether a newer release has migrated it: it may hold what this one does not know."""
    return _revision(engine) > newest()


def _revision(engine: Engine) -> str:
    if not inspect(engine).has_table("alembic_version"):
        return ""
    with engine.connect() as connection:
        return connection.execute(text("SELECT version_num FROM alembic_version")).scalar() or ""


def newest() -> str:
    """The number of this release's last migration."""
    return max(path.name[:4] for path in MIGRATIONS.glob("[0-9]*.py"))


def faults(engine: Engine) -> list[str]:
    """Why a database cannot be used as the server has it, or its tables not be made."""
    if engine.dialect.name == "sqlite":
        return list(_moved(engine.url.database))
    from micro_projects.db import postgresql

    making = not is_newest(engine)
    with engine.connect() as connection:
        return list(postgresql.faults(connection, making=making))


def _moved(database: str | None) -> Iterator[str]:
    if sqlite.is_closed(database):
        yield (
            "the district was moved from here to PostgreSQL: give the address it was moved to. "
            f"If nothing was done there yet and it is to stay here, remove {sqlite.moved_mark(database)}"
        )


def create_all(engine: Engine) -> None:
    """Make every table and trigger in an empty database."""
    registry.load_models()
    Base.metadata.create_all(engine)
    with engine.begin() as connection:
        for trigger in TRIGGERS.values():
            for statement in getattr(trigger, engine.dialect.name):
                connection.exec_driver_sql(statement)

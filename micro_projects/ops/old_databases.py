"""The databases that restores have replaced: set one aside, read it, wipe a ballot box in it, and let it expire.

SQLite's files go to a folder beside them. PostgreSQL's tables go to another schema, as our role may not create a
database.
"""

from __future__ import annotations

import os
import secrets
import shutil
import sqlite3
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path

import sqlalchemy as sa
from sqlalchemy.engine import URL, Connection
from sqlalchemy.exc import DatabaseError, SQLAlchemyError
from sqlalchemy.pool import NullPool

from micro_projects.db.engine import create_engine
from micro_projects.db.triggers import TRIGGERS
from micro_projects.deliberation.ballot_box.models import BoxPart
from micro_projects.extensions import db

KEPT = timedelta(days=34)
"""How long anything that a restore or backup leaves behind is kept. Erased data must not outlive 35 days."""
PREFIX = "set_aside_"
UNREADABLE = (SQLAlchemyError, sqlite3.Error, OSError, LookupError, TypeError, ValueError)
"""What using a damaged or missing database raises. Damage can also drop a row, or garble a value."""
_FOLDER = "set-aside"

_OTHER_CONNECTIONS = sa.text("""
    SELECT count(*) FROM pg_stat_activity
    WHERE datname = current_database() AND application_name = 'micro-projects' AND pid <> pg_backend_pid()
""")
_OWN_OBJECTS = sa.text("""
    SELECT 'TABLE ' || oid::regclass FROM pg_class WHERE relkind = 'r' AND relnamespace = to_regnamespace(:schema)
    AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = pg_class.oid AND deptype = 'e')
    UNION ALL
    SELECT 'FUNCTION ' || oid::regprocedure FROM pg_proc WHERE pronamespace = to_regnamespace(:schema)
    AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = pg_proc.oid AND deptype = 'e')
""")
"""A schema's tables and functions, except those of extensions."""


@dataclass(frozen=True, slots=True)
class OldDatabase:
    url: URL
    schema: str | None = None

    def __str__(self) -> str:
        return f"the schema {self.schema}" if self.schema else str(self.url.database)

    @contextmanager
    def connect(self) -> Iterator[Connection]:
        with create_engine(self.url, poolclass=NullPool).connect() as connection:
            yield connection.execution_options(schema_translate_map={None: self.schema})


def format_stamp(at: datetime) -> str:
    """Return a time for use in names, which then sort by age."""
    return f"{at.astimezone(UTC):%Y%m%d_%H%M%S_%f}"


def has_data() -> bool:
    """Return whether there is a database to replace, however damaged. It creates no SQLite file."""
    if not _is_sqlite():
        return bool(sa.inspect(db.engine).get_table_names())
    try:
        return _get_file().exists() and bool(sa.inspect(db.engine).get_table_names())
    except DatabaseError, sqlite3.DatabaseError:
        return True


def is_in_use() -> bool:
    """Return whether another process, such as a separate signer or another host, has the database open."""
    _disconnect()
    if not _is_sqlite():
        for _ in range(20):  # PostgreSQL still lists our own connections for a moment after they close
            with db.engine.connect() as connection:
                if not connection.scalar(_OTHER_CONNECTIONS):
                    return False
            time.sleep(0.1)
        return True
    try:
        with closing(sqlite3.connect(_get_file(), timeout=0)) as probe:
            probe.executescript("PRAGMA locking_mode=EXCLUSIVE; BEGIN EXCLUSIVE; ROLLBACK")
    except sqlite3.DatabaseError as error:
        return error.sqlite_errorname.startswith("SQLITE_BUSY")
    return False


def set_aside(now: datetime) -> OldDatabase:
    """Move the database, without reading it, to a name that was never used. An empty one is left."""
    _disconnect()
    if _is_sqlite():
        return _set_file_aside(_get_file(), now)
    schema = _make_name(now)
    with db.engine.begin() as connection:
        connection.execute(sa.schema.CreateSchema(schema))
        _move_objects(connection, "public", schema)
    return OldDatabase(db.engine.url, schema)


def take_over_moved_file(now: datetime) -> None:
    """Set aside a SQLite file that was moved to `old/` by hand, where the next such move would overwrite it."""
    if _is_sqlite():
        for old in list_moved_by_hand():
            with suppress(OSError):  # another disk or account: it is read where it is
                _set_file_aside(Path(str(old.url.database)), now)


def put_back(old: OldDatabase) -> None:
    """Undo `set_aside`. The database must be empty."""
    if old.schema:
        with db.engine.begin() as connection:
            _move_objects(connection, old.schema, "public")
    else:
        _move_files(Path(str(old.url.database)), _get_file())
    delete(old)


def delete_sqlite_files() -> None:
    """Leave no empty file, which an operator could move over the old database."""
    _disconnect()
    _unlink(_get_file())


def list_set_aside() -> list[OldDatabase]:
    """Return what restores have set aside, newest first."""
    url = db.engine.url
    if _is_sqlite():
        files = (_get_file().parent / _FOLDER).glob(f"{PREFIX}*/{_get_file().name}")
        return [OldDatabase(url.set(database=str(file))) for file in sorted(files, reverse=True)]
    schemas = sorted(sa.inspect(db.engine).get_schema_names(), reverse=True)
    return [OldDatabase(url, schema) for schema in schemas if schema.startswith(PREFIX)]


def list_moved_by_hand() -> list[OldDatabase]:
    """Return where an operator may have put the database before restoring into an empty one."""
    url = db.engine.url
    if not _is_sqlite():
        return [OldDatabase(url.set(database=f"{url.database}{suffix}")) for suffix in ("-old", "_old")]
    file = _get_file().parent.parent / "old" / _get_file().name
    return [OldDatabase(url.set(database=str(file)))] if file.is_file() else []


def wipe_box(old: OldDatabase, round_id: int) -> None:
    """Delete a round's box. SQLite overwrites it, and removes its log when the connection closes."""
    guard = TRIGGERS["ballot_box_opened"]
    with old.connect() as connection, connection.begin():
        if _is_sqlite():
            lift, renew = f"DROP TRIGGER {guard.name}", guard.sqlite[0]
        else:
            table = f"{old.schema or 'public'}.{guard.table}"
            lift, renew = (f"ALTER TABLE {table} {verb} TRIGGER USER" for verb in ("DISABLE", "ENABLE"))
        connection.exec_driver_sql(lift)
        connection.execute(sa.delete(BoxPart).where(BoxPart.subject_id == round_id))
        connection.exec_driver_sql(renew)


def delete(old: OldDatabase) -> None:
    """Delete one of `list_set_aside`."""
    if old.schema:
        with db.engine.begin() as connection:
            connection.execute(sa.schema.DropSchema(old.schema, cascade=True, if_exists=True))
    else:
        shutil.rmtree(Path(str(old.url.database)).parent)


def remove_expired(now: datetime) -> None:
    for old in list_set_aside():
        if (old.schema or Path(str(old.url.database)).parent.name) < PREFIX + format_stamp(now - KEPT):
            delete(old)


def _is_sqlite() -> bool:
    return db.engine.dialect.name == "sqlite"


def _get_file() -> Path:
    return Path(str(db.engine.url.database)).resolve()


def _disconnect() -> None:
    db.session.close()
    db.engine.dispose()


def _make_name(now: datetime) -> str:
    return f"{PREFIX}{format_stamp(now)}_{secrets.token_hex(4)}"


def _set_file_aside(file: Path, now: datetime) -> OldDatabase:
    target = _get_file().parent / _FOLDER / _make_name(now) / file.name
    target.parent.mkdir(mode=0o700, parents=True)
    _move_files(file, target)
    return OldDatabase(db.engine.url.set(database=str(target)))


def _move_files(source: Path, target: Path) -> None:
    """Move a SQLite database so that, wherever this is interrupted, no name has it without its log."""
    with suppress(FileNotFoundError):
        os.link(f"{source}-wal", f"{target}-wal")
    os.link(source, target)
    _unlink(source)


def _unlink(file: Path) -> None:
    for suffix in ("", "-wal", "-shm"):
        Path(f"{file}{suffix}").unlink(missing_ok=True)


def _move_objects(connection: Connection, source: str, target: str) -> None:
    for name in connection.scalars(_OWN_OBJECTS, {"schema": source}).all():
        connection.exec_driver_sql(f"ALTER {name} SET SCHEMA {target}")

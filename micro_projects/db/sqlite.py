"""SQLite connection settings, the fair write lock, and the marker that closes a database moved to PostgreSQL."""

from __future__ import annotations

import fcntl
import os
import sqlite3
import stat
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from threading import BoundedSemaphore, Thread
from typing import IO, Any

from sqlalchemy import Engine
from sqlalchemy.dialects.sqlite.base import SQLiteCompiler
from sqlalchemy.exc import OperationalError, SQLAlchemyError

from micro_projects.kernel import atomic_file
from micro_projects.kernel.refusal import N_, Refusal, Refused, require

MOVING = Refusal(
    "database_moving",
    N_("系统正在迁移数据库，暂时无法办理，本次未作任何更改。"),
    N_("页面仍可正常浏览，请几分钟后再试。如临近截止时间，请致电社区登记。"),
    503,
)

WAL_BYTES = 4 * 1024 * 1024
"""Size to which the WAL is truncated on reset; a longer WAL therefore needs a checkpoint."""
WAL_PAGES = {True: 1000, False: 10_000}
"""Automatic checkpoint threshold in pages, for shared (True) and exclusive (False) write transactions."""
BUSY_MS = 10_000
_EMPTYING_SECONDS = 0.25
"""How long the scheduler waits for the write lock to empty the WAL. Its next pass tries again."""
PRAGMAS = (
    "journal_mode=WAL",
    "synchronous=FULL",
    f"journal_size_limit={WAL_BYTES}",
    "foreign_keys=ON",
    f"busy_timeout={BUSY_MS}",
    "secure_delete=ON",  # overwrite deleted data on disk, whatever SQLite's build options
)
_WAITERS = BoundedSemaphore(64)
"""Threads that wait for the file lock. They outlive their deadline, so a stuck holder must not multiply them."""
_IN_MEMORY = (None, "", ":memory:")
_SHARED = stat.S_ISGID | stat.S_IWGRP


class Compiler(SQLiteCompiler):
    """Writes `LIMIT +?`. With a bare `LIMIT ?`, recent SQLite can plan a large query anew on every execution."""

    def limit_clause(self, select: Any, **options: Any) -> str:
        clause: str = super().limit_clause(select, **options)  # type: ignore[no-untyped-call]
        return clause.replace("LIMIT ", "LIMIT +", 1)


def before_connecting(database: str) -> None:
    """Create the database file with group access if its directory is shared (see `open_to_group`)."""
    if database not in _IN_MEMORY and not database.startswith("file:"):
        open_to_group(Path(database))


def prepare(connection: Any) -> None:
    """Apply `PRAGMAS` to a new connection and turn off the driver's implicit BEGIN."""
    connection.isolation_level = None
    for pragma in PRAGMAS:
        connection.execute(f"PRAGMA {pragma}")


def before_beginning(pooled: Any, *, write: bool, shared: bool = False) -> None:
    """Set the temp store and checkpoint threshold for a read or write transaction.

    Writers keep statement journals in memory: files are twice as slow and would retain deleted data. Readers use
    files for large sorts.
    """
    if pooled.info.get("writes", False) != write:
        pooled.dbapi_connection.execute(f"PRAGMA temp_store={'MEMORY' if write else 'DEFAULT'}")
        pooled.info["writes"] = write
    if write and pooled.info.get("shared") != shared:
        pooled.dbapi_connection.execute(f"PRAGMA wal_autocheckpoint={WAL_PAGES[shared]}")
        pooled.info["shared"] = shared


def checkpoint(engine: Engine) -> None:
    """Checkpoint a large WAL. Hold the write lock: SQLite up to 3.51.2 can lose pages if a write races this.

    Errors are ignored: the write is already committed, and the next one retries.
    """
    with suppress(OSError, sqlite3.Error, SQLAlchemyError):
        if Path(f"{engine.url.database}-wal").stat().st_size > WAL_BYTES:
            with closing(engine.raw_connection()) as connection:
                connection.cursor().execute("PRAGMA wal_checkpoint(PASSIVE)").fetchall()


def empty_log(engine: Engine) -> None:
    """Empty the WAL from outside a write transaction, unless a writer keeps the lock. See `checkpoint` for why."""
    if engine.dialect.name == "sqlite":
        with suppress(OSError, OperationalError, Refused):
            if Path(f"{engine.url.database}-wal").stat().st_size:
                with queue(engine.url.database, _EMPTYING_SECONDS):
                    empty_log_under_lock(engine)


def empty_log_under_lock(engine: Engine, wait_ms: int = 0) -> None:
    """Move the WAL into the database and truncate it, so that no earlier version of a page remains.

    It gives up if a reader still needs the log after `wait_ms`. Errors are ignored, as in `checkpoint`.
    """
    with suppress(OSError, sqlite3.Error, SQLAlchemyError):
        if Path(f"{engine.url.database}-wal").stat().st_size:
            with closing(engine.raw_connection()) as connection:
                cursor = connection.cursor()
                cursor.execute(f"PRAGMA busy_timeout={wait_ms}")
                try:
                    cursor.execute("PRAGMA wal_checkpoint(TRUNCATE)").fetchall()
                finally:
                    cursor.execute(f"PRAGMA busy_timeout={BUSY_MS}")


def list_foreign_key_violations(connection: Any) -> Iterator[str]:
    """Yield a message for each pair of tables with foreign key violations, which external writers can leave."""
    query = 'SELECT "table", parent, count(*) FROM pragma_foreign_key_check GROUP BY 1, 2 ORDER BY 1, 2'
    for table, parent, rows in connection.exec_driver_sql(query):
        yield f"table {table} refers to missing rows of {parent} in {rows} of its rows"


@contextmanager
def queue(database: str | None, seconds: float | None = None) -> Iterator[None]:
    """Hold the write lock, using a fair file lock because SQLite's busy handler starves writers.

    Raises `OperationalError` after waiting `seconds`, and `Refused` (503) during and after a move to PostgreSQL.
    """
    if database in _IN_MEMORY:
        yield
        return
    require(not is_closed(database), MOVING)
    with _hold_file_lock(database, seconds):
        require(not is_closed(database), MOVING)  # the previous lock holder may have moved the database
        yield


@contextmanager
def _hold_file_lock(database: str | None, seconds: float | None = None) -> Iterator[None]:
    """Hold the exclusive file lock that serialises writers."""
    path = Path(f"{database}.queue")
    open_to_group(path)
    with path.open("a", encoding="utf-8") as lock_file:
        if not _try_lock(lock_file):
            _wait_for_lock(lock_file, seconds)
            if not _try_lock(lock_file):
                raise OperationalError(None, None, sqlite3.OperationalError("database is locked"))
        yield


def _try_lock(lock_file: IO[str]) -> bool:
    try:
        fcntl.flock(lock_file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def _wait_for_lock(lock_file: IO[str], seconds: float | None) -> None:
    """Queue for the lock in a thread, because `flock` has no timeout and polling would starve writers."""

    def wait(descriptor: int) -> None:
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX)
        finally:
            os.close(descriptor)  # the lock stays with `lock_file`, unless its owner gave up and closed it
            _WAITERS.release()

    if _WAITERS.acquire(blocking=False):
        waiter = Thread(target=wait, args=(os.dup(lock_file.fileno()),), daemon=True)
        waiter.start()
        waiter.join(seconds)


@contextmanager
def limit_wait(pooled: Any, seconds: float | None) -> Iterator[None]:
    """Within the block, wait only `seconds` for another program's lock; None keeps the usual time."""
    if seconds is None:
        yield
        return
    driver = pooled.dbapi_connection
    driver.execute(f"PRAGMA busy_timeout={max(0, round(seconds * 1000))}")
    try:
        yield
    finally:
        with suppress(sqlite3.ProgrammingError):  # the failure closed the connection
            driver.execute(f"PRAGMA busy_timeout={BUSY_MS}")


def moved_mark(database: str | None) -> Path:
    """Return the path of the file that marks a SQLite database as moved.

    The file is locked during a move to PostgreSQL, and non-empty after it.
    """
    return Path(f"{database}.moved")


def has_moved(database: str | None) -> bool:
    mark = moved_mark(database)
    return mark.is_file() and mark.stat().st_size > 0


def is_closed(database: str | None) -> bool:
    """Return whether this SQLite database refuses writes.

    A running or completed move to PostgreSQL blocks writes; an interrupted one does not.
    """
    try:
        with moved_mark(database).open("rb") as mark:
            if mark.read(1):
                return True
            fcntl.flock(mark, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except FileNotFoundError:
        return False
    except BlockingIOError:
        return True
    return False


@contextmanager
def lock_for_move(database: str) -> Iterator[None]:
    """Block other writers while the SQLite database is moved to PostgreSQL, and permanently if the block succeeds."""
    require(not is_closed(database), MOVING)
    mark = moved_mark(database)
    open_to_group(mark)
    with mark.open("ab") as locked:
        fcntl.flock(locked, fcntl.LOCK_EX)
        try:
            with _hold_file_lock(database):
                yield
                atomic_file.write_atomically(mark, b"moved\n", 0o644)
                open_to_group(mark)
        except BaseException:
            mark.unlink(missing_ok=True)
            raise


def open_to_group(path: Path) -> None:
    """In a setgid, group-writable directory (mode 2770), create `path` if needed and give the group read and write
    access.

    This lets the signer run under its own account. SQLite copies the database's mode to its auxiliary files.
    """
    folder = path.parent.stat()
    if folder.st_mode & _SHARED != _SHARED:
        return
    if not path.exists():
        path.touch()
    file_stat = path.stat()
    if file_stat.st_uid == os.geteuid() and file_stat.st_mode & 0o060 != 0o060:
        path.chmod(stat.S_IMODE(file_stat.st_mode) | 0o060)

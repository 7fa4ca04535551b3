"""SQLite as acts rely on it: what every connection is told, whose turn it is to write, and who may."""

from __future__ import annotations

import fcntl
import os
import sqlite3
import stat
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import Any

from sqlalchemy import Engine
from sqlalchemy.exc import SQLAlchemyError

from micro_projects.kernel import atomic_file
from micro_projects.kernel.refusal import N_, Refusal, require

MOVING = Refusal(
    "database_moving",
    N_("数据正在搬到新的数据库，现在不能办理；什么也没有改动。"),
    N_("页面照常可以看，请过几分钟再试；截止时间临近的，请打社区电话登记。"),
    503,
)

WAL_BYTES = 4 * 1024 * 1024
"""The WAL is cut back to this when it begins anew; so one that is longer waits to be copied into the database."""
WAL_PAGES = {True: 1000, False: 10_000}
"""From so many the library copies it while committing: for shared acts, which come without a pause; for others."""
PRAGMAS = (
    "journal_mode=WAL",
    "synchronous=FULL",
    f"journal_size_limit={WAL_BYTES}",
    "foreign_keys=ON",
    "busy_timeout=10000",
    "secure_delete=ON",  # what is destroyed is written over on the disk, however the library was built
)
_IN_MEMORY = (None, "", ":memory:")
_SHARED = stat.S_ISGID | stat.S_IWGRP


def before_connecting(database: str) -> None:
    """See that a file that the library would make is made for whom its folder is."""
    if database not in _IN_MEMORY and not database.startswith("file:"):
        open_to_group(Path(database))


def prepare(connection: Any) -> None:
    """Tell a new connection what holds for all of them. We say BEGIN ourselves."""
    connection.isolation_level = None
    for pragma in PRAGMAS:
        connection.execute(f"PRAGMA {pragma}")


def before_beginning(pooled: Any, *, write: bool, shared: bool = False) -> None:
    """What a long statement needs to be undone stays in memory: in a file it takes twice the time, and holds what
    was destroyed. Readers keep their files, for sorting a district.
    """
    if pooled.info.get("writes", False) != write:
        pooled.dbapi_connection.execute(f"PRAGMA temp_store={'MEMORY' if write else 'DEFAULT'}")
        pooled.info["writes"] = write
    if write and pooled.info.get("shared") != shared:
        pooled.dbapi_connection.execute(f"PRAGMA wal_autocheckpoint={WAL_PAGES[shared]}")
        pooled.info["shared"] = shared


def checkpoint(engine: Engine) -> None:
    """After an act, with its turn given back: megabytes are copied and waited for, and the next act goes on beside it.

    The act is written, whatever fails here; the next one tries again.
    """
    with suppress(OSError, sqlite3.Error, SQLAlchemyError):
        if Path(f"{engine.url.database}-wal").stat().st_size > WAL_BYTES:
            with closing(engine.raw_connection()) as connection:
                connection.cursor().execute("PRAGMA wal_checkpoint(PASSIVE)").fetchall()


def dangling(connection: Any) -> Iterator[str]:
    """Rows that name a row which is not there: whoever writes with a program of their own can leave such."""
    query = 'SELECT "table", parent, count(*) FROM pragma_foreign_key_check GROUP BY 1, 2 ORDER BY 1, 2'
    for table, parent, rows in connection.exec_driver_sql(query):
        yield f"{rows} of the rows of {table} name a row of {parent} that is not there"


@contextmanager
def queue(database: str | None) -> Iterator[None]:
    """Wait in a fair queue for the turn to write: the library's busy handler starves writers.

    Refused at once while the database is being moved, and for good once it has.
    """
    if database in _IN_MEMORY:
        yield
        return
    require(not is_closed(database), MOVING)
    with _turn(database):
        require(not is_closed(database), MOVING)  # whoever had the turn before may have moved it
        yield


@contextmanager
def _turn(database: str | None) -> Iterator[None]:
    path = Path(f"{database}.queue")
    open_to_group(path)
    with path.open("a", encoding="utf-8") as turn:
        fcntl.flock(turn, fcntl.LOCK_EX)
        yield


def moved_mark(database: str | None) -> Path:
    """The file that closes a database: held while it is being moved, not empty once it has."""
    return Path(f"{database}.moved")


def has_moved(database: str | None) -> bool:
    """Whether a move came to its end."""
    mark = moved_mark(database)
    return mark.is_file() and mark.stat().st_size > 0


def is_closed(database: str | None) -> bool:
    """Whether acts belong elsewhere, or soon will. A move that was broken off closes nothing."""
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
def leaving(database: str) -> Iterator[None]:
    """Let nobody write while this lasts; nor afterwards, if it ends well."""
    require(not is_closed(database), MOVING)
    mark = moved_mark(database)
    open_to_group(mark)
    with mark.open("ab") as locked:
        fcntl.flock(locked, fcntl.LOCK_EX)
        try:
            with _turn(database):
                yield
                atomic_file.write_atomically(mark, b"moved\n", 0o644)
                open_to_group(mark)
        except BaseException:
            mark.unlink(missing_ok=True)
            raise


def open_to_group(path: Path) -> None:
    """Make a file, or open our own, as its folder is: in one of mode 2770 all accounts of its group write.

    So the signer writes under an account of its own. SQLite gives the files that it makes beside a database its mode.
    """
    folder = path.parent.stat()
    if folder.st_mode & _SHARED != _SHARED:
        return
    if not path.exists():
        path.touch()
    found = path.stat()
    if found.st_uid == os.geteuid() and found.st_mode & 0o060 != 0o060:
        path.chmod(stat.S_IMODE(found.st_mode) | 0o060)

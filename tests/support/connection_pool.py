"""Reuse SQLite connections between tests, since a new one must parse the large schema and every statement.

Each test database lives in a `Slot`, a folder that the next test overwrites. A closed connection is pooled there if
its settings and the schema are unchanged. It is discarded if the file is replaced or another process starts.
"""

from __future__ import annotations

import fcntl
import os
import shutil
import sqlite3
import threading
from pathlib import Path
from typing import IO, Any

from micro_projects.db.sqlite import PRAGMAS

FILE = "db.sqlite3"
_SETTINGS_QUERY = (
    "SELECT * FROM pragma_schema_version, pragma_foreign_keys, pragma_ignore_check_constraints, pragma_query_only,"
    " pragma_max_page_count, pragma_busy_timeout, pragma_synchronous, pragma_secure_delete, pragma_journal_mode"
)
_SETUP_PRAGMAS = frozenset(f"PRAGMA {pragma}" for pragma in PRAGMAS)
_WAL_HEADER = 96
"""Size of the ``-shm`` header; zeroing it makes connections drop their page cache."""
_LOCKS = (("", 510, 0x40000002), ("-shm", 1, 128))
"""The locks an open connection holds (https://sqlite.org/walformat.html): file suffix, length, offset."""

_SLOTS: dict[str, Slot] = {}
_LOCK = threading.RLock()


class ReusableConnection(sqlite3.Connection):
    """A reusable connection that skips repeated setup, which would clear its statement cache."""

    slot: Slot
    as_told: object = None
    """Its settings and schema version when it was new."""
    used = False

    def execute(self, sql: str, *values: Any) -> sqlite3.Cursor:
        """Execute a statement, skipping the setup pragmas if they were already applied."""
        if sql not in _SETUP_PRAGMAS:
            return super().execute(sql, *values)
        if self.as_told:
            return self.cursor()
        done = super().execute(sql)
        if sql.endswith(PRAGMAS[-1]):
            self.as_told = super().execute(_SETTINGS_QUERY).fetchall()
        return done

    def create_function(self, *given: Any, **named: Any) -> None:
        """Register a SQL function, unless the connection is being reused and has it already."""
        if not self.used:
            super().create_function(*given, **named)

    def close(self) -> None:
        """Return the connection to its slot, which pools or closes it."""
        with _LOCK:
            if self in self.slot.busy:
                self.slot.busy.remove(self)
                self.slot.take_back(self)

    def is_as_new(self) -> bool:
        """Roll back, checkpoint if last in use, and return whether the connection is as good as new."""
        try:
            self.rollback()
            if self.execute(_SETTINGS_QUERY).fetchall() != self.as_told:
                return False
            return bool(self.slot.busy) or not self.execute("PRAGMA wal_checkpoint(TRUNCATE)").fetchone()[0]
        except sqlite3.Error:
            return False


class Slot:
    """A folder reused for successive test databases, with its pooled connections."""

    def __init__(self, folder: Path) -> None:
        folder.mkdir()
        self.folder, self.file = folder, folder / FILE
        self.idle: list[ReusableConnection] = []
        self.busy: set[ReusableConnection] = set()
        self.shared = False
        """Whether another process may be using the database."""
        self.tables = b""
        self.left: object = None
        self._locked: list[IO[bytes]] = []
        _SLOTS[str(folder.resolve())] = self

    def fill(self, source: Path, tables: bytes) -> None:
        """Overwrite the database with `source`, keeping pooled connections if the schema version `tables` is
        unchanged.
        """
        with _LOCK:
            if self.left != self._stands() or not tables or tables != self.tables:
                self.end_idle()
            if not self.idle:
                for old in self.folder.iterdir():
                    old.unlink()
            with (
                source.open("rb") as rows,
                open(os.open(self.file, os.O_RDWR | os.O_CREAT, 0o644), "wb") as file,
            ):
                shutil.copyfileobj(rows, file, 1 << 18)
                file.truncate()
            self.tables = tables
            self._leave()

    def connect(self, **named: Any) -> ReusableConnection:
        """Return a pooled connection, or a new one."""
        with _LOCK:
            if not self.busy and self.idle and self.left != self._stands():
                self.end_idle()
                self.tables = b""
            if self.idle:
                connection = self.idle.pop()
            else:
                connection = sqlite3.connect(
                    self.file, factory=ReusableConnection, **named | {"cached_statements": 4000}
                )
                connection.slot = self
            self.busy.add(connection)
            return connection

    def take_back(self, connection: ReusableConnection) -> None:
        """Pool a released connection if it is reusable; otherwise close it and all pooled ones."""
        if self.tables and not self.shared and connection.is_as_new():
            connection.execute("PRAGMA shrink_memory")  # drop its cached pages
            connection.used = True
            self.idle.append(connection)
            if not self.busy:
                self._leave()
        else:
            sqlite3.Connection.close(connection)
            self.end_idle()

    def end_idle(self) -> None:
        """Close all pooled connections."""
        while self.idle:
            sqlite3.Connection.close(self.idle.pop())

    def share(self) -> None:
        """Prepare for another process: close pooled connections and retake the file locks, which closing any handle
        drops.
        """
        self.end_idle()
        self.shared = True
        for ending, length, start in _LOCKS if self.busy else ():
            if (path := Path(f"{self.file}{ending}")).exists():
                self._locked.append(path.open("rb"))
                fcntl.lockf(self._locked[-1], fcntl.LOCK_SH, length, start)

    def emptied(self) -> bool:
        """Clean the slot and return True if the next test can reuse it; otherwise delete it and return False."""
        with _LOCK:
            if self.idle and not (self.busy or self.shared):
                for beside in self.folder.iterdir():
                    if beside.name not in (FILE, f"{FILE}-wal", f"{FILE}-shm"):
                        shutil.rmtree(beside) if beside.is_dir() else beside.unlink()
                return True
            self.end_idle()
            self.shared = True
            for file in self._locked:
                file.close()
            del _SLOTS[str(self.folder.resolve())]
            shutil.rmtree(self.folder, ignore_errors=True)
            return False

    def _leave(self) -> None:
        """Make pooled connections reread the database file, and record its current fingerprint."""
        if self.idle:
            with Path(f"{self.file}-shm").open("r+b") as shared:
                shared.write(bytes(_WAL_HEADER))
        self.left = self._stands()

    def _stands(self) -> object:
        """Return a fingerprint of the database and its write-ahead log, or None if either is missing."""
        try:
            found = [Path(f"{self.file}{ending}").stat() for ending in ("", "-wal")]
        except FileNotFoundError:
            return None
        return [(stat.st_ino, stat.st_mode, stat.st_size, stat.st_mtime_ns) for stat in found]


def find_slot(database: str) -> Slot | None:
    """Return the slot that holds this database file, or None."""
    folder, name = os.path.split(os.path.realpath(database))
    return _SLOTS.get(folder) if name == FILE else None


def share_all() -> None:
    """Prepare every slot for a child process, since SQLite connections must not cross a fork."""
    with _LOCK:
        for slot in _SLOTS.values():
            slot.share()

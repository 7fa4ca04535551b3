"""SQLite connections that outlive a test: a new one reads a thousand tables and guards first, and every statement anew.

A test's database lies in a `Slot`, a folder that the next test gets too, written over. A connection that is closed
waits there instead, if nothing was changed of it or of the tables; whoever connects next is given it. It is never
used for a file that somebody else replaced, and never lives on beside another process.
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
_AS_TOLD = (
    "SELECT * FROM pragma_schema_version, pragma_foreign_keys, pragma_ignore_check_constraints, pragma_query_only,"
    " pragma_max_page_count, pragma_busy_timeout, pragma_synchronous, pragma_secure_delete, pragma_journal_mode"
)
_TOLD = frozenset(f"PRAGMA {pragma}" for pragma in PRAGMAS)
_WAL_HEADER = 96
"""Bytes at the beginning of the ``-shm`` file; who finds them empty forgets all pages and reads the log anew."""
_LOCKS = (("", 510, 0x40000002), ("-shm", 1, 128))
"""What a connection holds while it is open (https://sqlite.org/walformat.html): file, bytes, from where."""

_SLOTS: dict[str, Slot] = {}
_TURN = threading.RLock()


class Warm(sqlite3.Connection):
    """Told once what every connection is told: told again, it would forget its statements."""

    slot: Slot
    as_told: object = None
    """Its settings, and the version of its tables, when it was new."""
    used = False

    def execute(self, sql: str, *values: Any) -> sqlite3.Cursor:
        """As always."""
        if sql not in _TOLD:
            return super().execute(sql, *values)
        if self.as_told:
            return self.cursor()
        done = super().execute(sql)
        if sql.endswith(PRAGMAS[-1]):
            self.as_told = super().execute(_AS_TOLD).fetchall()
        return done

    def create_function(self, *given: Any, **named: Any) -> None:
        """SQLAlchemy's own are there already."""
        if not self.used:
            super().create_function(*given, **named)

    def close(self) -> None:
        """Wait in the slot, or end."""
        with _TURN:
            if self in self.slot.busy:
                self.slot.busy.remove(self)
                self.slot.take_back(self)

    def is_as_new(self) -> bool:
        """Whether the next test could tell it from a new one; what it wrote is in the database's own file then."""
        try:
            self.rollback()
            if self.execute(_AS_TOLD).fetchall() != self.as_told:
                return False
            return bool(self.slot.busy) or not self.execute("PRAGMA wal_checkpoint(TRUNCATE)").fetchone()[0]
        except sqlite3.Error:
            return False


class Slot:
    """A folder for one database after the other."""

    def __init__(self, folder: Path) -> None:
        folder.mkdir()
        self.folder, self.file = folder, folder / FILE
        self.idle: list[Warm] = []
        self.busy: set[Warm] = set()
        self.shared = False
        """Whether another process may be at it."""
        self.tables = b""
        self.left: object = None
        self._locked: list[IO[bytes]] = []
        _SLOTS[str(folder.resolve())] = self

    def fill(self, source: Path, tables: bytes) -> None:
        """Become a copy of `source`; connections wait on while its `tables` are those that they have read."""
        with _TURN:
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

    def connect(self, **named: Any) -> Warm:
        """One that waits, else a new one."""
        with _TURN:
            if not self.busy and self.idle and self.left != self._stands():
                self.end_idle()
                self.tables = b""
            if self.idle:
                made = self.idle.pop()
            else:
                made = sqlite3.connect(self.file, factory=Warm, **named | {"cached_statements": 4000})
                made.slot = self
            self.busy.add(made)
            return made

    def take_back(self, connection: Warm) -> None:
        """Let it wait if it can."""
        if self.tables and not self.shared and connection.is_as_new():
            connection.execute("PRAGMA shrink_memory")  # it keeps no page of this database
            connection.used = True
            self.idle.append(connection)
            if not self.busy:
                self._leave()
        else:
            sqlite3.Connection.close(connection)
            self.end_idle()

    def end_idle(self) -> None:
        """Nobody waits any more."""
        while self.idle:
            sqlite3.Connection.close(self.idle.pop())

    def share(self) -> None:
        """Another process may come. A file's locks go whenever this process closes it: ours are taken again."""
        self.end_idle()
        self.shared = True
        for ending, length, start in _LOCKS if self.busy else ():
            if (path := Path(f"{self.file}{ending}")).exists():
                self._locked.append(path.open("rb"))
                fcntl.lockf(self._locked[-1], fcntl.LOCK_SH, length, start)

    def emptied(self) -> bool:
        """Whether the next test can have it; otherwise it is gone."""
        with _TURN:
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
        """As if nobody were connected: whoever reads next believes the file alone."""
        if self.idle:
            with Path(f"{self.file}-shm").open("r+b") as shared:
                shared.write(bytes(_WAL_HEADER))
        self.left = self._stands()

    def _stands(self) -> object:
        try:
            found = [Path(f"{self.file}{ending}").stat() for ending in ("", "-wal")]
        except FileNotFoundError:
            return None
        return [(one.st_ino, one.st_mode, one.st_size, one.st_mtime_ns) for one in found]


def of(database: str) -> Slot | None:
    """The slot that a file lies in."""
    folder, name = os.path.split(os.path.realpath(database))
    return _SLOTS.get(folder) if name == FILE else None


def share_all() -> None:
    """Before a process is started: SQLite's connections cross no fork."""
    with _TURN:
        for slot in _SLOTS.values():
            slot.share()

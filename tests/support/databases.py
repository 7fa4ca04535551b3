"""Databases for tests: a template is made once per run, then copied for each test that asks.

SQLite is a file copy, PostgreSQL a clone inside the run's own cluster. Nothing is shared between tests, so a
test may commit, kill processes or fill the thing with 50,000 rows.
"""

from __future__ import annotations

import itertools
import os
import shutil
import sqlite3
from collections import defaultdict
from collections.abc import Callable
from pathlib import Path

from psycopg import sql
from sqlalchemy import NullPool

from micro_projects.db.engine import create_engine
from support import connection_pool, postgres, rundir

KINDS = ("sqlite", "postgres")
_COUNT = itertools.count(1)
"""Names are never reused in a process, because the application's caches are keyed by database URL."""
FILE_SUFFIXES = ("", "-wal", "-shm", ".queue", ".moved")
"""Suffixes of the files that belong to a SQLite database."""
_FREE: dict[Path, list[connection_pool.Slot]] = defaultdict(list)
"""Reusable slots, by run folder."""
Fill = Callable[[str], None]
"""Given the URL of a database with tables and no rows, puts rows in."""


def make_tables(url: str) -> None:
    """Create all tables and triggers in an empty database."""
    from micro_projects.ops.schema import create_from_models

    engine = create_engine(url, poolclass=NullPool)
    with engine.begin() as connection:
        create_from_models(connection)
    engine.dispose()


def _version(database: Path) -> bytes:
    """Return the schema change counter from a SQLite file's header."""
    with database.open("rb", buffering=0) as file:
        return file.read(44)[40:]


class Databases:
    """Fresh databases of one worker; `folder` is the run's, shared with the other workers."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._made: list[tuple[str, str]] = []
        self.origins: dict[str, str] = {}
        """The template of each database, by URL."""

    def fresh(self, kind: str, template: str = "empty", fill: Fill | None = None) -> str:
        """Return the URL of a new copy of `template`, which `fill` builds on first use.

        `empty` has tables and no rows. Any other name must always be given the same `fill`.
        """
        source = self._template(kind, template, fill)
        name = f"t{os.getpid()}_{next(_COUNT)}"
        if kind == "sqlite":
            (self.folder / name).symlink_to(self._free_slot().folder)
        self._copy(kind, source, name)
        self._made.append((kind, name))
        self.origins[self._url(kind, name)] = f"{kind} {template}"
        return self._url(kind, name)

    def bare(self, kind: str) -> str:
        """Return the URL of a new database without tables, for migration tests."""
        name = f"t{os.getpid()}_{next(_COUNT)}"
        self._create(kind, name)
        self._made.append((kind, name))
        return self._url(kind, name)

    def at_schema(self, kind: str, revision: str) -> str:
        """Return the URL of a new database with an old schema, which is built once from the nearest older one."""
        from micro_projects.ops import migrations

        template = f"schema_{revision}"
        with rundir.file_lock(self.folder, f"{kind}-schemas"):
            built = [path.stem.removeprefix(f"{kind}-") for path in self.folder.glob(f"{kind}-schema_*.done")]
            if template not in built:
                self._drop(kind, template)  # half made by a worker that failed
                if older := max((name for name in built if name < template), default=None):
                    self._copy(kind, older, template)
                else:
                    self._create(kind, template)
                engine = create_engine(self._url(kind, template), poolclass=NullPool)
                migrations.upgrade(engine, revision)
                engine.dispose()
                (self.folder / f"{kind}-{template}.done").touch()
        name = f"t{os.getpid()}_{next(_COUNT)}"
        self._copy(kind, template, name)
        self._made.append((kind, name))
        return self._url(kind, name)

    def keep(self, url: str) -> str:
        """Copy a database for `bring_back` and return the copy's name. It must have no open connections."""
        kind, name = self._of(url)
        kept = f"{name}_{next(_COUNT)}"
        if kind == "sqlite":
            self._fold_wal(self._file(name))
        self._copy(kind, name, kept)
        self._made.append((kind, kept))
        return kept

    def keep_as(self, url: str, kept: str) -> bool:
        """Copy a database under the name `kept` for the rest of the run; return False if a connection prevents it."""
        kind, name = self._of(url)
        if kind == "sqlite" and not self._fold_wal(self._file(name)):
            return False
        self._drop(kind, kept)  # half made by a worker that failed
        self._copy(kind, name, kept)
        return True

    def forget(self, kept: str) -> None:
        """Drop a copy made by `keep_as`."""
        self._drop("sqlite" if self._file(kept).exists() else "postgres", kept)

    def bring_back(self, url: str, kept: str) -> None:
        """Restore the database at `url` from the copy `kept`. It must have no open connections."""
        kind, name = self._of(url)
        if not self._slot(name):
            self._drop(kind, name)
        self._copy(kind, kept, name)

    def _of(self, url: str) -> tuple[str, str]:
        """Return (kind, name) of the database at `url`."""
        return next((kind, name) for kind, name in self._made if self._url(kind, name) == url)

    def drop_all(self) -> None:
        """Drop all databases that this object created."""
        for kind, name in self._made:
            self._drop(kind, name)
        self._made.clear()

    # Templates

    def _template(self, kind: str, template: str, fill: Fill | None) -> str:
        """Return the name of a template database, building it under a lock on first use."""
        name = f"template_{template}"
        with rundir.file_lock(self.folder, f"{kind}-{name}"):
            done = self.folder / f"{kind}-{name}.done"
            if not done.exists():
                self._drop(kind, name)  # half made by a worker that failed
                self._make(kind, name, template, fill)
                done.touch()
        return name

    def _make(self, kind: str, name: str, template: str, fill: Fill | None) -> None:
        """Build a template database: create its tables, or copy the empty template and call `fill`."""
        if template == "empty":
            self._create(kind, name)
            make_tables(self._url(kind, name))
        else:
            assert fill is not None, f"nobody said how to fill the template {template}"
            self._copy(kind, self._template(kind, "empty", None), name)
            fill(self._url(kind, name))
        if kind == "sqlite":
            self._fold_wal(self._file(name))

    # SQLite and PostgreSQL operations

    def _url(self, kind: str, name: str) -> str:
        """Return the URL of the named database, starting PostgreSQL if needed."""
        if kind == "sqlite":
            return f"sqlite:///{self._file(name)}"
        return postgres.url(postgres.start(self.folder), name)

    def _create(self, kind: str, name: str) -> None:
        """Create an empty PostgreSQL database; SQLite needs no such step."""
        if kind == "postgres":
            self._say("CREATE DATABASE {}", name)

    def _copy(self, kind: str, source: str, name: str) -> None:
        """Copy the database `source` to `name`."""
        if slot := self._slot(name):
            usual = _version(self._file("template_empty"))
            slot.fill(self._file(source), usual if _version(self._file(source)) == usual else b"")
        elif kind == "sqlite":
            shutil.copyfile(self._file(source), self._file(name))
        else:
            self._say("CREATE DATABASE {} TEMPLATE {}", name, source, since_15=" STRATEGY file_copy")

    def _drop(self, kind: str, name: str) -> None:
        """Delete the named database, recycling its slot if possible."""
        if slot := self._slot(name):
            (self.folder / name).unlink()
            if slot.emptied():
                _FREE[self.folder].append(slot)
        elif kind == "sqlite":
            for beside in FILE_SUFFIXES:
                Path(f"{self._file(name)}{beside}").unlink(missing_ok=True)
        elif (self.folder / "postgres.json").exists():
            self._say("DROP DATABASE IF EXISTS {} WITH (FORCE)", name)

    def _file(self, name: str) -> Path:
        """Return the path of the named SQLite database."""
        slot = self.folder / name
        return slot / connection_pool.FILE if slot.is_symlink() else self.folder / f"{name}.sqlite3"

    def _slot(self, name: str) -> connection_pool.Slot | None:
        """Return the connection-reuse slot of the named database, or None."""
        return connection_pool.find_slot(str(self._file(name)))

    def _free_slot(self) -> connection_pool.Slot:
        """Return a reusable empty slot, or a new one."""
        free = _FREE[self.folder]
        while free:
            if (slot := free.pop()).emptied():
                return slot
        return connection_pool.Slot(self.folder / f"slot{os.getpid()}_{next(_COUNT)}")

    @staticmethod
    def _fold_wal(path: Path) -> bool:
        """Checkpoint a SQLite write-ahead log into the main file; return False if it is busy."""
        if not (log := Path(f"{path}-wal")).exists() or not log.stat().st_size:
            return True
        connection = sqlite3.connect(path, timeout=0.5)
        busy = connection.execute("PRAGMA wal_checkpoint(TRUNCATE)").fetchone()[0]
        connection.close()
        return not busy

    def _say(self, statement: str, *names: str, since_15: str = "") -> None:
        """Execute a PostgreSQL admin statement with `names` as identifiers, appending `since_15` on version 15 or
        later.
        """
        with postgres.connect(postgres.start(self.folder)) as connection:
            full_statement = statement + (since_15 if connection.info.server_version >= 150000 else "")
            connection.execute(sql.SQL(full_statement).format(*map(sql.Identifier, names)))

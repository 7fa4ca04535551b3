"""Cache test states: the first test builds one with real actions, and later tests copy it.

    @cached_state
    def freeze(self) -> Round: …            a builder's method, or a fixture (below `@pytest.fixture`)

The cache key hashes the previous state, the builder with its arguments and source, the clock, the settings and the
test's patches. After any other write to the database, builders run uncached for the rest of the test. Patches made
inside a builder are not cached: apply them outside.
"""

from __future__ import annotations

import functools
import hashlib
import os
import pickle
import shutil
import struct
import subprocess
import threading
from collections.abc import Callable, Iterator
from contextlib import suppress
from io import BytesIO
from pathlib import Path
from time import process_time, time
from typing import TYPE_CHECKING, Any

from flask import has_app_context
from sqlalchemy import event, inspect
from sqlalchemy.engine import Engine
from sqlalchemy.orm import make_transient_to_detached
from sqlalchemy.orm.attributes import set_committed_value

from micro_projects.community.people.vault import Vault
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import Base, db
from support import application, boards, cache_keys, connection_pool, rundir, seeded_random
from support.databases import Databases

if TYPE_CHECKING:
    import pytest
    from flask import Flask

    from micro_projects.kernel.clock import ManualClock

MIN_FREE_BYTES = {"sqlite": 3 * 1024**3, "postgresql": 6 * 1024**3}
"""Free bytes below which caching a state first evicts unused ones."""
EVICT_AFTER_SECONDS = 15 * 60
"""Seconds without use after which a cached state is safe to evict."""
MIN_BUILD_SECONDS = {"sqlite": 0.05, "postgresql": 0.4}
"""CPU seconds since the last cached state that justify another copy (3 MB, 25 MB)."""


def cached_state[**P, R](maker: Callable[P, R]) -> Callable[P, R]:
    """Decorate a state-building function so that its database state and result are cached for the run."""

    @functools.wraps(maker)
    def reach(*args: P.args, **kwargs: P.kwargs) -> R:
        """Call the builder through the state cache, if the test has one."""
        cache = StateCache.current
        return maker(*args, **kwargs) if cache is None else cache.reach(maker, args, kwargs)

    return reach


def evict_unused(databases: Databases) -> bool:
    """Evict up to fifty least recently used cached states; return whether any were."""
    with rundir.file_lock(databases.folder, "kept"):
        by_last_use = sorted(
            (result_file.stat().st_mtime, result_file.parent)
            for result_file in databases.folder.glob("kept/*/told")
        )
        unused = [folder for at, folder in by_last_use[:50] if at < time() - EVICT_AFTER_SECONDS]
        for folder in unused:
            shutil.rmtree(folder)
            databases.forget(f"kept_{folder.name}")
    return bool(unused)


class StateCache:
    """Tracks which cached state the running test's database is in."""

    current: StateCache | None = None
    body = False
    """Whether the test body is running. If so, states are restored at once; otherwise on the next connection."""

    def __init__(
        self, app: Flask, clock: ManualClock, databases: Databases, patches: pytest.MonkeyPatch
    ) -> None:
        self.app, self.clock, self.databases, self.patches = app, clock, databases, patches
        self.settings = app.extensions["settings"]
        self.url: str = self.settings.database_url
        self.made_for = application.cache_key(self.settings)
        with app.app_context():
            self.engine = db.engine
        self.at = databases.origins.get(self.url) or ""
        self.mark = self._written()
        self.process = os.getpid()
        self.way: list[Path] = []
        self.waiting = ""
        self.copied = False
        self.since = process_time()

    def reach[R](self, maker: Callable[..., R], args: tuple[Any, ...], kwargs: dict[str, Any]) -> R:
        """Restore the cached state and result of `maker`, or run it and cache them."""
        name = self.name(maker, args, kwargs)
        if not name:
            return maker(*args, **kwargs)
        stories = [
            argument
            for argument in (*args, *kwargs.values())
            if getattr(argument, "clock", None) is self.clock
        ]
        folder = self.databases.folder / "kept" / name
        with rundir.file_lock(self.databases.folder, f"kept-{name}"):
            is_cached = self._asked_for(folder)
            if not is_cached or not self._let_go():
                with seeded_random.seeded_by(name):
                    result = maker(*args, **kwargs)
                _reset_session()  # cached or not, or the machine's speed would decide what the test reads
                if (
                    not is_cached
                    and process_time() - self.since > MIN_BUILD_SECONDS[self.engine.dialect.name]
                ):
                    self._keep(
                        folder, (result, [cache_keys.story_attributes(story) for story in stories]), stories
                    )
                    self.since = process_time()
                self.at, self.mark = name, self._written()
                return result
        return self._take(folder, stories)

    def name(self, maker: Callable[..., Any], args: tuple[Any, ...], kwargs: dict[str, Any]) -> str:
        """Return the cache key for running `maker` from the current state; empty if it cannot be cached."""
        alone = threading.current_thread() is threading.main_thread() and os.getpid() == self.process
        if not self.at or not alone or not (self.waiting or self.mark == self._written()):
            return ""
        try:
            inputs = cache_keys.describe(
                (maker, args, kwargs, self.clock.now(), cache_keys.describe_patches(self.patches))
            )
        except cache_keys.Uncacheable, RecursionError:
            return ""
        return hashlib.sha256(
            f"{self.at} {boards.is_auto_posting()} {self.made_for} {cache_keys.source_hash(maker)} {inputs}".encode()
        ).hexdigest()[:24]

    def arrive(self) -> None:
        """Restore the database and data folder of the pending cached state, if any."""
        if not self.waiting:
            return
        name, self.waiting = self.waiting, ""
        self.databases.bring_back(self.url, f"kept_{name}")
        shutil.rmtree(self.settings.home)
        shutil.copytree(self.databases.folder / "kept" / name / "home", self.settings.home)
        self.mark = self._written()

    def stand(self) -> None:
        """Restore the pending state and warm the calendar cache, so that query counts match an uncached run."""
        self.arrive()
        if self.copied:
            self.copied = False
            with self.app.app_context():
                place_queries.calendar()

    # Storing and restoring states

    def _asked_for(self, folder: Path) -> bool:
        """Mark a state and its predecessors as recently used, and return whether it is cached."""
        self.way.append(folder)
        with rundir.file_lock(self.databases.folder, "kept"):
            for state_folder in reversed(self.way):
                with suppress(FileNotFoundError):
                    os.utime(state_folder / "told")
            return (folder / "told").exists()

    def _keep(self, folder: Path, reached: Any, stories: list[Any]) -> None:
        """Cache the current database, data folder and builder result, if there is room and the result can be pickled."""
        while rundir.free_bytes(self.databases.folder) < MIN_FREE_BYTES[self.engine.dialect.name]:
            if not evict_unused(self.databases):
                return
        try:
            pickled = _dump((reached, self.clock.now()), stories)
        except pickle.PicklingError, TypeError, AttributeError:
            return  # the result cannot be pickled
        if self._let_go() and self.databases.keep_as(self.url, f"kept_{folder.name}"):
            shutil.rmtree(folder, ignore_errors=True)
            shutil.copytree(self.settings.home, folder / "home")
            (folder / "told").write_bytes(pickled)

    def _take(self, folder: Path, stories: list[Any]) -> Any:
        """Switch to a cached state, restore the clock and stories, and return the builder's cached result."""
        self.at = self.waiting = folder.name
        self.copied, self.since = True, process_time()
        self.app.extensions["vault"] = Vault.at(folder / "home" / "keys")
        if self.body:
            self.stand()
        (result, story_states), self.clock.at = _load((folder / "told").read_bytes(), stories)
        for story, attributes in zip(stories, story_states, strict=True):
            vars(story).update(attributes)
        return result

    def _let_go(self) -> bool:
        """Close all database connections; return False if one is still checked out."""
        _reset_session()
        if self.engine.pool.checkedout():  # type: ignore[attr-defined]
            return False
        self.engine.dispose()
        return True

    def _written(self) -> object:
        """Return a fingerprint that changes whenever the database or data folder is written to."""
        files = sorted(_list_modification_times(self.settings.home))
        if not self.url.startswith("sqlite"):
            return files, _WRITERS[0]
        database = Path(self.url.removeprefix("sqlite:///"))
        found = database.stat()
        try:
            with Path(f"{database}-shm").open("rb") as shared:
                head = shared.read(48)
        except FileNotFoundError:
            head = b""
        frames = struct.unpack_from("=I", head, 16)[0] if len(head) == 48 else 0
        return files, found.st_mtime_ns, found.st_size, frames and head


def _reset_session() -> None:
    """End the test's transaction, so that rows are read again as they are stored."""
    if has_app_context():
        db.session.rollback()
        db.session.expire_all()  # a rollback outside a transaction expires nothing


def _list_modification_times(folder: Path | str) -> Iterator[tuple[str, int]]:
    """Yield (path, modification time) for everything under a folder."""
    with os.scandir(folder) as listed:
        for entry in listed:
            if entry.name == "security-log":  # grows with every page read, and no builder depends on it
                continue
            yield entry.path, entry.stat().st_mtime_ns
            if entry.is_dir(follow_symlinks=False):
                yield from _list_modification_times(entry.path)


# Pickling of builders' results, with ORM rows stored by their column values


def _dump(result: Any, stories: list[Any]) -> bytes:
    """Pickle a builder's result, storing stories by index and ORM rows by their columns."""

    class Pickler(pickle.Pickler):
        def persistent_id(self, one: Any) -> Any:
            """Return a reference for a story or ORM row, or None to pickle the object normally."""
            at = next((n for n, story in enumerate(stories) if story is one), None)
            if at is not None:
                return "story", at
            return ("row", type(one), _columns(one)) if isinstance(one, Base) else None

    written = BytesIO()
    Pickler(written).dump(result)
    return written.getvalue()


def _load(written: bytes, stories: list[Any]) -> Any:
    """Unpickle a result written by `_dump`."""

    class Unpickler(pickle.Unpickler):
        def persistent_load(self, said: Any) -> Any:
            """Resolve a pickled reference to a story or ORM row."""
            return stories[said[1]] if said[0] == "story" else _rebuild_row(*said[1:])

    return Unpickler(BytesIO(written)).load()


def _columns(row: Base) -> dict[str, Any]:
    """Return the loaded column values of an ORM row, without relationships."""
    found = inspect(row)
    found.mapper.primary_key_from_instance(row)  # loads what expired
    columns = {column.key for column in found.mapper.column_attrs}
    return {name: value for name, value in found.dict.items() if name in columns}


def _rebuild_row(kind: type[Base], columns: dict[str, Any]) -> Base:
    """Rebuild an ORM row from column values and attach it to the session without a query."""
    row: Base = inspect(kind).class_manager.new_instance()
    for name, value in columns.items():
        set_committed_value(row, name, value)
    make_transient_to_detached(row)
    return db.session.merge(row, load=False)


# Detecting database activity

_WRITERS = [0]
"""Counts this process's commits and the child processes it started, which may write."""


@event.listens_for(Engine, "commit")
def _count_commit(connection: Any) -> None:
    """Count a commit as a write."""
    _WRITERS[0] += 1


def _record_child_process() -> None:
    """Count a new child process as a writer and release pooled SQLite connections."""
    _WRITERS[0] += 1
    connection_pool.share_all()


@functools.wraps(subprocess.Popen.__init__)
def _popen(self: Any, *args: Any, **kwargs: Any) -> None:
    """Wrap `Popen.__init__` to record that a child process is starting."""
    _record_child_process()
    _POPEN(self, *args, **kwargs)


_POPEN = subprocess.Popen.__init__
subprocess.Popen.__init__ = _popen  # type: ignore[method-assign]
os.register_at_fork(before=_record_child_process)  # an audit hook would be too slow


@event.listens_for(Engine, "do_connect")  # listeners on the class run before an engine's own
def _restore_before_connect(*_: Any) -> None:
    """Restore any pending cached state before a database connection opens."""
    if StateCache.current is not None:
        StateCache.current.arrive()


@event.listens_for(Engine, "do_connect")
def _reuse_connection(dialect: Any, record: Any, given: list[Any], named: dict[str, Any]) -> Any:
    """Return a reusable SQLite connection from the database's slot, or None to connect normally."""
    slot = connection_pool.find_slot(given[0]) if dialect.name == "sqlite" else None
    return slot.connect(**named) if slot and not slot.shared else None

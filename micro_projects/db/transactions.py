"""Transactions: one writer at a time, consistent reads, and callbacks after commit."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from time import perf_counter
from typing import Any

import sqlalchemy as sa
from blinker import Signal
from flask import has_app_context
from sqlalchemy import event
from sqlalchemy.engine import Connection, Engine
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from micro_projects.db import sqlite
from micro_projects.db.engine import configure_engine
from micro_projects.db.session import db
from micro_projects.kernel import memory_budget

LOCK_SECONDS = 30
"""Longest wait for the write lock, in all."""
lock_acquired = Signal()
"""Sent with the `seconds` that a transaction waited for the write lock."""


@contextmanager
def write_transaction(
    session: Session, *, shared: bool = False, seconds: float = LOCK_SECONDS
) -> Iterator[None]:
    """Run the block in a write transaction under the global write lock; commit on success, else roll back.

    `shared` transactions (ballots) exclude only non-shared ones. SQLite uses a fair file lock before BEGIN
    IMMEDIATE, because its busy handler starves writers; PostgreSQL uses an advisory lock. Reads inside see the
    latest data. Raises `OperationalError` if the lock is not free within `seconds`.
    """
    session.rollback()
    session.expire_all()  # a rollback does not expire objects left by an earlier commit
    engine = session.get_bind()
    assert isinstance(engine, Engine)
    configure_engine(engine)  # the caller may have brought an engine of its own
    started = perf_counter()
    with _hold_sqlite_lock(engine, seconds):
        try:
            connection = _begin_write(session, engine, shared, seconds - (perf_counter() - started))
            if connection.dialect.name == "postgresql":
                if seconds < LOCK_SECONDS:
                    connection.exec_driver_sql(f"SET LOCAL lock_timeout = {round(seconds * 1000)}")
                _import_postgresql().acquire_write_lock(connection, shared)
            lock_acquired.send(seconds=perf_counter() - started)
            yield
            session.commit()
        except BaseException:
            session.rollback()
            raise
        if engine.dialect.name == "sqlite" and not shared:
            sqlite.checkpoint(engine)


def _begin_write(session: Session, engine: Engine, shared: bool, seconds: float) -> Connection:
    """Begin a write transaction, reconnecting if SQLite opened the connection while the disk was read-only."""
    options = {"write": True, "shared": shared, "lock_seconds": seconds}
    try:
        return session.connection(execution_options=options)
    except OperationalError as error:
        if not getattr(error.orig, "sqlite_errorname", "").startswith("SQLITE_READONLY"):
            raise
        session.rollback()
        engine.dispose()
        return session.connection(execution_options=options)


@contextmanager
def _hold_sqlite_lock(engine: Engine, seconds: float) -> Iterator[None]:
    """Hold SQLite's write lock for the block; does nothing on PostgreSQL."""
    if engine.dialect.name != "sqlite":
        yield
        return
    with sqlite.queue(engine.url.database, seconds):
        yield


def begin_snapshot() -> None:
    """Start a new read transaction that sees one consistent snapshot until the next rollback."""
    db.session.rollback()
    db.session.connection(execution_options={"one_moment": True})


@memory_budget.queueing.connect
def _end_reading(_sender: object) -> None:
    """On SQLite an open read delays every ballot, and keeps earlier versions of the box in the log."""
    if has_app_context() and (session := db.session()).in_transaction():
        has_changes = session.new or session.dirty or session.deleted
        if not has_changes and not session.connection().get_execution_options().get("write"):
            session.commit()  # a rollback would expire the loaded rows


def read_alone(question: sa.Executable, values: Mapping[str, Any]) -> Sequence[Any]:
    """Run one query and return its rows.

    Querying outside a transaction saves the BEGIN and ROLLBACK round trips before a write.
    """
    with db.engine.connect().execution_options(alone=True) as connection:
        return connection.execute(question, values).all()


def _import_postgresql() -> Any:
    """Import the PostgreSQL module lazily: its driver takes half a second to load."""
    from micro_projects.db import postgresql

    return postgresql


_CALLBACKS_KEY = "once the act is written"


def after_commit(do: Callable[[], None]) -> None:
    """Call `do` once the transaction commits. `do` is never called if the transaction rolls back."""
    db.session().info.setdefault(_CALLBACKS_KEY, []).append(do)


@event.listens_for(db.session, "after_commit")
def _run_commit_callbacks(session: Session) -> None:
    for callback in session.info.pop(_CALLBACKS_KEY, ()):
        callback()


@event.listens_for(db.session, "after_soft_rollback")
def _discard_commit_callbacks(session: Session, previous: Any) -> None:
    session.info.pop(_CALLBACKS_KEY, None)

"""PostgreSQL advisory locks that let only one server of a cluster do a task at a time.

A lock ends with its connection, so a failed server's lock is released within half a minute.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial

from sqlalchemy import func, select
from sqlalchemy.engine import Engine

# Advisory lock ids for writes, the scheduler and the signer. See `postgresql.acquire_write_lock` for the first.
ACTS = 0x3A3A5
CLOCK = 0x3A3A6
SIGNER = 0x3A3A7


@contextmanager
def hold_lock(engine: Engine, whose: int) -> Iterator[None]:
    """Wait for the advisory lock `whose` and hold it for the block. Does nothing on SQLite, which has one server."""
    if engine.dialect.name == "sqlite":
        yield
        return
    with engine.connect() as connection:
        connection.execute(select(func.pg_advisory_xact_lock(whose)))
        yield


@contextmanager
def try_long_lock(engine: Engine, whose: int) -> Iterator[Callable[[], object] | None]:
    """Try to take the advisory lock `whose` without waiting; yield a keep-alive function, or None if it is taken.

    Call the function regularly: PostgreSQL ends a transaction that is idle for ten minutes.
    """
    if engine.dialect.name == "sqlite":
        yield lambda: None
        return
    with engine.connect() as connection:
        acquired = connection.scalar(select(func.pg_try_advisory_xact_lock(whose)))
        yield partial(connection.scalar, select(1)) if acquired else None

"""Whose turn it is where several machines could do the same: the database they share says so.

A turn ends with its connection. When a machine is lost, PostgreSQL gives its turn to another within half a minute.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial

from sqlalchemy import func, select
from sqlalchemy.engine import Engine

ACTS, CLOCK, SIGNER = 0x3A3A5, 0x3A3A6, 0x3A3A7
"""Each has a lock of its own; acts take theirs with their transaction (`postgresql.take_turn`)."""


@contextmanager
def turn(engine: Engine, whose: int) -> Iterator[None]:
    """Wait until nobody else has it. SQLite serves one machine, where nobody else could."""
    if engine.dialect.name == "sqlite":
        yield
        return
    with engine.connect() as connection:
        connection.execute(select(func.pg_advisory_xact_lock(whose)))
        yield


@contextmanager
def turn_if_free(engine: Engine, whose: int) -> Iterator[bool]:
    """Whether one has it, without waiting: who has not leaves the work to whoever is at it."""
    with long_turn_if_free(engine, whose) as keep:
        yield keep is not None


@contextmanager
def long_turn_if_free(engine: Engine, whose: int) -> Iterator[Callable[[], object] | None]:
    """The same, with what to call now and then: PostgreSQL ends the turn of whoever is silent for ten minutes."""
    if engine.dialect.name == "sqlite":
        yield lambda: None
        return
    with engine.connect() as connection:
        ours = connection.scalar(select(func.pg_try_advisory_xact_lock(whose)))
        yield partial(connection.scalar, select(1)) if ours else None

"""Only one host runs the scheduler and signer at a time, and a disconnected host loses the lock."""

from __future__ import annotations

from contextlib import contextmanager
from datetime import datetime

import pytest
from sqlalchemy import NullPool, text
from sqlalchemy.exc import OperationalError

from micro_projects.db.advisory_locks import CLOCK, SIGNER, hold_lock, try_long_lock
from micro_projects.db.engine import create_engine

LOSE = "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory' AND granted AND objid = :whose"
SILENT = """SELECT state_change FROM pg_stat_activity JOIN pg_locks USING (pid)
WHERE locktype = 'advisory' AND granted AND objid = :whose AND datname = current_database()"""


@pytest.mark.postgres
def test_leader_lock_is_exclusive_until_lost(database_url: str) -> None:
    engine, other = (create_engine(database_url, poolclass=NullPool) for _ in range(2))
    first = try_lock(engine, CLOCK)
    assert first.__enter__()
    with try_lock(other, CLOCK) as second, hold_lock(other, SIGNER):
        assert not second
    with other.begin() as connection:
        connection.execute(text(LOSE), {"whose": CLOCK})
    with hold_lock(other, CLOCK), try_lock(other, CLOCK) as third:
        assert not third
    with pytest.raises(OperationalError):
        first.__exit__(None, None, None)


@pytest.mark.postgres
def test_long_running_leader_sends_heartbeats(database_url: str) -> None:
    engine = create_engine(database_url, poolclass=NullPool)

    def silent_since() -> datetime:
        with engine.connect() as connection:
            return connection.scalars(text(SILENT), {"whose": CLOCK}).one()

    with try_long_lock(engine, CLOCK) as keep, try_long_lock(engine, CLOCK) as second:
        assert second is None
        before = silent_since()
        keep()
        assert silent_since() > before


def test_leader_lock_is_always_granted_on_sqlite(database_url: str) -> None:
    engine = create_engine(database_url, poolclass=NullPool)
    with try_lock(engine, CLOCK) as first, try_lock(engine, CLOCK) as second:
        assert first
        assert second


@contextmanager
def try_lock(engine, whose):
    with try_long_lock(engine, whose) as keep_alive:
        yield keep_alive is not None

"""Several machines, one clock and one signer at a time; who is lost has no turn any more."""

from __future__ import annotations

from datetime import datetime

import pytest
from sqlalchemy import NullPool, text
from sqlalchemy.exc import OperationalError

from micro_projects.db.advisory_locks import CLOCK, SIGNER, long_turn_if_free, turn, turn_if_free
from micro_projects.db.engine import create_engine

LOSE = "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory' AND granted AND objid = :whose"
SILENT = """SELECT state_change FROM pg_stat_activity JOIN pg_locks USING (pid)
WHERE locktype = 'advisory' AND granted AND objid = :whose AND datname = current_database()"""


@pytest.mark.postgres
def test_one_at_a_time_until_it_is_lost(database_url: str) -> None:
    engine, other = (create_engine(database_url, poolclass=NullPool) for _ in range(2))
    first = turn_if_free(engine, CLOCK)
    assert first.__enter__()
    with turn_if_free(other, CLOCK) as second, turn(other, SIGNER):
        assert not second
    with other.begin() as connection:
        connection.execute(text(LOSE), {"whose": CLOCK})
    with turn(other, CLOCK), turn_if_free(other, CLOCK) as third:
        assert not third
    with pytest.raises(OperationalError):
        first.__exit__(None, None, None)


@pytest.mark.postgres
def test_a_long_turn_is_heard_from(database_url: str) -> None:
    engine = create_engine(database_url, poolclass=NullPool)

    def silent_since() -> datetime:
        with engine.connect() as connection:
            return connection.scalars(text(SILENT), {"whose": CLOCK}).one()

    with long_turn_if_free(engine, CLOCK) as keep, long_turn_if_free(engine, CLOCK) as second:
        assert second is None
        before = silent_since()
        keep()
        assert silent_since() > before


def test_sqlite_has_one_machine(database_url: str) -> None:
    engine = create_engine(database_url, poolclass=NullPool)
    with turn_if_free(engine, CLOCK) as first, turn_if_free(engine, CLOCK) as second:
        assert first
        assert second

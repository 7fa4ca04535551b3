"""Shortcuts on PostgreSQL connections."""

from __future__ import annotations

import time

import psycopg
import sqlalchemy as sa

from micro_projects.db import postgresql

PREPARED = 200
TRUSTED_SECONDS = 0.1


class Connection(postgresql.Connection):
    """A connection that can test itself."""

    used = 0.0
    """When its last transaction ended, in monotonic seconds."""

    def answers(self) -> bool:
        """Return whether the server still answers."""
        try:
            self.execute("SELECT", prepare=False)
        except psycopg.Error:
            return False
        return True

    def commit(self) -> None:
        """Commit and note the time."""
        self.used = time.monotonic()
        super().commit()

    def rollback(self) -> None:
        """Roll back and note the time."""
        self.used = time.monotonic()
        super().rollback()


def take_turn_or_give_way(connection: sa.Connection) -> bool:
    """Take the write lock and return True. Nothing is written before the lock, so there is nobody to give way to."""
    postgresql.acquire_write_lock(connection, shared=False)
    return True

"""Let another thread work just before this one sends a given SQL statement."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from threading import get_ident

from flask import current_app
from sqlalchemy import event, text

from micro_projects.extensions import db
from support.concurrency import TIMEOUT

ASKS_FOR_LOCK = "pg_advisory_xact_lock("


@contextmanager
def run_before_statement(other: Callable[[], object], at: str = ASKS_FOR_LOCK) -> Iterator[list[Future]]:
    """Run `other` to its end before the first statement that contains `at` (default: PostgreSQL's write lock)."""
    app, thread_id, begun = current_app._get_current_object(), get_ident(), []

    def inside():
        """Call `other` in a new request context."""
        with app.test_request_context():
            return other()

    def on_statement(connection, cursor, statement, *more):
        """Run `other` in another thread and wait for it, the first time a matching statement is sent."""
        if at in statement and not begun and get_ident() == thread_id:
            begun.append(pool.submit(inside))
            begun[0].result(TIMEOUT)

    event.listen(db.engine, "before_cursor_execute", on_statement)
    try:
        with ThreadPoolExecutor(1) as pool:
            yield begun
    finally:
        event.remove(db.engine, "before_cursor_execute", on_statement)
    assert begun, f"no statement contained {at}"


def count_committed_rows(of: str) -> int:
    """Count the committed rows of the table `of`, on a separate connection."""
    with db.engine.connect() as connection:
        return connection.scalar(text(f"SELECT count(*) FROM {of}"))

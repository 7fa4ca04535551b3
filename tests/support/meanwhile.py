"""Somebody else acts while an act has written its many rows and has not had its turn yet (PostgreSQL)."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from threading import get_ident

from flask import current_app
from sqlalchemy import event, text

from micro_projects.extensions import db
from micro_projects.web.acting import act
from support.crowd import PATIENCE

ASKS_WHO_WAITS, ASKS_FOR_TURN = "pg_blocking_pids", "pg_advisory_xact_lock("


@contextmanager
def meanwhile(
    other: Callable[[], object], at: str = ASKS_WHO_WAITS, *, until: Callable[[], object] | None = None
) -> Iterator[list[Future]]:
    """When an act has written its rows, somebody else does `other`: to its end, or `until` that holds."""
    app, mine, begun = current_app._get_current_object(), get_ident(), []

    def inside():
        with app.test_request_context():
            return other()

    def hear(connection, cursor, statement, *more):
        if at in statement and not begun and get_ident() == mine:
            begun.append(pool.submit(inside))
            patience = time.monotonic() + PATIENCE
            while until and not until():
                assert time.monotonic() < patience
            if not until:
                begun[0].result(PATIENCE)

    event.listen(db.engine, "before_cursor_execute", hear)
    try:
        with ThreadPoolExecutor(1) as pool:
            yield begun
    finally:
        event.remove(db.engine, "before_cursor_execute", hear)
    assert begun, "nothing was written before the turn"


def rows(of: str) -> int:
    with db.engine.connect() as connection:
        return connection.scalar(text(f"SELECT count(*) FROM {of}"))


def rows_in_an_act(of: str) -> Callable[[], int]:
    def read() -> int:
        with act():
            return rows(of)

    return read


def somebody_waits() -> int:
    return rows("pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'")

"""`/readyz` of a running server whose database can be read but not written."""

from __future__ import annotations

import sqlite3
import sys
import time
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import httpx
import pytest

from support.ballot import stamp_newest_migration
from support.serving import COMMAND, TIMEOUT, ServerProcess

pytestmark = [pytest.mark.founded, pytest.mark.slow]


def test_readyz_fails_until_the_scheduler_can_write(environment, database_url: str, tmp_path: Path) -> None:
    served = ServerProcess(environment, tmp_path / "log")
    served.command = (sys.executable, "-c", COMMAND)  # a forked server would log to pytest

    def execute(sql: str) -> None:
        with closing(sqlite3.connect(database_url.removeprefix("sqlite:///"))) as connection:
            connection.execute(sql)

    def read_readiness() -> str:
        return httpx.get(f"{served.address}/readyz", timeout=TIMEOUT).text

    def wait_until(holds: Callable[[], bool]) -> None:
        until = time.monotonic() + TIMEOUT
        while not holds():
            assert time.monotonic() < until, served.log.read_text()[-2000:]
            time.sleep(0.1)

    stamp_newest_migration(database_url)
    execute("CREATE TRIGGER no_room BEFORE INSERT ON heartbeat BEGIN SELECT RAISE(ABORT, 'full'); END")
    served.start()
    try:
        wait_until(
            lambda: served.log.read_text().count("could not record the uptime check") > 1
        )  # a whole pass
        assert "cannot write" in read_readiness()
        execute("DROP TRIGGER no_room")
        wait_until(lambda: read_readiness() == "ready\n")
    finally:
        served.stop()

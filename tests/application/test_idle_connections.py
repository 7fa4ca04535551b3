"""Idle connections never use up a worker's open files."""

import sys
from contextlib import ExitStack, closing
from http.client import HTTPConnection
from urllib.parse import urlsplit

import pytest

from support import ballot
from support.serving import COMMAND, TIMEOUT, ServerProcess

pytestmark = [pytest.mark.founded, pytest.mark.integration]
OPEN_FILES = 128


def test_more_visitors_than_open_files_can_keep_their_connections(app, environment, clock, tmp_path):
    ballot.stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    served = ServerProcess(environment | {"MICRO_PROJECTS_WORKERS": "1"}, tmp_path / "log", clock.now())
    limit = f"import resource; resource.setrlimit(resource.RLIMIT_NOFILE, ({OPEN_FILES}, {OPEN_FILES}))"
    served.command = (sys.executable, "-c", f"{limit}; {COMMAND}")
    statuses = set()
    with ExitStack() as stack:
        stack.callback(served.stop)
        served.start()
        for _ in range(OPEN_FILES + 10):
            visitor = HTTPConnection(urlsplit(served.address).netloc, timeout=TIMEOUT)
            stack.enter_context(closing(visitor)).request("GET", "/healthz")
            response = visitor.getresponse()
            response.read()
            statuses.add(response.status)
    assert statuses == {200}
    assert "Too many open files" not in served.log.read_text()

"""Fixtures for the services around a deployed application."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from support import bucket
from support.programs import report_missing


@pytest.fixture(scope="session")
def storage(tmp_path_factory: pytest.TempPathFactory) -> Iterator[bucket.Storage]:
    """S3-compatible storage, shared by the tests of a worker."""
    if bucket.program() is None:
        report_missing("SeaweedFS is not installed (scripts/system_packages.sh storage)")
    with bucket.running(tmp_path_factory.mktemp("storage")) as server:
        yield server

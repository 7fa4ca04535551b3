"""Handle a missing external program: a skip on a developer's machine, a failure in CI."""

from __future__ import annotations

import os
from typing import NoReturn

import pytest


def report_missing(reason: str) -> NoReturn:
    """Skip the running test, or fail it when `REQUIRE_TEST_PROGRAMS` is set."""
    if os.environ.get("REQUIRE_TEST_PROGRAMS"):
        pytest.fail(reason, pytrace=False)
    pytest.skip(reason)

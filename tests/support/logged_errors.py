"""Fail tests on errors that background workers only log."""

from __future__ import annotations

import logging
from collections.abc import Iterator
from contextlib import contextmanager


class _Errors(logging.Handler):
    def __init__(self) -> None:
        super().__init__(logging.ERROR)
        self.said: list[str] = []

    def emit(self, record: logging.LogRecord) -> None:
        """Store the formatted log record."""
        self.said.append(self.format(record))


@contextmanager
def expect_none() -> Iterator[None]:
    """Fail at the end of the block if the application logged an error in this process."""
    errors, ours = _Errors(), logging.getLogger("micro_projects")
    ours.addHandler(errors)
    try:
        yield
    finally:
        ours.removeHandler(errors)
    assert not errors.said, f"logged, and the test is not marked `logs_errors`: {errors.said[0]}"

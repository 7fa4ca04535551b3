"""The clock, the signer and the messenger log what fails and go on: in a test that would pass unnoticed."""

from __future__ import annotations

import logging
from collections.abc import Iterator
from contextlib import contextmanager


class _Errors(logging.Handler):
    def __init__(self) -> None:
        super().__init__(logging.ERROR)
        self.said: list[str] = []

    def emit(self, record: logging.LogRecord) -> None:
        self.said.append(self.format(record))


@contextmanager
def nothing() -> Iterator[None]:
    """Fails with the first error that the program logged meanwhile, in this process."""
    errors, ours = _Errors(), logging.getLogger("micro_projects")
    ours.addHandler(errors)
    try:
        yield
    finally:
        ours.removeHandler(errors)
    assert not errors.said, f"logged, and the test is not marked `logs_errors`: {errors.said[0]}"

"""Work is counted, not timed: the lines of Python that run are the same on a slow machine and a busy one."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def at_most(lines: int) -> Iterator[None]:
    """Fail when what runs meanwhile in this thread, libraries included, takes more than so many lines."""
    run, before = 0, sys.gettrace()

    def count(frame, event, argument):
        nonlocal run
        run += event == "line"
        return count

    sys.settrace(count)
    try:
        yield
    finally:
        sys.settrace(before)
    assert run <= lines, f"{run:,} lines"

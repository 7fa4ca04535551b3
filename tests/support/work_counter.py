"""Measure work by counting executed lines and calls, which unlike time does not depend on the host."""

from __future__ import annotations

import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from types import CodeType


@contextmanager
def line_budget(lines: int) -> Iterator[None]:
    """Fail if the block executes more than `lines` lines of Python in this thread, libraries included."""
    run, before = 0, sys.gettrace()

    def count(frame, event, argument):
        """Count line events as a trace function."""
        nonlocal run
        run += event == "line"
        return count

    sys.settrace(count)
    try:
        yield
    finally:
        sys.settrace(before)
    assert run <= lines, f"{run:,} lines"


@contextmanager
def count_calls() -> Iterator[Counter[CodeType]]:
    """Yield a counter of the calls made in this thread during the block, keyed by code object."""
    seen: Counter[CodeType] = Counter()
    before = sys.getprofile()

    def note(frame, event, argument):
        """Count call events as a profile function."""
        if event == "call":
            seen[frame.f_code] += 1

    sys.setprofile(note)
    try:
        yield seen
    finally:
        sys.setprofile(before)

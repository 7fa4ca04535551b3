"""Work is counted, not timed: the lines of Python that run are the same on a slow machine and a busy one."""

from __future__ import annotations

import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from types import CodeType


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


@contextmanager
def called() -> Iterator[Counter[CodeType]]:
    """How often each function is called meanwhile in this thread, by its `__code__`."""
    seen: Counter[CodeType] = Counter()
    before = sys.getprofile()

    def note(frame, event, argument):
        if event == "call":
            seen[frame.f_code] += 1

    sys.setprofile(note)
    try:
        yield seen
    finally:
        sys.setprofile(before)

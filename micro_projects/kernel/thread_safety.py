"""Thread-safety helpers."""

from __future__ import annotations

import gc
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import wraps
from typing import TypeVar

T = TypeVar("T")
_parsing = threading.Lock()


def made_once(make: Callable[[], T]) -> Callable[[], T]:
    """Cache a slow function without arguments; concurrent callers wait for the first instead of repeating the work."""
    cached: list[T] = []
    lock = threading.Lock()

    @wraps(make)
    def get_cached() -> T:
        if not cached:
            with lock:
                if not cached:
                    cached.append(make())
        return cached[0]

    return get_cached


@contextmanager
def parsing() -> Iterator[None]:
    """Wrap `ast.parse`, which raises SystemError on Debian 12's Python if another thread parses meanwhile.

    Threads can only switch there during garbage collection, so that is paused too (CPython issue 106905).
    """
    with _parsing:
        if gc_was_enabled := gc.isenabled():  # leave it off if the caller turned it off
            gc.disable()
        try:
            yield
        finally:
            if gc_was_enabled:
                gc.enable()

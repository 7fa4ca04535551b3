"""Thread-safety helpers."""

from __future__ import annotations

import threading
from collections.abc import Callable
from functools import wraps


def made_once[T](make: Callable[[], T]) -> Callable[[], T]:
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

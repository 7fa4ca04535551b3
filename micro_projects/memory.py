"""What a web worker no longer needs goes back to the system: Gunicorn's hooks, where the C library is glibc.

Left to itself that keeps a heap for each thread, and whatever the largest sheet, workbook or bundle once took.
"""

from __future__ import annotations

import ctypes
import gc
import resource
from typing import Any

from micro_projects.web import press

GROWN = 2048
"""Pages, newly touched, after which it is worth looking: 8 MiB."""
LARGE = 8 * 1024 * 1024
"""Bytes from which a block goes back as soon as it is free: checking a password takes 19 MiB."""
_M_TRIM_THRESHOLD, _M_MMAP_THRESHOLD, _M_ARENA_MAX = -1, -3, -8
_LIBC = ctypes.CDLL(None)
_touched = 0


def keep_small() -> None:
    """From here on, and in the processes that this one forks: one heap for all threads, and sheets set elsewhere."""
    press.own_process = True
    if hasattr(_LIBC, "malloc_trim"):
        _LIBC.mallopt(_M_ARENA_MAX, 1)
        _LIBC.mallopt(_M_MMAP_THRESHOLD, LARGE)
        _LIBC.mallopt(_M_TRIM_THRESHOLD, LARGE)


def post_request(worker: Any, request: Any) -> None:
    """Once the answer is sent."""
    global _touched
    touched = resource.getrusage(resource.RUSAGE_SELF).ru_minflt
    if touched - _touched > GROWN and hasattr(_LIBC, "malloc_trim"):
        _touched = touched
        gc.collect(1)
        _LIBC.malloc_trim(0)

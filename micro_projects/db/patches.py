"""The one patch to SQLAlchemy, applied on import. `query_cache` needs it because threads share its aliases."""

from __future__ import annotations

import os
import threading
from collections.abc import Callable
from functools import wraps

from sqlalchemy.sql import WriteableColumnCollection


def _wrap_in_lock[**P, M](find: Callable[P, M]) -> Callable[P, M]:
    """Wrap SQLAlchemy's column lookup in a lock, because shared aliases build their column index lazily.

    A concurrent lookup would find nothing, fall back to the base table's column and cache the wrong query for the
    life of the process.
    """
    lock = threading.RLock()
    os.register_at_fork(before=lock.acquire, after_in_parent=lock.release, after_in_child=lock.release)

    @wraps(find)
    def call_locked(*args: P.args, **kwargs: P.kwargs) -> M:
        with lock:
            return find(*args, **kwargs)

    return call_locked


WriteableColumnCollection.corresponding_column = _wrap_in_lock(  # type: ignore[method-assign]
    WriteableColumnCollection.corresponding_column
)

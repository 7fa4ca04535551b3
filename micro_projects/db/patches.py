"""The one patch to SQLAlchemy, applied on import. `query_cache` needs it because threads share its aliases."""

from __future__ import annotations

import os
import threading
from collections.abc import Callable
from functools import wraps
from typing import ParamSpec, TypeVar

from sqlalchemy.sql import WriteableColumnCollection

M = TypeVar("M")

P = ParamSpec("P")


def _one_at_a_time(find: Callable[P, M]) -> Callable[P, M]:
    """An alias or subquery indexes its columns when it is first asked for one, and threads share them.

    Another thread that asks meanwhile is told that there is none. SQLAlchemy then takes the table's own column, warns,
    and keeps that: a statement asks about the wrong row for as long as the process lives.
    """
    lock = threading.RLock()
    os.register_at_fork(before=lock.acquire, after_in_parent=lock.release, after_in_child=lock.release)

    @wraps(find)
    def locked(*args: P.args, **kwargs: P.kwargs) -> M:
        with lock:
            return find(*args, **kwargs)

    return locked


WriteableColumnCollection.corresponding_column = _one_at_a_time(  # type: ignore[method-assign]
    WriteableColumnCollection.corresponding_column
)

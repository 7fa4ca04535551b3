"""Many rows of an act, written before its turn where the database lets two write at once: on PostgreSQL.

They are in the act's own transaction, so nobody sees them unless all of it is done. What another act may have changed
meanwhile the action asks in its turn; it writes them where they are not `written` (docs/decisions/one-writer.md).
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from functools import partial
from typing import Any, TypeAlias, TypeVar, TypeVarTuple, cast

from micro_projects.extensions import EARLY, db

T = TypeVar("T")
Given = TypeVarTuple("Given")
Rows: TypeAlias = "partial[Any]"
"""A function that writes them, with all its arguments but the last: the time."""


def write(rows: Rows, now: datetime) -> None:
    """Write them, and note it for the act."""
    db.session.info[EARLY] = rows, rows(now)


def written(writer: Callable[[*Given, datetime], T], *given: *Given) -> T | None:
    """What `writer` answered when it wrote just this before the act's turn; None when it did not."""
    rows, answer = db.session.info.get(EARLY, (None, None))
    if rows is None or rows.func is not writer or rows.args != given:
        return None
    del db.session.info[EARLY]
    return cast(T, answer)

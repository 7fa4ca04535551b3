"""Writing rows before the write lock is taken.

`first`, `piece_first` and `early` are accepted and never called, as 0.2.0 did on SQLite. `written` then returns None,
and the action writes its rows itself.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from typing import Any, TypeAlias, TypeVar, TypeVarTuple, cast

from sqlalchemy.orm import Session

from micro_projects.db import transactions
from micro_projects.extensions import db
from micro_projects.kernel import jobs
from micro_projects.web.transactions import begin_write

T = TypeVar("T")
Given = TypeVarTuple("Given")
Rows: TypeAlias = "partial[Any]"
"""A function that writes rows, with all its arguments but the last: the time."""
EARLY = "written_early"


class Overtaken(RuntimeError):  # noqa: N818 - a released name
    """A transaction did not claim the rows that `write` wrote for it, and was rolled back."""


def write(rows: Rows, now: datetime) -> None:
    """Write the rows and keep the result for `written`."""
    db.session.info[EARLY] = rows, rows(now)


def written(writer: Callable[[*Given, datetime], T], *given: *Given) -> T | None:
    """Claim the result of `write` for this function and these arguments; None if there is none."""
    rows, result = db.session.info.get(EARLY, (None, None))
    if rows is None or rows.func is not writer or rows.args != given:
        return None
    del db.session.info[EARLY]
    return cast(T, result)


@contextmanager
def _require_claimed(session: Session) -> Iterator[None]:
    """Raise `Overtaken` if the block leaves a result of `write` unclaimed."""
    try:
        yield
        if EARLY in session.info:
            raise Overtaken
    finally:
        session.info.pop(EARLY, None)


@contextmanager
def act(*, shared: bool = False, once: str = "", first: Rows | None = None) -> Iterator[datetime]:
    """Use `begin_write` instead."""
    with begin_write(shared=shared, once=once) as now, _require_claimed(db.session()):
        yield now


@contextmanager
def write_transaction(
    session: Session, *, shared: bool = False, early: Callable[[], None] | None = None
) -> Iterator[None]:
    """Use `db.transactions.write_transaction` instead."""
    with transactions.write_transaction(session, shared=shared), _require_claimed(session):
        yield


@dataclass(frozen=True, init=False)
class Job(jobs.Job):
    """A scheduled job with the fields of 0.2.0, in their order."""

    first: Callable[[jobs.Due, Any], Any] | None = None
    piece_first: Callable[[jobs.Due], Any] | None = None

    def __init__(
        self,
        name: str,
        due: Callable[[datetime], Iterable[jobs.Due]],
        run: Callable[..., None],
        ahead: Callable[[jobs.Due], Any] | None = None,
        among: Any = None,
        piece: Callable[[jobs.Due, datetime], bool] | None = None,
        first: Callable[[jobs.Due, Any], Any] | None = None,
        piece_first: Callable[[jobs.Due], Any] | None = None,
        turns_on: Callable[[datetime], object] | None = None,
    ) -> None:
        super().__init__(name, due, run, ahead, among, piece, turns_on)
        vars(self).update(first=first, piece_first=piece_first)

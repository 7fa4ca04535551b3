"""Declarations of scheduled jobs. Each package lists its own in ``jobs.JOBS``; `server.scheduler` runs them."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextvars import ContextVar
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from micro_projects.kernel.refusal import require
from micro_projects.kernel.state_machine import WRONG_STATE


@dataclass(frozen=True, slots=True)
class Due:
    """A due item of a job: a key that is never reused within the job, and the time it became due."""

    key: str
    due_at: datetime


@dataclass(frozen=True, slots=True)
class Job:
    """A scheduled job: `due(now)` lists its due items (at most three queries) and `run(item, now)` processes one.

    `run` executes in a write transaction. If it raises `Refused`, the item is retried on the next pass; if it
    returns, the item is done. The other fields are optional.

    `ahead(item)` does slow reading or computing before the write lock is taken. Its result is `run`'s third
    argument, and `run` must check that it is still valid. If it may take minutes, it should call `pause()`
    regularly.

    `piece(item, now)` does one short part of work too large for one transaction, and returns whether there was any.
    Each call has its own transaction, before `ahead` and `run`. Pieces are not recorded, so it must find the
    remaining work itself.

    `among` is an SQL condition that some row satisfies whenever anything is due, or a function that builds it after
    all hooks are registered. Its time parameters come from `community.audit_trail.time_placeholders`. The scheduler
    tests all jobs' conditions in one query and skips the jobs without a match.

    `turns_on(now)` is for an expensive `due`. It cheaply returns a value that changes whenever something may have
    become due within the hour. After `due` finds nothing, it is skipped until that value changes or the next hour
    begins.

    `affects` is for a job that works in many batches. It names every other job whose due items `run` can change,
    so that the scheduler asks only those between batches. The default, None, means any job.
    """

    name: str
    due: Callable[[datetime], Iterable[Due]]
    run: Callable[..., None]
    ahead: Callable[[Due], Any] | None = None
    among: Any = None
    piece: Callable[[Due, datetime], bool] | None = None
    turns_on: Callable[[datetime], object] | None = None
    affects: tuple[str, ...] | None = None


def require_due(still: object) -> None:
    """Raise `Refused` unless a job's item is `still` due inside its transaction."""
    require(still, WRONG_STATE)


meanwhile: ContextVar[Callable[[], None] | None] = ContextVar("meanwhile", default=None)
"""The callback behind `pause`; the scheduler sets it while a job's `ahead` runs."""


def pause() -> None:
    """Let other jobs run during a long preparation, expiring loaded rows; elsewhere do nothing."""
    if (run_other_jobs := meanwhile.get()) is not None:
        run_other_jobs()

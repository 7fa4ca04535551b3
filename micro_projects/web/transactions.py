"""Write transactions for views and jobs. Each yields the current time, read after the write lock is taken."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from datetime import datetime, timedelta

from flask import Flask, current_app, has_request_context, request
from sqlalchemy.exc import OperationalError

from micro_projects.db.transactions import LOCK_SECONDS, write_transaction
from micro_projects.extensions import db
from micro_projects.kernel.clock import read_unmoved_time
from micro_projects.kernel.clock_jump import ClockJumpDetector
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.web import sole_community
from micro_projects.web.context import now
from micro_projects.web.idempotency import PAGE, WORDS, require_new

CLOCK_LEAPT = Refusal(
    "clock_leapt",
    N_("服务器时钟出现异常跳变，校准前暂停办理，本次未作任何更改。"),
    N_("请稍后重试。如临近截止时间，请拨打社区电话登记。"),
    503,
)

WRITE_FAILURES = (Refused, OperationalError, OSError)
"""What a write raises while writes are paused, the database is locked or the disk is full."""
ACTED = "micro_projects.acted"
"""WSGI environ key that is set once the request has committed a write."""


@contextmanager
def begin_write(*, shared: bool = False, once: str = "", seconds: float = LOCK_SECONDS) -> Iterator[datetime]:
    """Open a write transaction and yield the current time: ``with begin_write() as now:``.

    Commits on exit and rolls back on any exception. Rows loaded earlier are reloaded under the write lock. `shared`
    is only for casting ballots: shared transactions may run alongside each other, but not alongside other writes.
    `once` (`PAGE` or `WORDS`, see `web.idempotency`) raises `DuplicateSubmission` for a duplicate submission. Raises
    `Refused` (503) after a clock jump. `seconds` is the longest wait for the lock.
    """
    with write_transaction(db.session(), shared=shared, seconds=seconds):
        at = now()
        require(measure_clock_jump(current_app) is None, CLOCK_LEAPT)
        sole_community.load()
        if once:
            require_new(once, at)
        yield at
    if has_request_context():
        request.environ[ACTED] = True  # a later error page must not claim that nothing was saved


def begin_create() -> AbstractContextManager[datetime]:
    """Open a write transaction in which the same data from the same session is written only once."""
    return begin_write(once=WORDS)


def begin_form_write() -> AbstractContextManager[datetime]:
    """Open a write transaction for a form; the same data from the same rendered page is written once."""
    return begin_write(once=PAGE)


@contextmanager
def begin_attempt() -> Iterator[datetime]:
    """Open a write transaction to record a rate-limit attempt, without marking the form itself as saved."""
    is_first_write = has_request_context() and ACTED not in request.environ
    with begin_write() as at:
        yield at
    if is_first_write:
        del request.environ[ACTED]


def measure_clock_jump(app: Flask) -> timedelta | None:
    """Return the size of an unconfirmed system clock jump, which blocks writes; None if the clock is trusted."""
    clock_monitor: ClockJumpDetector | None = app.extensions.get("steady")
    return clock_monitor.leapt(read_unmoved_time(app.extensions["clock"])) if clock_monitor else None


def may_be_written(error: BaseException) -> bool:
    """Return whether the request's write was or may have been committed despite `error`."""
    unanswered = getattr(getattr(error, "orig", None), "unanswered", False)
    return unanswered or (has_request_context() and ACTED in request.environ)

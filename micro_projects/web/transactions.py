"""Around every act: one short write transaction, and the time read once its lock is held."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from datetime import datetime, timedelta

from flask import Flask, current_app, has_request_context, request

from micro_projects.db.transactions import write_transaction
from micro_projects.extensions import db
from micro_projects.kernel.clock_jump import Steady
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.context import now
from micro_projects.web.idempotency import PAGE, WORDS, require_new

CLOCK_LEAPT = Refusal(
    "clock_leapt",
    N_("服务器的时钟突然变了，核对好时间以前不能办理；什么也没有改动。"),
    N_("请过一会儿再试；截止时间临近的，请打社区电话登记。"),
    503,
)

ACTED = "micro_projects.acted"
"""In a request's environment: something that it asked for is written."""


@contextmanager
def begin_write(*, shared: bool = False, once: str = "") -> Iterator[datetime]:
    """One act of the procedure: ``with act() as now:`` around one action.

    Commits at the end; a `Refused` or any error rolls everything back. Rows loaded before are read
    again inside, under the lock. `shared` is for casting a ballot only: such acts run side by side,
    but never beside another act. `once`: a form sent again is not done again (`PAGE`, `WORDS` of `web.idempotency`).
    """
    with write_transaction(db.session(), shared=shared):
        at = now()
        require(measure_clock_jump(current_app) is None, CLOCK_LEAPT)
        if once:
            require_new(once, at)
        yield at
    if has_request_context():
        request.environ[ACTED] = True  # whatever fails from here on, this is done: no page may say otherwise


def begin_create() -> AbstractContextManager[datetime]:
    """`act()` for what adds something by a form: sent again, it is there once."""
    return begin_write(once=WORDS)


def begin_form_write() -> AbstractContextManager[datetime]:
    """`act()` for any other form: what one page sends twice is done once."""
    return begin_write(once=PAGE)


@contextmanager
def begin_attempt() -> Iterator[datetime]:
    """`act()` that counts a try: what the form asks for is not written by it, and no page may say so."""
    first = has_request_context() and ACTED not in request.environ
    with begin_write() as at:
        yield at
    if first:
        del request.environ[ACTED]


def measure_clock_jump(app: Flask) -> timedelta | None:
    """By how much the machine's clock has leapt, so that nothing can be done by it; None when it is believed."""
    steady: Steady | None = app.extensions.get("steady")
    return steady.leapt(app.extensions["clock"].now()) if steady else None


def may_be_written(error: BaseException) -> bool:
    """Whether something that a request asked for is, or may be, in the database although it ended in `error`."""
    unanswered = getattr(getattr(error, "orig", None), "unanswered", False)
    return unanswered or (has_request_context() and ACTED in request.environ)

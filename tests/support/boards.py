"""A worker who hangs every sheet the moment it is posted, so that a test about something else need not."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.people.models import Person
from micro_projects.disclosure import hookspecs as disclosure_hooks
from micro_projects.disclosure.log.models import Notice, PostingReport
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject

BOARD = "社区公告栏"


def hang(notice: Notice, subjects: Sequence[Subject], now: datetime) -> None:
    """The row a posting report leaves; an unreported sheet makes the period longer."""
    worker = db.session.scalar(select(Person.id).order_by(Person.id).limit(1))
    if worker is not None and notice.ends_at is not None:
        db.session.add(PostingReport(notice_id=notice.id, by_id=worker, at=now, board=BOARD, file_id=None))
        db.session.flush()


HANG = disclosure_hooks.notice_posted.bind(hang)


@contextmanager
def at_once() -> Iterator[None]:
    """While this lasts every sheet is hung."""
    before = HANG.hook.functions
    HANG.hook.functions = dict(before)
    HANG.register()
    try:
        yield
    finally:
        HANG.hook.functions = before


def hung() -> bool:
    """Whether it does."""
    return hang in HANG.hook.functions.get(HANG.kind, ())

"""Automatically report notices as posted on paper, for tests about something else."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.people.models import Person
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log.models import Notice, PostingReport
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject

BOARD = "社区公告栏"


def report_posted(notice: Notice, subjects: Sequence[Subject], now: datetime) -> None:
    """Insert a posting report for a timed notice; without one, its period would be extended."""
    worker = db.session.scalar(select(Person.id).order_by(Person.id).limit(1))
    if worker is not None and notice.ends_at is not None:
        db.session.add(PostingReport(notice_id=notice.id, by_id=worker, at=now, board=BOARD, file_id=None))
        db.session.flush()


AUTO_POSTING = disclosure_hookspecs.notice_posted.bind(report_posted)


@contextmanager
def auto_posting() -> Iterator[None]:
    """Report every notice as posted on paper during the block."""
    before = AUTO_POSTING.hook.functions
    AUTO_POSTING.hook.functions = dict(before)
    AUTO_POSTING.register()
    try:
        yield
    finally:
        AUTO_POSTING.hook.functions = before


def is_auto_posting() -> bool:
    """Return whether automatic posting reports are active."""
    return report_posted in AUTO_POSTING.hook.functions.get(AUTO_POSTING.kind, ())

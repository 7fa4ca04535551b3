"""Queries for reminders: notices about to end, unposted notices, unchecked letter boxes and objection deadlines."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime, timedelta

from sqlalchemy import Select, exists, select

from micro_projects.community.audit_trail.models import DueWork
from micro_projects.community.audit_trail.time_placeholders import Moment
from micro_projects.db.expressions import few_after
from micro_projects.disclosure.log.models import Notice, NoticeSubject, PostingReport
from micro_projects.disclosure.objections.models import OPEN_STATES, Objection
from micro_projects.extensions import db

BEFORE = timedelta(hours=39)
"""The lead time from 09:00 on the previous day to a 24:00 deadline."""
MORNING = timedelta(hours=15)
"""The lead time from 09:00 to a 24:00 deadline on the same day."""
BEFORE_NOON = timedelta(hours=3)
LONGEST_HOLIDAY = timedelta(days=20)


def ending(now: datetime) -> Sequence[Notice]:
    """Return the public notices that end within 39 hours of `now`, for a reminder at 09:00 the day before."""
    return db.session.scalars(select_ending(now)).all()


def select_ending(now: Moment) -> Select[Notice]:
    query = select(Notice).where(Notice.ends_at > now, Notice.ends_at <= now + BEFORE)
    return query.order_by(Notice.ends_at, Notice.id)


def unposted(now: datetime) -> Sequence[Notice]:
    """Return the recent running notices that have never been reported as posted on a board."""
    return db.session.scalars(select_unposted(now)).all()


def select_unposted(now: Moment) -> Select[Notice]:
    query = select(Notice).where(
        few_after(Notice.ends_at, now),
        Notice.posted_at > now - LONGEST_HOLIDAY,
        ~exists().where(PostingReport.notice_id == Notice.id),
    )
    return query.order_by(Notice.ends_at, Notice.id)


def unconfirmed(now: datetime) -> Sequence[Notice]:
    """Return the ended notices that still hold a subject and whose letter box check is due this morning or late."""
    return db.session.scalars(select_unconfirmed(now)).all()


def select_unconfirmed(now: Moment) -> Select[Notice]:
    query = select(Notice).where(
        Notice.ends_at <= now,
        Notice.has_box,
        Notice.letter_box_at.is_(None),
        Notice.gate_confirmed_at <= now + BEFORE_NOON,
        Notice.gate_unconfirmed_at > now,
        Notice.id.in_(select(NoticeSubject.notice_id).where(NoticeSubject.waits())),
    )
    return query.order_by(Notice.id)


def running_out(now: datetime) -> Sequence[Objection]:
    """Return the open objections whose deadline is today or tomorrow."""
    query = select(Objection).where(
        Objection.state.in_(OPEN_STATES), Objection.due_at > now, Objection.due_at <= now + BEFORE
    )
    return db.session.scalars(query.order_by(Objection.due_at, Objection.id)).all()


def processed_keys(job: str, keys: Iterable[str]) -> set[str]:
    key_list = list(keys)
    if not key_list:
        return set()
    return set(db.session.scalars(select(DueWork.key).where(DueWork.job == job, DueWork.key.in_(key_list))))

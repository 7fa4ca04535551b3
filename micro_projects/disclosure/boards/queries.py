"""Queries on posted notices, reports that they are down, and a community's notice boards."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, ScalarSelect, Select, Subquery, and_, exists, func, select

from micro_projects.community.audit_trail.time_placeholders import Moment
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.disclosure.boards.models import AbsenceReport, DamageReport
from micro_projects.disclosure.log.models import Notice, PostingReport
from micro_projects.extensions import db

KNOWN = 12
"""The maximum number of board names suggested in the form."""


def is_posted() -> ColumnElement[bool]:
    return exists().where(PostingReport.notice_id == Notice.id, ~_is_confirmed_down())


def is_never_posted() -> ColumnElement[bool]:
    return ~exists().where(PostingReport.notice_id == Notice.id)


def has_pending_report() -> ColumnElement[bool]:
    return exists().where(
        PostingReport.notice_id == Notice.id,
        DamageReport.report_id == PostingReport.id,
        DamageReport.found.is_(None),
    )


def _is_confirmed_down() -> ColumnElement[bool]:
    return exists().where(DamageReport.report_id == PostingReport.id, DamageReport.found.is_(True))


def is_reported_missing() -> ColumnElement[bool]:
    """Match a `Notice` of which somebody missed a sheet. Whoever posted that sheet cannot dismiss this alone."""
    copy = get_alias(PostingReport, "missed")
    is_gone = exists().where(
        copy.notice_id == Notice.id,
        DamageReport.report_id == copy.id,
        DamageReport.what == "gone",
        DamageReport.found.is_not(False) | (DamageReport.seen_by == copy.by_id),
    )
    return is_gone.correlate(Notice) | exists().where(AbsenceReport.notice_id == Notice.id)


def is_proof_awaited(now: datetime) -> ColumnElement[bool]:
    """Match a `Notice` whose posting cannot be called late yet, since a second person still has time to confirm it."""
    is_open = PostingReport.defers_period | (PostingReport.proof_due_at > now)
    claim = exists().where(PostingReport.notice_id == Notice.id, PostingReport.awaits_proof, is_open)
    return claim.correlate(Notice) & ~is_reported_missing()


def was_reported_missing(notice_id: int) -> bool:
    return bool(db.session.scalar(select(is_reported_missing()).select_from(Notice).filter_by(id=notice_id)))


def find_first_posting_time(notice_id: int) -> datetime | None:
    return db.session.scalar(select(func.min(PostingReport.on_board_at)).filter_by(notice_id=notice_id))


def list_deferring(notice_id: int) -> Sequence[PostingReport]:
    return db.session.scalars(select(PostingReport).filter_by(notice_id=notice_id, defers_period=True)).all()


def list_provable_with(report: PostingReport) -> Sequence[PostingReport]:
    """Return a report and the others with its photo and day that can still be confirmed."""
    query = (
        select(PostingReport)
        .join(Notice, Notice.id == PostingReport.notice_id)
        .where(PostingReport.awaits_proof, PostingReport.file_id == report.file_id)
        .where(PostingReport.happened_on == report.happened_on)
        .where((PostingReport.id == report.id) | ~is_reported_missing())
    )
    return db.session.scalars(query.order_by(PostingReport.id)).all()


def select_lapsed_proofs(now: Moment) -> Select[PostingReport, datetime | None]:
    """Select (report, end of its notice) where the period ended and nobody confirmed the day in time."""
    return (
        select(PostingReport, Notice.ends_at)
        .join(Notice, Notice.id == PostingReport.notice_id)
        .where(PostingReport.awaits_proof, PostingReport.defers_period)
        .where(PostingReport.proof_due_at <= now, Notice.ends_at <= now)
    )


def select_last_down_times() -> Subquery:
    """Select `notice_id` and `at`, the latest time since which a copy was confirmed down or damaged."""
    return (
        select(PostingReport.notice_id.label("notice_id"), func.max(DamageReport.told_at).label("at"))
        .join(DamageReport, and_(DamageReport.report_id == PostingReport.id, DamageReport.found.is_(True)))
        .group_by(PostingReport.notice_id)
        .subquery()
    )


def down_since(notice: Notice) -> datetime | None:
    """Return since when a notice has been on no board; None if it is posted now or never was."""
    if db.session.scalar(select(Notice.id).where(Notice.id == notice.id, is_posted())) is not None:
        return None
    down_times = select_last_down_times()
    query: Select[datetime] = select(down_times.c.at).where(down_times.c.notice_id == notice.id)
    return db.session.scalar(query)


class PostedCopy(NamedTuple):
    """A posted copy of a notice, with the confirmed report that it is down (if any) and its pending report count."""

    report: PostingReport
    found: DamageReport | None
    hints: int


def select_pending_report_count() -> ScalarSelect[int]:
    return (
        select(func.count())
        .where(DamageReport.report_id == PostingReport.id, DamageReport.found.is_(None))
        .correlate(PostingReport)
        .scalar_subquery()
    )


def list_posted_copies(notice_id: int) -> Sequence[PostedCopy]:
    """Return every copy of a notice ever posted on a board, oldest first, in one query."""
    query = (
        select(PostingReport, DamageReport, select_pending_report_count())
        .outerjoin(
            DamageReport, and_(DamageReport.report_id == PostingReport.id, DamageReport.found.is_(True))
        )
        .where(PostingReport.notice_id == notice_id)
        .order_by(PostingReport.id)
    )
    return [PostedCopy(row[0], row[1], row[2]) for row in db.session.execute(query)]


def list_pending_reports(report_id: int) -> Sequence[DamageReport]:
    query = select(DamageReport).where(DamageReport.report_id == report_id, DamageReport.found.is_(None))
    return db.session.scalars(query.order_by(DamageReport.told_at, DamageReport.id)).all()


def boards(place_id: int) -> Sequence[str]:
    """Return the board names from an area's earlier posting reports, most recently used first."""
    return db.session.scalars(*_select_boards(place_id)).all()


@built_once
def _select_boards(place_id: int) -> Select[str]:
    return (
        select(PostingReport.board)
        .join(Notice, Notice.id == PostingReport.notice_id)
        .where(Notice.place_id == place_id)
        .group_by(PostingReport.board)
        .order_by(func.max(PostingReport.id).desc())
        .limit(KNOWN)
    )

"""Queries for notices that were extended or are due an extension."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, Text, cast, exists, func, select, union_all

from micro_projects.community.audit_trail.time_placeholders import Moment
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import CalendarVersion
from micro_projects.db.expressions import few_after
from micro_projects.db.query_cache import built_once
from micro_projects.db.types import UtcDateTime
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.boards import queries as board_queries
from micro_projects.disclosure.boards import rules as board_rules
from micro_projects.disclosure.extensions import rules
from micro_projects.disclosure.extensions.models import NoticeExtension
from micro_projects.disclosure.extensions.uptime_models import Outage
from micro_projects.disclosure.extensions.uptime_queries import current_outage
from micro_projects.disclosure.log.models import Notice, NoticeSubject, PostingReport
from micro_projects.extensions import db


def of_notice(notice_id: int) -> Sequence[NoticeExtension]:
    return db.session.scalars(*_select_extensions(notice_id)).all()


@built_once
def _select_extensions(notice_id: int) -> Select[NoticeExtension]:
    query = select(NoticeExtension).where(NoticeExtension.notice_id == notice_id)
    return query.order_by(NoticeExtension.id)


class PendingExtension(NamedTuple):
    """A notice and an outage that it has not yet been extended for."""

    notice: Notice
    outage: Outage


def owed(notice_id: int | None = None) -> Sequence[PendingExtension]:
    """Return the (notice, outage) pairs still due an extension, optionally for one notice, in one query."""
    rows = db.session.execute(*_select_pending_extensions(notice_id, of_one=notice_id is not None))
    return [PendingExtension(row[0], row[1]) for row in rows if _is_significant_outage(row[0], row[1])]


@built_once
def _select_pending_extensions(notice_id: int | None, *, of_one: bool) -> Select[Notice, Outage]:
    query = (
        select(Notice, Outage)
        .join(Outage, (Outage.starts_at < Notice.ends_at) & (Outage.ends_at > Notice.posted_at))
        .where(
            Outage.seconds >= rules.COUNTS_ON_LAST_DAY.total_seconds(),
            _is_extendable(),
            ~exists().where(NoticeExtension.notice_id == Notice.id, NoticeExtension.outage_id == Outage.id),
        )
        .order_by(Outage.id, Notice.id)
    )
    return query.where(Notice.id == notice_id) if of_one else query


def _is_significant_outage(notice: Notice, outage: Outage) -> bool:
    """Return whether a finished outage overlaps a notice's period enough to extend it."""
    assert notice.ends_at is not None
    assert outage.ends_at is not None
    return rules.outage_qualifies(outage.starts_at, outage.ends_at, notice.posted_at, notice.ends_at)


def has_uncompensated_outage(notice: Notice, now: datetime) -> bool:
    """Return whether an ongoing or not yet compensated outage affects the notice's period."""
    ongoing = current_outage()
    assert notice.ends_at is not None
    if ongoing and rules.outage_qualifies(ongoing.starts_at, now, notice.posted_at, notice.ends_at):
        return True
    return bool(owed(notice.id))


def gains_days(notice: Notice, now: datetime) -> bool:
    """Return whether the notice is due an outage extension and still holds a subject or an appeal period."""
    if not (notice.ends_at and has_uncompensated_outage(notice, now)):
        return False
    return bool(db.session.scalar(select(Notice.id).where(Notice.id == notice.id, _is_extendable())))


def awaits_extension(notice: Notice, now: datetime) -> bool:
    """Return whether the notice's end has passed but is about to be extended for an outage."""
    return notice.ends_at is not None and notice.ends_at <= now and gains_days(notice, now)


def unaccounted() -> ColumnElement[bool]:
    """Return the SQL condition that an `Outage` overlaps a `Notice`'s period and has not been compensated."""
    compensated = exists().where(
        NoticeExtension.notice_id == Notice.id, NoticeExtension.outage_id == Outage.id
    )
    is_long = Outage.seconds >= rules.COUNTS_ON_LAST_DAY.total_seconds()
    overlaps = Outage.ends_at.is_(None) | (is_long & (Outage.ends_at > Notice.posted_at))
    return (Outage.starts_at < Notice.ends_at) & overlaps & ~compensated.correlate(Notice, Outage)


def seems_over_after(notice: Notice, outages: Iterable[Outage], now: datetime) -> bool:
    """Return whether the end has passed but an outage will extend it; `outages` can save a query."""
    since = notice.posted_at
    until = notice.ends_at
    lost = until and any(
        rules.outage_qualifies(outage.starts_at, outage.ends_at or now, since, until) for outage in outages
    )
    return bool(lost) and awaits_extension(notice, now)


def select_counted_before() -> Select[Notice]:
    """Select extendable notices counted with an older calendar and unfinished when it changed."""
    newest = select(CalendarVersion).order_by(CalendarVersion.id.desc()).limit(1)
    adopted_at = newest.with_only_columns(CalendarVersion.made_at).scalar_subquery()
    return select(Notice).where(
        few_after(Notice.gate_unconfirmed_at, adopted_at),
        Notice.calendar_version != cast(newest.with_only_columns(CalendarVersion.id).scalar_subquery(), Text),
        _is_extendable(),
    )


def over_holidays() -> Sequence[Notice]:
    """Return the pending notices with a working day that has since become a holiday, in two queries."""
    calendar = place_queries.calendar()
    return [
        notice
        for notice in db.session.scalars(select_counted_before().order_by(Notice.id)).all()
        if notice.ends_at
        and rules.days_off(
            notice.posted_at, notice.ends_at, place_queries.edition(notice.calendar_version), calendar
        )
    ]


def never_posted(now: datetime) -> Sequence[Notice]:
    """Return the ended notices that were on no board for their last working day and are due an extension for it."""
    return [
        row[0] for row in db.session.execute(select_never_posted(now)) if _was_down_full_day(row[0], row[1])
    ]


def runs_again(notice: Notice, now: datetime) -> bool:
    """Return whether an ended notice is due an extension for having been on no board."""
    row = db.session.execute(*_select_unposted_notice(notice.id, now)).first()
    return row is not None and _was_down_full_day(row[0], row[1])


@built_once
def _select_unposted_notice(notice_id: int, now: datetime) -> Select[Notice, datetime]:
    """Select (notice, unposted since) if it ended on no board and has not been extended for that."""
    return select_never_posted(now).where(Notice.id == notice_id)


def select_never_posted(now: Moment) -> Select[Notice, datetime]:
    """Return a query for (notice, unposted since) of ended notices on no board and not yet extended for that."""
    down_times = board_queries.select_last_down_times()
    return (
        select(Notice, func.coalesce(down_times.c.at, Notice.posted_at, type_=UtcDateTime()))
        .outerjoin(down_times, down_times.c.notice_id == Notice.id)
        .where(
            Notice.ends_at <= now,
            _is_holding_subject(),
            ~board_queries.is_posted(),
            ~exists().where(NoticeExtension.notice_id == Notice.id, NoticeExtension.reason == "unposted"),
        )
        .order_by(Notice.ends_at, Notice.id)
    )


def _was_down_full_day(notice: Notice, since: datetime) -> bool:
    """Return whether a full working day lies between `since` and the notice's end."""
    assert notice.ends_at is not None
    return board_rules.whole_day(since, notice.ends_at, place_queries.edition(notice.calendar_version))


def lengthened(notice_id: int, reason: str) -> bool:
    query = select(NoticeExtension.id).where(
        NoticeExtension.notice_id == notice_id, NoticeExtension.reason == reason
    )
    return db.session.scalar(query.limit(1)) is not None


def get_posting_deadline(notice: Notice) -> datetime:
    return rules.posting_deadline(notice.posted_at, place_queries.edition(notice.calendar_version))


def reported(notice_id: int) -> bool:
    return db.session.scalar(select(PostingReport.id).where(PostingReport.notice_id == notice_id)) is not None


def _is_holding_subject() -> ColumnElement[bool]:
    return Notice.id.in_(_select_holding_notice_ids())


def _is_extendable() -> ColumnElement[bool]:
    """Return the SQL condition that a `Notice` can be extended: it holds a subject or sets an appeal deadline."""
    appealable: Select[int] = disclosure_hookspecs.select_appealable_notices()
    return Notice.id.in_(union_all(_select_holding_notice_ids(), appealable.correlate(None)))


def _select_holding_notice_ids() -> Select[int]:
    return select(NoticeSubject.notice_id).where(NoticeSubject.waits())


def load_last_extension_times(notice_ids: Sequence[int]) -> dict[int, datetime]:
    """Return when each of these notices was last extended, omitting those that never were."""
    query = select(NoticeExtension).where(NoticeExtension.notice_id.in_(notice_ids))
    return {row.notice_id: row.at for row in db.session.scalars(query.order_by(NoticeExtension.id))}

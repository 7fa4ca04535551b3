"""Queries on heartbeats, outages and notice extensions."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Select, func, select

from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.extensions.models import NoticeExtension
from micro_projects.disclosure.extensions.uptime_models import Heartbeat, Outage
from micro_projects.disclosure.log.models import Notice
from micro_projects.extensions import db

# How many of each the uptime page lists.
MOST_OUTAGES = 100
MOST_EXTENSIONS = 50


def heartbeat(part: str) -> Heartbeat | None:
    """Return the heartbeat of `clock` (the scheduler) or `pages` (the web server), if ever seen."""
    return db.session.get(Heartbeat, part)


def current_outage() -> Outage | None:
    outage: Outage | None = db.session.scalar(*_select_current_outage())
    return outage


@built_once
def _select_current_outage() -> Select[Outage]:
    return select(Outage).where(Outage.ends_at.is_(None))


def district() -> Place:
    """Return the top-level area, under which outages are published."""
    return db.session.scalars(select(Place).where(Place.parent_id.is_(None)).order_by(Place.id)).first() or (
        db.session.scalars(select(Place).order_by(Place.id)).one()
    )


class OutageRow(NamedTuple):
    outage: Outage
    notices: int


def outages(limit: int = MOST_OUTAGES) -> Sequence[OutageRow]:
    extension_count = (
        select(func.count()).where(NoticeExtension.outage_id == Outage.id).correlate(Outage).scalar_subquery()
    )
    rows = db.session.execute(select(Outage, extension_count).order_by(Outage.starts_at.desc()).limit(limit))
    return [OutageRow(row[0], row[1]) for row in rows]


def times_down() -> int:
    return db.session.scalar(select(func.count(Outage.id))) or 0


class UptimeTotals(NamedTuple):
    """Uptime totals: when monitoring began, the last successful probe, and the seconds of downtime."""

    since: datetime | None
    seen_at: datetime | None
    seconds: int


def total() -> UptimeTotals:
    """Return the uptime totals since monitoring began."""
    lost = select(func.coalesce(func.sum(Outage.seconds), 0)).scalar_subquery()
    query = select(Heartbeat.since, Heartbeat.seen_at, lost).where(Heartbeat.part == "pages")
    row = db.session.execute(query).first()
    return UptimeTotals(row[0], row[1], row[2]) if row else UptimeTotals(None, None, 0)


class ExtensionRow(NamedTuple):
    extension: NoticeExtension
    code: str


def extensions(limit: int = MOST_EXTENSIONS) -> Sequence[ExtensionRow]:
    query = (
        select(NoticeExtension, Notice.code)
        .join(Notice, Notice.id == NoticeExtension.notice_id)
        .order_by(NoticeExtension.id.desc())
        .limit(limit)
    )
    return [ExtensionRow(row[0], row[1]) for row in db.session.execute(query)]

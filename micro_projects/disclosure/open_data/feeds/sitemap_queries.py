"""Queries for the sitemap, which is split into parts by id range."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import Select, func, select
from sqlalchemy.orm import InstrumentedAttribute

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.log.models import Log, LogEntry, Notice
from micro_projects.extensions import db
from micro_projects.kernel.batch import Slug, make_slug

PART = 5000
"""The number of ids per sitemap part. The protocol allows 50,000 URLs."""
PAGES = ("proposal", "project", "session", "round")
"""Subject kinds that have their own page."""


def parts() -> dict[str, int]:
    """Return the number of sitemap files per kind of page; each covers a fixed range of ids."""
    notices = db.session.scalar(select(func.max(Notice.id))) or 0
    subjects = db.session.scalar(select(func.max(SubjectRow.id))) or 0
    counts = {"subjects": subjects // PART + 1, "notices": notices // PART + 1}
    for code, size in db.session.execute(select(Log.code, Log.size)):
        counts[f"disclosures-{code}"] = max(size - 1, 0) // PART + 1
    return counts


def list_nonempty_parts() -> list[str]:
    """Return the names of the sitemap parts to list, skipping empty id ranges."""
    names = []
    for kind, key in (("subjects", SubjectRow.id), ("notices", Notice.id)):
        names += [f"{kind}-{first // PART}" for first in db.session.scalars(_select_first_id_per_part(key))]
    logs = ((kind, count) for kind, count in parts().items() if kind.startswith("disclosures-"))
    return names + [f"{kind}-{n}" for kind, count in logs for n in range(count)]


def _select_first_id_per_part(key: InstrumentedAttribute[int]) -> Select[int]:
    """Select the lowest `key` in each non-empty id range; each range is one sitemap file."""
    first_ids = select(func.min(key).label("first")).cte(recursive=True)
    beyond = select(func.min(key)).where(key >= (first_ids.c.first // PART + 1) * PART)
    first_ids = first_ids.union_all(select(beyond.scalar_subquery()).where(first_ids.c.first.is_not(None)))
    return select(first_ids.c.first).where(first_ids.c.first.is_not(None)).order_by(first_ids.c.first)


def subjects(part: int) -> list[tuple[str, str, datetime]]:
    """Return (kind, code, last publication time) of the published subjects in a sitemap part, in one query."""
    query = (
        select(SubjectRow.kind, SubjectRow.code, func.max(LogEntry.issued_at))
        .join(LogEntry, (LogEntry.subject_kind == SubjectRow.kind) & (LogEntry.subject_id == SubjectRow.id))
        .where(SubjectRow.id >= part * PART, SubjectRow.id < (part + 1) * PART, SubjectRow.kind.in_(PAGES))
        .group_by(SubjectRow.id, SubjectRow.kind, SubjectRow.code)
        .order_by(SubjectRow.id)
    )
    return [(row[0], row[1], row[2]) for row in db.session.execute(query)]


def notices(part: int) -> list[tuple[str, datetime]]:
    """Return (code, posting time) of the notices in a sitemap part, in one query."""
    query = select(Notice.code, Notice.posted_at).where(
        Notice.id >= part * PART, Notice.id < (part + 1) * PART
    )
    return [(row[0], row[1]) for row in db.session.execute(query.order_by(Notice.id))]


def disclosures(log: str, part: int) -> list[tuple[int, datetime]]:
    """Return (index, time) of a log's entries in a sitemap part, in one query."""
    query = (
        select(LogEntry.index, LogEntry.issued_at)
        .join(Log, Log.id == LogEntry.log_id)
        .where(Log.code == log, LogEntry.index >= part * PART, LogEntry.index < (part + 1) * PART)
        .order_by(LogEntry.index)
    )
    return [(row[0], row[1]) for row in db.session.execute(query)]


def cycles() -> list[tuple[str, Slug]]:
    """Return (area code, year) of each cycle that has log entries, in one query."""
    log_entries = select(LogEntry.log_id).where(
        LogEntry.subject_kind == "cycle", LogEntry.subject_id == Cycle.id
    )
    query = (
        select(Place.code, Cycle.year, Cycle.batch)
        .select_from(Cycle)
        .join(SubjectRow, SubjectRow.id == Cycle.id)
        .join(Place, Place.id == SubjectRow.place_id)
        .where(log_entries.exists())
        .order_by(Place.code, Cycle.year, Cycle.batch)
    )
    return [(row[0], make_slug(row[1], row[2])) for row in db.session.execute(query)]

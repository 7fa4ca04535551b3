"""Create administrative areas and calendar versions."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import extract, insert, literal, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places import hookspecs
from micro_projects.community.places.models import CalendarDay, CalendarVersion, CalendarYear, Place
from micro_projects.db import bulk
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.web.formatting import ZONE


class DayLine(NamedTuple):
    on: date
    working: bool
    name: str
    source: str
    provisional: bool


def add_place(
    by: Actor,
    parent: Place | None,
    level: str,
    code: str,
    name: str,
    name_en: str,
    now: datetime,
    **contact: str,
) -> Place:
    """Create and return an area below `parent` (None for the district). The caller checks permissions."""
    place = Place(
        parent_id=parent.id if parent else None,
        level=level,
        code=code,
        name=name,
        name_en=name_en,
        path=f"{parent.path if parent else ''}{code}/",
        **contact,
    )
    db.session.add(place)
    db.session.flush()
    audit_trail.write_audit_entry(by, "places.add", None, now, place=place.id)
    return place


def import_calendar(by: Actor, days: Iterable[DayLine], now: datetime) -> CalendarVersion:
    """Create and return a calendar version in which `days` replace their years and other years are copied.

    Running deadlines are never shortened (see `calendar_rules.add_working_days`), and the scheduler extends notices
    that lose working days.
    """
    lines = list(days)
    years = {line.on.year for line in lines}
    previous_version = db.session.scalar(
        select(CalendarVersion.id).order_by(CalendarVersion.id.desc()).limit(1)
    )
    # Numbered explicitly, because a sequence would not reuse the number shown in a rolled-back preview.
    version = CalendarVersion(id=(previous_version or 0) + 1, made_at=now, zone=str(ZONE))
    bulk.reserve_ids(CalendarVersion, 1)  # advance the sequence for servers still on the previous release
    db.session.add(version)
    db.session.flush()
    first_by_year = {line.on.year: line for line in reversed(lines)}
    _insert_calendar_rows(
        CalendarYear,
        version.id,
        [
            {"year": year, "source": line.source, "provisional": line.provisional}
            for year, line in sorted(first_by_year.items())
        ],
    )
    unusual = [line for line in lines if line.working != (line.on.weekday() < 5)]
    _insert_calendar_rows(
        CalendarDay, version.id, [{"on": day.on, "working": day.working, "name": day.name} for day in unusual]
    )
    if previous_version is not None:
        _copy_unchanged_years(previous_version, version.id, years)
    audit_trail.write_audit_entry(
        by, "places.import_calendar", None, now, version=version.id, years=sorted(years)
    )
    db.session.flush()
    root = db.session.scalars(
        select(Place).where(Place.parent_id.is_(None)).order_by(Place.id).limit(1)
    ).first()
    if root is not None:
        hookspecs.calendar_created.emit(root, now)
    return version


def _insert_calendar_rows(
    model: type[CalendarYear | CalendarDay], version: int, rows: list[dict[str, object]]
) -> None:
    if rows:
        db.session.connection().execute(insert(model).values(version_id=version), rows)


def _copy_unchanged_years(previous_version: int, version: int, replaced: set[int]) -> None:
    years = select(literal(version), CalendarYear.year, CalendarYear.source, CalendarYear.provisional).where(
        CalendarYear.version_id == previous_version, CalendarYear.year.not_in(replaced)
    )
    db.session.execute(
        insert(CalendarYear).from_select(["version_id", "year", "source", "provisional"], years)
    )
    days = select(literal(version), CalendarDay.on, CalendarDay.working, CalendarDay.name).where(
        CalendarDay.version_id == previous_version, extract("year", CalendarDay.on).not_in(replaced)
    )
    db.session.execute(insert(CalendarDay).from_select(["version_id", "on", "working", "name"], days))

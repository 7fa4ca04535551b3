"""Queries for administrative areas and the working-day calendar."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from datetime import datetime
from functools import lru_cache
from operator import attrgetter
from typing import Any
from zoneinfo import ZoneInfo

from sqlalchemy import Executable, Select, func, select
from sqlalchemy.orm import Session

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places import calendar_rules, name_matching
from micro_projects.community.places.calendar_rules import Calendar
from micro_projects.community.places.models import CalendarDay, CalendarVersion, CalendarYear, Place
from micro_projects.community.places.name_matching import Key
from micro_projects.db.expressions import in_or_below, starts_with
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.kernel.text import disambiguate_names
from micro_projects.web import sole_community
from micro_projects.web.formatting import ZONE
lazy from micro_projects.community.places.calendar_file import CurrentCalendar, Day

NO_PLACE = Refusal("no_place", N_("该辖区不存在。"), N_("请从首页选择您的社区。"), 404)


SEVERAL_PLACES = Refusal(
    "several_places", N_("存在多个同名辖区。"), N_("请填写以下编号之一：%(codes)s。"), 422
)


def place(code: str) -> Place:
    return require_found(_find_by_code(code), NO_PLACE)


def _find_by_code(code: str) -> Place | None:
    row: Place | None = db.session.scalars(*_select_by_code(code)).first()
    return row


@built_once
def _select_by_code(code: str) -> Select[Place]:
    return select(Place).where(Place.code == code)


def by_id(place_id: int) -> Place:
    return db.session.get_one(Place, place_id)


def at(path: str) -> Place:
    row: Place = db.session.scalars(*_select_by_path(path)).one()
    return row


@built_once
def _select_by_path(path: str) -> Select[Place]:
    return select(Place).where(Place.path == path)


def community(code: str) -> Place:
    area = _find_by_code(code)
    return require_found(area if area and area.level == "community" else None, NO_PLACE)


def by_names() -> dict[Key, Place]:
    """Return all areas keyed by their names from the district down, parents first."""
    rows = db.session.scalars(select(Place).order_by(func.length(Place.path), Place.path)).all()
    keys: dict[int | None, Key] = {None: ()}
    for row in rows:
        keys[row.id] = (*keys[row.parent_id], row.name)
    return {keys[row.id]: row for row in rows}


def named(typed: str, level: str = "community") -> Place:
    """Return the area of `level` ("" for any) with this code or name. Raises `Refused` if none or several match."""
    all_places = by_names()
    matches = [
        all_places[key]
        for key in name_matching.match_areas(typed, {key: row.code for key, row in all_places.items()})
    ]
    matches = [row for row in matches if level in ("", row.level)]
    require(len(matches) < 2, SEVERAL_PLACES, codes="、".join(row.code for row in matches))
    return require_found(matches[0] if matches else None, NO_PLACE)


def district() -> Place | None:
    """Return the district (the root area), or None before initial setup."""
    return db.session.scalars(select(Place).where(Place.parent_id.is_(None)).limit(1)).first()


def find_sole_community(session: Session | None = None) -> sole_community.SoleCommunity | None:
    """Return None before setup. Read only columns that every release has, as this may be a backup."""
    session = session or db.session()
    root = session.execute(select(Place.level, Place.code).where(Place.parent_id.is_(None))).first()
    if root is None:
        return None
    if root.level != "community":
        return sole_community.IN_DISTRICT
    preset = session.scalar(select(Place.preset).where(Place.code == root.code))
    return sole_community.SoleCommunity(root.code, preset == "standalone")


def get_sole_community_code() -> str:
    """Return the code of a community that runs without a district, or "". Runs no query."""
    return sole_community.get().code


def communities(path: str = "") -> Sequence[Place]:
    return db.session.scalars(*_select_communities(path)).all()


@built_once
def _select_communities(path: str) -> Select[Place]:
    query = select(Place).where(Place.level == "community", starts_with(Place.path, path))
    return query.order_by(Place.code)


MANY = 20
"""With more communities than this, pages list only their names."""


def directory(every: Sequence[Place]) -> list[tuple[Place, list[Place]]]:
    """Group communities under their parent areas, in one query; empty if there are at most `MANY`."""
    if len(every) <= MANY:
        return []
    by_parent: dict[int | None, list[Place]] = {}
    for area in every:
        by_parent.setdefault(area.parent_id, []).append(area)
    return [(parent, by_parent[parent.id]) for parent in db.session.scalars(*_select_by_ids(list(by_parent)))]


@built_once
def _select_by_ids(ids: Sequence[int | None]) -> Select[Place]:
    return select(Place).where(Place.id.in_(ids)).order_by(Place.code)


def choices(every: Sequence[Place], name: Callable[[Place], str] = attrgetter("name")) -> dict[str, str]:
    """Return select labels by area code, distinguishing equal names by their parent area and then by code."""
    names = [name(area) for area in every]
    if len(set(names)) < len(names):
        parents = db.session.scalars(*_select_by_ids(list({area.parent_id for area in every})))
        parent_names: dict[int | None, str] = {parent.id: name(parent) for parent in parents}
        names = disambiguate_names(names, [parent_names.get(area.parent_id, area.code) for area in every])
    return dict(
        zip(
            (area.code for area in every),
            disambiguate_names(names, [area.code for area in every]),
            strict=True,
        )
    )


def ids_below(path: str) -> Select[int]:
    """Select the ids of the areas in or below `path`.

    Filtering by this subquery's ids uses an index; filtering by a row's own path does not.
    """
    return ids_within([path])


def ids_within(paths: Iterable[Any]) -> Select[int]:
    """Return a subquery of the area ids in or below any of `paths`."""
    return select(Place.id).where(in_or_below(Place.path, paths)).correlate(None)


def subjects_below(kind: str, paths: Iterable[Any]) -> Select[int]:
    """Return a subquery of the ids of the subjects of `kind` in or below any of `paths`."""
    subject = get_alias(SubjectRow, "at or below")
    return (
        select(subject.id)
        .where(subject.place_id.in_(ids_within(paths)), subject.kind == kind)
        .correlate(None)
    )


def below(paths: Sequence[str], *, grids: bool = True) -> Sequence[Place]:
    """Return them in tree order. Without `grids`, a grid is included only if it is listed itself."""
    if not paths:
        return []
    query = select(Place).where(in_or_below(Place.path, paths))
    if not grids:
        query = query.where((Place.level != "grid") | Place.path.in_(paths))
    return db.session.scalars(query.order_by(Place.path)).all()


def grids(community_id: int) -> Sequence[Place]:
    return db.session.scalars(*_select_grids(community_id)).all()


@built_once
def _select_grids(community_id: int) -> Select[Place]:
    return select(Place).where(Place.parent_id == community_id, Place.level == "grid").order_by(Place.id)


def code_of(place_id: int) -> str:
    return db.session.scalars(select(Place.code).where(Place.id == place_id)).one()


def calendar() -> Calendar:
    """Return the current working-day calendar (plain Monday to Friday if there is none), cached by version."""
    version = db.session.scalars(*_select_newest_calendar_id()).first()
    if version is None:
        return Calendar({}, frozenset(), frozenset(), ZONE, "0")
    return _load_calendar_version(str(db.engine.url), version)


@built_once
def _select_newest_calendar_id() -> Executable:
    return select(func.max(CalendarVersion.id))


def due_after(start: datetime, days: int) -> datetime:
    """Return the deadline at 24:00 on the `days`-th working day after `start`, by the current calendar."""
    return calendar_rules.add_working_days(start, days, calendar())


def edition(version: str) -> Calendar:
    """Return a calendar by the version number that a notice stores, cached per process; "0" gives the current one."""
    return _load_calendar_version(str(db.engine.url), int(version)) if version != "0" else calendar()


@lru_cache(maxsize=64)
def _load_calendar_version(database: str, version: int) -> Calendar:
    """Load a calendar version with its predecessors; `database` only separates the cache entries."""
    edition = db.session.get_one(CalendarVersion, version)
    years = db.session.scalars(select(CalendarYear).where(CalendarYear.version_id == version)).all()
    days = db.session.scalars(select(CalendarDay).where(CalendarDay.version_id == version)).all()
    earlier = select(func.max(CalendarVersion.id)).where(CalendarVersion.id < version)
    previous_version = db.session.scalar(earlier) if version > 1 else None
    return Calendar(
        days={day.on: day.working for day in days},
        years=frozenset(year.year for year in years),
        provisional=frozenset(year.year for year in years if year.provisional),
        zone=ZoneInfo(edition.zone),
        version=str(version),
        replaced=(edition.made_at, _load_calendar_version(database, previous_version))
        if previous_version
        else None,
    )


def newest_edition() -> tuple[str, str]:
    """Return the newest calendar version's number and zone without caching, since a preview may roll it back."""
    row = db.session.scalar(select(CalendarVersion).order_by(CalendarVersion.id.desc()).limit(1))
    return (str(row.id), row.zone) if row else ("0", str(ZONE))


def calendar_years() -> Sequence[CalendarYear]:
    newest = select(func.max(CalendarVersion.id)).scalar_subquery()
    return db.session.scalars(
        select(CalendarYear).where(CalendarYear.version_id == newest).order_by(CalendarYear.year)
    ).all()


def calendar_days() -> Sequence[CalendarDay]:
    newest = select(func.max(CalendarVersion.id)).scalar_subquery()
    return db.session.scalars(
        select(CalendarDay).where(CalendarDay.version_id == newest).order_by(CalendarDay.on)
    ).all()


def standing_calendar() -> CurrentCalendar:
    """Return the special days, and each year's source and provisional flag, to merge an import into."""
    years = {year.year: (year.source, year.provisional) for year in calendar_years()}
    days = {day.on: Day(day.on, day.working, day.name, *years[day.on.year]) for day in calendar_days()}
    return CurrentCalendar(days, years)

"""Reading places and the calendar in force."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from datetime import datetime
from functools import lru_cache
from operator import attrgetter
from typing import Any
from zoneinfo import ZoneInfo

from sqlalchemy import Executable, Select, func, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.places import calendar_rules, naming
from micro_projects.community.places.calendar_file import Day, Standing
from micro_projects.community.places.calendar_rules import Calendar
from micro_projects.community.places.models import CalendarDay, CalendarVersion, CalendarYear, Place
from micro_projects.community.places.naming import Key
from micro_projects.db.expressions import in_or_below, starts_with
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.kernel.text import told_apart
from micro_projects.web.formatting import ZONE

NO_PLACE = Refusal("no_place", N_("没有这个辖区。"), N_("请从首页选择您的社区。"), 404)


SEVERAL_PLACES = Refusal(
    "several_places", N_("有几个辖区都叫这个名字。"), N_("请写编号，其中之一：%(codes)s。"), 422
)


def place(code: str) -> Place:
    """The place of that code; refused (404) when there is none."""
    return require_found(_of_code(code), NO_PLACE)


def _of_code(code: str) -> Place | None:
    row: Place | None = db.session.scalars(*_coded(code)).first()
    return row


@built_once
def _coded(code: str) -> Select[Place]:
    return select(Place).where(Place.code == code)


def by_id(place_id: int) -> Place:
    """A place by its key."""
    return db.session.get_one(Place, place_id)


def at(path: str) -> Place:
    """The place of a path."""
    row: Place = db.session.scalars(*_at(path)).one()
    return row


@built_once
def _at(path: str) -> Select[Place]:
    return select(Place).where(Place.path == path)


def community(code: str) -> Place:
    """The community of that code; refused (404) for any other place."""
    there = _of_code(code)
    return require_found(there if there and there.level == "community" else None, NO_PLACE)


def by_names() -> dict[Key, Place]:
    """Every place by the names down to it, those above first."""
    rows = db.session.scalars(select(Place).order_by(func.length(Place.path), Place.path)).all()
    keys: dict[int | None, Key] = {None: ()}
    for row in rows:
        keys[row.id] = (*keys[row.parent_id], row.name)
    return {keys[row.id]: row for row in rows}


def named(typed: str, level: str = "community") -> Place:
    """The place people mean by a code or a name, of a level when given; refused when none fits, or several."""
    every = by_names()
    fits = [every[key] for key in naming.found(typed, {key: row.code for key, row in every.items()})]
    fits = [row for row in fits if level in ("", row.level)]
    require(len(fits) < 2, SEVERAL_PLACES, codes="、".join(row.code for row in fits))
    return require_found(fits[0] if fits else None, NO_PLACE)


def district() -> Place | None:
    """The district of this database."""
    return db.session.scalars(select(Place).where(Place.parent_id.is_(None)).limit(1)).first()


def communities(path: str = "") -> Sequence[Place]:
    """Every community below a path, by code."""
    return db.session.scalars(*_communities(path)).all()


@built_once
def _communities(path: str) -> Select[Place]:
    query = select(Place).where(Place.level == "community", starts_with(Place.path, path))
    return query.order_by(Place.code)


MANY = 20
"""Of more communities than these a page gives the names alone."""


def directory(every: Sequence[Place]) -> list[tuple[Place, list[Place]]]:
    """More than `MANY` communities, under the place above each: one statement. Of fewer nothing, and none."""
    if len(every) <= MANY:
        return []
    under: dict[int | None, list[Place]] = {}
    for one in every:
        under.setdefault(one.parent_id, []).append(one)
    return [(above, under[above.id]) for above in db.session.scalars(*_with_ids(list(under)))]


@built_once
def _with_ids(ids: Sequence[int | None]) -> Select[Place]:
    return select(Place).where(Place.id.in_(ids)).order_by(Place.code)


def choices(every: Sequence[Place], name: Callable[[Place], str] = attrgetter("name")) -> dict[str, str]:
    """Places to choose from, by code; those of one name with the place above them, which takes a statement."""
    names = [name(one) for one in every]
    if len(set(names)) < len(names):
        parents = db.session.scalars(*_with_ids(list({one.parent_id for one in every})))
        above: dict[int | None, str] = {one.id: name(one) for one in parents}
        names = told_apart(names, [above.get(one.parent_id, one.code) for one in every])
    return dict(zip((one.code for one in every), told_apart(names, [one.code for one in every]), strict=True))


def ids_below(path: str) -> Select[int]:
    """For another statement: the places in or below a path. By these an index is used; by a row's own path none is."""
    return ids_within([path])


def ids_within(paths: Iterable[Any]) -> Select[int]:
    """The same of several paths."""
    return select(Place.id).where(in_or_below(Place.path, paths)).correlate(None)


def subjects_below(kind: str, paths: Iterable[Any]) -> Select[int]:
    """Their subjects of a kind that belongs to no grid; no other place's are read."""
    its = get_alias(SubjectRow, "at or below")
    return select(its.id).where(its.place_id.in_(ids_within(paths)), its.kind == kind).correlate(None)


def below(paths: Sequence[str], *, grids: bool = True) -> Sequence[Place]:
    """Every place in or below any of these paths, in the order of the tree; without `grids` only those among them."""
    if not paths:
        return []
    query = select(Place).where(in_or_below(Place.path, paths))
    if not grids:
        query = query.where((Place.level != "grid") | Place.path.in_(paths))
    return db.session.scalars(query.order_by(Place.path)).all()


def grids(community_id: int) -> Sequence[Place]:
    """The grids of a community, as its office listed them."""
    return db.session.scalars(*_grids(community_id)).all()


@built_once
def _grids(community_id: int) -> Select[Place]:
    return select(Place).where(Place.parent_id == community_id, Place.level == "grid").order_by(Place.id)


def code_of(place_id: int) -> str:
    """A place's code."""
    return db.session.scalars(select(Place.code).where(Place.id == place_id)).one()


def calendar() -> Calendar:
    """The calendar in force. Editions never change, so each is read once per process."""
    version = db.session.scalars(*_calendar()).first()
    if version is None:
        return Calendar({}, frozenset(), frozenset(), ZONE, "0")
    return _edition(str(db.engine.url), version)


@built_once
def _calendar() -> Executable:
    return select(func.max(CalendarVersion.id))


def due_after(start: datetime, days: int) -> datetime:
    """A deadline: 24:00 of the `days`-th working day after the day of `start`."""
    return calendar_rules.add_working_days(start, days, calendar())


def edition(version: str) -> Calendar:
    """A disclosed edition by its number, as a notice keeps it: no statement once it was read."""
    return _edition(str(db.engine.url), int(version)) if version != "0" else calendar()


@lru_cache(maxsize=64)
def _edition(database: str, version: int) -> Calendar:
    edition = db.session.get_one(CalendarVersion, version)
    years = db.session.scalars(select(CalendarYear).where(CalendarYear.version_id == version)).all()
    days = db.session.scalars(select(CalendarDay).where(CalendarDay.version_id == version)).all()
    earlier = select(func.max(CalendarVersion.id)).where(CalendarVersion.id < version)
    before = db.session.scalar(earlier) if version > 1 else None
    return Calendar(
        days={d.on: d.working for d in days},
        years=frozenset(y.year for y in years),
        provisional=frozenset(y.year for y in years if y.provisional),
        zone=ZoneInfo(edition.zone),
        version=str(version),
        replaced=(edition.made_at, _edition(database, before)) if before else None,
    )


def newest_edition() -> tuple[str, str]:
    """Its number and zone, for the act that makes it: `calendar` would remember one that is only previewed."""
    row = db.session.scalar(select(CalendarVersion).order_by(CalendarVersion.id.desc()).limit(1))
    return (str(row.id), row.zone) if row else ("0", str(ZONE))


def calendar_years() -> Sequence[CalendarYear]:
    """The years of the edition in force, for the calendar's page."""
    newest = select(func.max(CalendarVersion.id)).scalar_subquery()
    return db.session.scalars(
        select(CalendarYear).where(CalendarYear.version_id == newest).order_by(CalendarYear.year)
    ).all()


def calendar_days() -> Sequence[CalendarDay]:
    """The days that differ from Monday–Friday in the edition in force."""
    newest = select(func.max(CalendarVersion.id)).scalar_subquery()
    return db.session.scalars(
        select(CalendarDay).where(CalendarDay.version_id == newest).order_by(CalendarDay.on)
    ).all()


def standing_calendar() -> Standing:
    """The edition in force, as a file is laid over it."""
    years = {year.year: (year.source, year.provisional) for year in calendar_years()}
    days = {day.on: Day(day.on, day.working, day.name, *years[day.on.year]) for day in calendar_days()}
    return Standing(days, years)

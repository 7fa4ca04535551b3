"""An in-process cache of generated data files, keyed by the state of the log. Their hashes are their ETags."""

from __future__ import annotations

import hashlib
from collections.abc import Callable
from datetime import UTC, datetime
from functools import cache, lru_cache, partial
from typing import NamedTuple

from flask import current_app

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.disclosure.open_data import catalogs, export, file_generators, queries
from micro_projects.disclosure.open_data.feeds import atom, calendars
from micro_projects.disclosure.open_data.queries import LogVersion
from micro_projects.disclosure.open_data.refusals import NO_FILE
from micro_projects.disclosure.open_data.tables import dictionary_file, tables
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.dictionary import FILE
from micro_projects.extensions import db
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.concurrency_limit import acquire_slot


class File(NamedTuple):
    body: bytes
    sha256: str
    at: datetime | None
    """The time of the newest log entry in it, or None if there is none."""


class _CacheKey(NamedTuple):
    database: str
    base: str
    place: str
    state: LogVersion
    masked: int


def file(place: Place, year: Slug, name: str) -> File:
    """Return a cycle's data file by name. This takes one query if the file is cached, otherwise five."""
    return require_found(
        _generate_file(_build_cache_key(place, queries.state(place, year)), _UnkeyedPlace(place), name),
        NO_FILE,
    )


def sizes(place: Place, year: Slug, state: LogVersion | None = None) -> dict[str, int]:
    """Return the size in bytes of each of a cycle's data files, by name. Pass `state` if it is already loaded."""
    key = _build_cache_key(place, state or queries.state(place, year))
    place_ref = _UnkeyedPlace(place)
    files = {
        name: _generate_file(key, place_ref, name)
        for name in file_generators.names(_load_cycle_dataset(key, place_ref))
    }
    return {name: len(data_file.body) for name, data_file in files.items() if data_file is not None}


def _build_cache_key(place: Place, state: LogVersion) -> _CacheKey:
    base: str = current_app.extensions["settings"].base_url
    return _CacheKey(str(db.engine.url), base, place.code, state, state.masked)


class _UnkeyedPlace(NamedTuple):
    """A wrapper that passes a `Place` to cached functions without making it part of the cache key."""

    place: Place

    def __eq__(self, other: object) -> bool:
        """Treat all wrappers as equal, so that the wrapped `Place` does not affect an `lru_cache` key."""
        return isinstance(other, _UnkeyedPlace)

    def __hash__(self) -> int:
        """Return a constant, so that the wrapped `Place` does not affect an `lru_cache` key."""
        return 0


@lru_cache(maxsize=8)
def _load_cycle_dataset(key: _CacheKey, place_ref: _UnkeyedPlace) -> Dataset:
    with acquire_slot():
        return export.dataset(place_ref.place, key.state.year)


@lru_cache(maxsize=256)
def _generate_file(key: _CacheKey, place_ref: _UnkeyedPlace, name: str) -> File | None:
    with acquire_slot():
        data = _load_cycle_dataset(key, place_ref)
        body = file_generators.make(data, name)
    return None if body is None else File(body, hashlib.sha256(body).hexdigest(), data.newest)


FEEDS: dict[str, Callable[[Dataset], bytes]] = {
    "notices.atom": lambda data: atom.feed(data, f"{data.where.base}/c/{data.where.place}/notices.atom"),
    "notices.ics": calendars.notices,
    "sessions.ics": calendars.sessions,
}
"""The generators of an area's feeds, which cover all its cycles, by file name."""


def feed(place: Place, name: str) -> File:
    """Return an area's feed or calendar by file name.

    If nothing was published in the area, a calendar is empty and the Atom feed is a 404.
    """
    base: str = current_app.extensions["settings"].base_url
    key = (str(db.engine.url), base, place.code, queries.place_state(place.path))
    return _generate_feed(key, _UnkeyedPlace(place), name)


def meeting(place: Place, code: str) -> File:
    """Return the cached iCalendar file of a session or forum. Raises `Refused` (404) if it was never announced."""
    base: str = current_app.extensions["settings"].base_url
    key = (str(db.engine.url), base, place.code, queries.place_state(place.path))
    place_ref = _UnkeyedPlace(place)
    data = _load_place_dataset(key, place_ref)
    require_found(
        (data is not None and calendars.is_called(data, code)) or None, NO_FILE
    )  # reject unknown codes before generating anything
    return _generate_feed(key, place_ref, code)


@lru_cache(maxsize=8)
def _load_place_dataset(key: tuple[object, ...], place_ref: _UnkeyedPlace) -> Dataset | None:
    """Return the cached dataset shared by all of an area's feeds, or None if it has no entries."""
    with acquire_slot():
        return export.of_place(place_ref.place)


@lru_cache(maxsize=256)
def _generate_feed(key: tuple[object, ...], place_ref: _UnkeyedPlace, name: str) -> File:
    """Generate and cache an area's feed, or the calendar of the meeting `name`. Raises `Refused` (404) if none."""
    with acquire_slot():
        place_data = _load_place_dataset(key, place_ref)
        require(place_data is not None or name.endswith(".ics"), NO_FILE)
        data = place_data or Dataset(export.build_scope(place_ref.place, 0), [])
        body = require_found(FEEDS[name](data) if name in FEEDS else calendars.session(data, name), NO_FILE)
    modified_at = max([data.newest, *data.revisions]) if place_data else None
    return File(body, hashlib.sha256(body).hexdigest(), modified_at)


def contractor_payments(district: Place, ending: str) -> File:
    """Return the cached district-wide table of payments per contractor."""
    base: str = current_app.extensions["settings"].base_url
    key = (str(db.engine.url), base, district.code, queries.district_state())
    return _generate_contractor_table(
        key, _UnkeyedPlace(district), require_found(FIRMS.get(ending) and ending, NO_FILE)
    )


FIRMS: dict[str, Callable[[Dataset], bytes]] = {
    "csv": partial(tables.table_csv, name="firms"),
    "zh.csv": partial(tables.table_in_words, name="firms"),
    "json": partial(tables.table_json, name="firms"),
}


@lru_cache(maxsize=6)
def _generate_contractor_table(key: tuple[object, ...], place_ref: _UnkeyedPlace, extension: str) -> File:
    with acquire_slot():
        data = export.of_district(place_ref.place)
        body = FIRMS[extension](data)
    return File(body, hashlib.sha256(body).hexdigest(), data.newest if data.told else None)


def catalog() -> File:
    """Return the district's DCAT catalogue, cached until the log grows or an area is renamed."""
    base: str = current_app.extensions["settings"].base_url
    areas = (require_found(place_queries.district(), NO_FILE), *place_queries.communities())
    names = tuple((place.code, place.name, place.name_en) for place in areas)
    return _generate_catalog((str(db.engine.url), base, names, queries.district_state()))


@lru_cache(maxsize=1)
def _generate_catalog(key: tuple[object, ...]) -> File:
    with acquire_slot():
        body, at = catalogs.catalog()
    return File(body, hashlib.sha256(body).hexdigest(), at)


@cache
def dictionary(ending: str) -> File:
    """Return the cached data dictionary as `csv` or `json`. Raises `Refused` (404) for any other format."""
    generators = {"csv": dictionary_file.as_csv, "json": dictionary_file.as_object}
    body = require_found(generators.get(ending), NO_FILE)()
    modified_at = datetime.fromtimestamp(FILE.stat().st_mtime, UTC)
    return File(body, hashlib.sha256(body).hexdigest(), modified_at)

"""Queries for community maps. Versions are immutable, so they are cached per process until a grid is added."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import lru_cache
from typing import Any, NamedTuple

from sqlalchemy import Select, func, select

from micro_projects.community.places import map_rules, queries
from micro_projects.community.places.map_drawing import Drawing, draw
from micro_projects.community.places.map_rules import Map
from micro_projects.community.places.models import Place, PlaceMap
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.web.i18n.locale import language

NO_MAP = Refusal("no_map", N_("本社区暂无地图。"), N_("地图由社区工作人员或管理员上传。"), 404)


class GridName(NamedTuple):
    id: int
    name: str
    name_en: str

    def said(self) -> str:
        return self.name_en if language() == "en" and self.name_en else self.name


@dataclass(frozen=True, slots=True)
class Edition:
    """A map version ready for display. `grids` has all the community's grids by code, including undrawn ones."""

    id: int
    place: str
    number: int
    map: Map
    drawing: Drawing
    grids: Mapping[str, GridName]

    def name(self, code: str) -> str:
        return self.grids[code].said() if code in self.grids else ""


def in_force(place_id: int) -> Edition | None:
    """Return a community's current map, or None; one query once cached."""
    newest, count = db.session.execute(*_select_in_force(place_id)).one()
    if newest is None:
        return None
    if len(edition(newest).grids) != count:
        _load_edition.cache_clear()
    return edition(newest)


@built_once
def _select_in_force(place_id: int) -> Select[*tuple[Any, ...]]:
    """Select the id of a community's newest map version and its current number of grids."""
    grids = select(func.count()).where(Place.parent_id == place_id, Place.level == "grid").scalar_subquery()
    return select(func.max(PlaceMap.id), grids).where(PlaceMap.place_id == place_id)


def refresh_if_grid_unknown(map_id: int, grid: str) -> None:
    """Clear the map cache if the cached version `map_id` lacks this grid, which was added after it was loaded."""
    if grid not in edition(map_id).grids:
        _load_edition.cache_clear()


def edition(map_id: int) -> Edition:
    return _load_edition(str(db.engine.url), map_id)


@lru_cache(maxsize=64)
def _load_edition(database: str, map_id: int) -> Edition:
    """Load and draw a map version; `database` only separates the cache entries."""
    row = db.session.get_one(PlaceMap, map_id)
    grids = {grid.code: GridName(grid.id, grid.name, grid.name_en) for grid in queries.grids(row.place_id)}
    map_ = map_rules.read(row.geojson.encode(), grids.keys(), kept=True)
    place = queries.code_of(row.place_id)
    return Edition(row.id, place, row.edition, map_, draw(map_), grids)


def build_preview_edition(place: Place, map_: Map) -> Edition:
    grids = {grid.code: GridName(grid.id, grid.name, grid.name_en) for grid in queries.grids(place.id)}
    return Edition(0, place.code, editions(place.id) + 1, map_, draw(map_), grids)


def editions(place_id: int) -> int:
    """Return the number of a community's latest map version; 0 if it has none."""
    return db.session.scalar(select(func.max(PlaceMap.edition)).where(PlaceMap.place_id == place_id)) or 0


class EditionSummary(NamedTuple):
    number: int
    at: datetime


def all_editions(place_id: int) -> Sequence[EditionSummary]:
    return [EditionSummary(*row) for row in db.session.execute(*_select_all_editions(place_id))]


@built_once
def _select_all_editions(place_id: int) -> Select[int, datetime]:
    query = select(PlaceMap.edition, PlaceMap.at).where(PlaceMap.place_id == place_id)
    return query.order_by(PlaceMap.edition.desc()).limit(50)


def get_geojson(place_id: int) -> str | None:
    query = select(PlaceMap.geojson).where(PlaceMap.place_id == place_id)
    return db.session.scalar(query.order_by(PlaceMap.id.desc()).limit(1))

"""Reading a community's map. Editions never change, so a process reads one again only for a new grid."""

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

NO_MAP = Refusal("no_map", N_("本社区还没有地图。"), N_("地图由社区工作人员或管理员上传。"), 404)


class GridName(NamedTuple):
    """A grid of the community."""

    id: int
    name: str
    name_en: str

    def said(self) -> str:
        """In the reader's language."""
        return self.name_en if language() == "en" and self.name_en else self.name


@dataclass(frozen=True, slots=True)
class Edition:
    """One edition, ready to be shown. `grids`: every grid of the community by code, drawn or not.

    Since when it is in force is in `all_editions`.
    """

    id: int
    place: str
    number: int
    map: Map
    drawing: Drawing
    grids: Mapping[str, GridName]

    def name(self, code: str) -> str:
        """A grid's name in the reader's language; empty for none."""
        return self.grids[code].said() if code in self.grids else ""


def in_force(place_id: int) -> Edition | None:
    """The map of a community, if it has one: one statement."""
    newest, count = db.session.execute(*_select_in_force(place_id)).one()
    if newest is None:
        return None
    if len(edition(newest).grids) != count:
        _edition.cache_clear()
    return edition(newest)


@built_once
def _select_in_force(place_id: int) -> Select[*tuple[Any, ...]]:
    grids = select(func.count()).where(Place.parent_id == place_id, Place.level == "grid").scalar_subquery()
    return select(func.max(PlaceMap.id), grids).where(PlaceMap.place_id == place_id)


def learn(map_id: int, grid: str) -> None:
    """From now on an edition knows this grid of its community, also one that was added after it was read."""
    if grid not in edition(map_id).grids:
        _edition.cache_clear()


def edition(map_id: int) -> Edition:
    """An edition by its key: no statement once it was read."""
    return _edition(str(db.engine.url), map_id)


@lru_cache(maxsize=64)
def _edition(database: str, map_id: int) -> Edition:
    row = db.session.get_one(PlaceMap, map_id)
    grids = {g.code: GridName(g.id, g.name, g.name_en) for g in queries.grids(row.place_id)}
    map_ = map_rules.read(row.geojson.encode(), grids.keys(), kept=True)
    place = queries.code_of(row.place_id)
    return Edition(row.id, place, row.edition, map_, draw(map_), grids)


def looked_at(place: Place, map_: Map) -> Edition:
    """What a map would look like in force."""
    grids = {g.code: GridName(g.id, g.name, g.name_en) for g in queries.grids(place.id)}
    return Edition(0, place.code, editions(place.id) + 1, map_, draw(map_), grids)


def editions(place_id: int) -> int:
    """How many editions there are."""
    return db.session.scalar(select(func.max(PlaceMap.edition)).where(PlaceMap.place_id == place_id)) or 0


class Past(NamedTuple):
    """An edition in the list of all."""

    number: int
    at: datetime


def all_editions(place_id: int) -> Sequence[Past]:
    """Every edition, the newest first."""
    return [Past(*row) for row in db.session.execute(*_select_all_editions(place_id))]


@built_once
def _select_all_editions(place_id: int) -> Select[int, datetime]:
    query = select(PlaceMap.edition, PlaceMap.at).where(PlaceMap.place_id == place_id)
    return query.order_by(PlaceMap.edition.desc()).limit(50)


def written(place_id: int) -> str | None:
    """The GeoJSON in force, as published."""
    query = select(PlaceMap.geojson).where(PlaceMap.place_id == place_id)
    return db.session.scalar(query.order_by(PlaceMap.id.desc()).limit(1))

"""Display data for proposals on a map: numbered markers and a list grouped by grid."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from flask_babel import gettext as _

from micro_projects.community.places import map_queries
from micro_projects.community.places.map_drawing import Dot, spread_markers
from micro_projects.community.places.map_queries import Edition
from micro_projects.proposals.locations.queries import Point


class Row(NamedTuple):
    number: int
    code: str
    title: str
    url: str


class MapDisplay(NamedTuple):
    """Data for _parts/place_map.html; `parts` are (grid name, rows), with unplaced rows last."""

    map: Edition
    dots: list[Dot]
    parts: list[tuple[str, list[Row]]]


def build_map_display(rows: Sequence[Row], points: Mapping[str, Point]) -> MapDisplay | None:
    """Return None if none of the proposals in `rows` has a position in `points`."""
    placed = [(row, points[row.code]) for row in rows if row.code in points]
    if not placed:
        return None
    map_ = map_queries.edition(placed[0][1].map_id)
    projection = map_.drawing.to
    dots = [
        Dot(row.number, row.title, row.url, *projection.place(point.lon, point.lat))
        for row, point in placed
        if point.lon is not None and point.lat is not None and projection.extent.holds(point.lon, point.lat)
    ]
    by_grid = {code: [row for row, point in placed if point.grid == code] for code in (*map_.grids, "")}
    parts = [
        (map_.name(code) or _("不在网格范围内"), grid_rows)
        for code, grid_rows in by_grid.items()
        if grid_rows
    ]
    missing = [row for row in rows if row.code not in points]
    markers = spread_markers(dots, projection, map_.drawing)
    return MapDisplay(map_, markers, parts + ([(_("未在地图上标注"), missing)] if missing else []))


def grid_names(points: Mapping[str, Point]) -> dict[str, str]:
    """Return the grid name by proposal code, for those with a known grid."""
    return {
        code: map_queries.edition(point.map_id).name(point.grid)
        for code, point in points.items()
        if point.grid
    }

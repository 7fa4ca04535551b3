"""Project a map into SVG coordinates: integers in a box of at most 1000 on its longer side.

The projection is equirectangular at the mean latitude, which is accurate over a few kilometres. Outlines are
simplified until the drawing is small.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import NamedTuple

from micro_projects.community.places.map_rules import Extent, Map, Polygon, Position, doubled_area

SIDE = 1000
EDGE = 30
"""Margin around the grids."""
NARROWEST = 400
"""Minimum width and height, so that a narrow community's labels stay readable."""
POINTS = 3000
"""Maximum points in a drawing."""

Spot = tuple[int, int]


@dataclass(frozen=True, slots=True)
class Projection:
    """Converts between geographic positions (in microdegrees) and drawing coordinates."""

    extent: Extent
    width: int
    height: int
    per_lon: float
    per_lat: float
    left: float
    top: float

    def place(self, lon: int, lat: int) -> Spot:
        west, _south, _east, north = self.extent
        return round(self.left + (lon - west) * self.per_lon), round(self.top + (north - lat) * self.per_lat)

    def position(self, x: float, y: float) -> Position:
        west, _south, _east, north = self.extent
        return round(west + (x - self.left) / self.per_lon), round(north - (y - self.top) / self.per_lat)


def projection(extent: Extent) -> Projection:
    narrow = math.cos(math.radians((extent.south + extent.north) / 2_000_000))
    across = max((extent.east - extent.west) * narrow, 1.0)
    up = max(extent.north - extent.south, 1)
    scale = (SIDE - 2 * EDGE) / max(across, up)
    width = max(round(across * scale) + 2 * EDGE, NARROWEST)
    height = max(round(up * scale) + 2 * EDGE, NARROWEST)
    left = (width - across * scale) / 2
    top = (height - up * scale) / 2
    return Projection(extent, width, height, narrow * scale, scale, left, top)


class Area(NamedTuple):
    """A grid's SVG outline and the position of its label."""

    code: str
    outline: str
    x: int
    y: int


class Road(NamedTuple):
    kind: str
    course: str


class Landmark(NamedTuple):
    name: str
    x: int
    y: int


@dataclass(frozen=True, slots=True)
class Drawing:
    """The projected shapes of a map, ready for the SVG template."""

    to: Projection
    areas: tuple[Area, ...]
    ways: tuple[Road, ...]
    named: tuple[Landmark, ...]


def draw(map_: Map) -> Drawing:
    """Project a map into a drawing, simplifying it to at most `POINTS` points."""
    projector = projection(map_.extent)
    step = 1
    while True:
        rings = {
            grid.code: [
                _simplify_points([projector.place(*position) for position in ring], step)
                for poly in grid.polygons
                for ring in poly
            ]
            for grid in map_.grids
        }
        roads = [
            _simplify_points([projector.place(*position) for position in line.points], step)
            for line in map_.lines
        ]
        if (
            step > SIDE
            or sum(map(len, [*roads, *(outline for grid_rings in rings.values() for outline in grid_rings)]))
            <= POINTS
        ):
            break
        step *= 2
    areas = tuple(
        Area(
            map_grid.code,
            "".join(f"{_format_svg_path(outline)}Z" for outline in rings[map_grid.code]),
            *_find_label_position(
                [
                    [projector.place(*position) for position in ring]
                    for ring in _find_largest_polygon(map_grid.polygons)
                ]
            ),
        )
        for map_grid in map_.grids
    )
    return Drawing(
        projector,
        areas,
        tuple(Road(line.kind, _format_svg_path(road)) for line, road in zip(map_.lines, roads, strict=True)),
        tuple(Landmark(spot.name, *projector.place(*spot.at)) for spot in map_.spots),
    )


def _simplify_points(points: Sequence[Spot], step: int) -> list[Spot]:
    """Drop the points closer than `step` to the previous retained one; the endpoints always stay."""
    retained = [points[0]]
    for point in points[1:-1]:
        if abs(point[0] - retained[-1][0]) + abs(point[1] - retained[-1][1]) >= step:
            retained.append(point)
    return [*retained, points[-1]]


def _format_svg_path(points: Sequence[Spot]) -> str:
    return "M" + " ".join(f"{x} {y}" for x, y in points)


def _find_largest_polygon(polygons: Sequence[Polygon]) -> Polygon:
    return max(polygons, key=lambda polygon: doubled_area(polygon[0]))


def _find_label_position(rings: Sequence[Sequence[Spot]]) -> Spot:
    """Return a label position inside the polygon: the midpoint of its longest interior span at half height."""
    heights = [y for _x, y in rings[0]]
    y = (min(heights) + max(heights)) / 2 + 0.5
    edges = (edge for ring in rings for edge in pairwise(ring))
    crossed = sorted(
        ax + (bx - ax) * (y - ay) / (by - ay) for (ax, ay), (bx, by) in edges if (ay > y) != (by > y)
    )
    stretches = list(zip(crossed[::2], crossed[1::2], strict=False))
    if not stretches:
        return rings[0][0]
    left, right = max(stretches, key=lambda stretch: stretch[1] - stretch[0])
    return round((left + right) / 2), round(y)


class Dot(NamedTuple):
    """A numbered, linked marker on the drawing."""

    number: int
    title: str
    url: str
    x: int
    y: int


APART = 66
"""Minimum distance between markers."""
_AROUND = ((1, 0), (-1, 0), (0, 1), (0, -1), (1, 1), (-1, -1), (1, -1), (-1, 1))


def spread_markers(dots: Sequence[Dot], to: Projection, drawing: Drawing | None = None) -> list[Dot]:
    """Return the markers, moving those that cover another, or a label of `drawing`, to an adjacent free position."""
    occupied: dict[tuple[int, int], Dot] = {}
    placed = []
    for dot in dots:
        free = [
            other for other in _list_candidate_positions(dot, to) if not _overlaps_marker(other, occupied)
        ]
        clear = (other for other in free if not (drawing and _covers_label(other, drawing)))
        marker = next(clear, free[0] if free else dot)
        occupied[marker.x // APART, marker.y // APART] = marker
        placed.append(marker)
    return placed


def _list_candidate_positions(dot: Dot, projector: Projection) -> list[Dot]:
    """Return a marker's candidate positions: its own, then the adjacent ones inside the drawing."""
    moved = [(dot.x + dx * APART, dot.y + dy * APART) for dx, dy in _AROUND]
    return [
        dot,
        *(dot._replace(x=x, y=y) for x, y in moved if 0 < x < projector.width and 0 < y < projector.height),
    ]


def _covers_label(dot: Dot, drawing: Drawing) -> bool:
    """Return whether a marker would cover a name. Widths depend on the language and font, so they are estimates."""
    labels = [(area.x, area.y - 16, 90) for area in drawing.areas]
    labels += [(spot.x, spot.y - 32, max(90, 19 * len(spot.name))) for spot in drawing.named]
    return any(abs(dot.x - x) < half_width + APART / 2 and abs(dot.y - y) < 52 for x, y, half_width in labels)


def _overlaps_marker(dot: Dot, occupied: dict[tuple[int, int], Dot]) -> bool:
    column = dot.x // APART
    row = dot.y // APART
    near = (occupied.get((column + dx, row + dy)) for dx in (-1, 0, 1) for dy in (-1, 0, 1))
    return any(
        neighbour is not None and max(abs(neighbour.x - dot.x), abs(neighbour.y - dot.y)) < APART
        for neighbour in near
    )

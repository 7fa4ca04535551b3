"""Parse and validate community maps, a strict subset of GeoJSON (RFC 7946).

A map is a FeatureCollection of grids (Polygon or MultiPolygon, with the code in the property `grid`), roads and
paths (LineString or MultiLineString, property `kind`) and named points, in WGS-84 with longitude first. Internally,
coordinates are integer millionths of a degree (about 0.1 m) to avoid rounding differences.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Set
from dataclasses import dataclass
from itertools import pairwise
from math import cos, hypot, radians
from typing import Any, NamedTuple, NoReturn

from micro_projects.community.places.coordinates import convert_to_wgs84
from micro_projects.kernel.refusal import N_, Refusal, Refused, require

LARGEST = 200_000
"""Maximum file size in bytes."""
COORDINATES = 20_000
"""Maximum positions in a file."""
WIDEST = 300_000
"""Maximum extent in millionths of a degree: about 30 km."""
LONGEST_NAME = 20
KINDS = ("road", "path")
GRID = ("grid", "网格编号", "网格", "code", "编号")  # zh only
"""Accepted names of the property that holds a grid's code, in order of preference."""
UNIT = 1_000_000

_FIX_HINT = N_("请修改文件后重新上传，当前地图未作更改。")


def _build_refusal(code: str, why: str, next_step: str = _FIX_HINT) -> Refusal:
    """Return a 422 refusal for an invalid map; `next_step` is the next step."""
    return Refusal(f"map_{code}", why, next_step, 422)


TOO_LARGE = _build_refusal(
    "too_large", N_("文件超过 200 kB。"), N_("请在制图软件中简化边界（每个网格保留几十个点即可）后重新上传。")
)
NOT_JSON = _build_refusal("not_json", N_("文件不是有效的 GeoJSON：无法解析或非 UTF-8 编码。"))
NOT_COLLECTION = _build_refusal(
    "not_collection", N_("文件顶层须为 FeatureCollection，并包含 features 列表。")
)
OTHER_SYSTEM = _build_refusal(
    "other_system",
    N_("不支持文件标注的坐标系（crs），仅支持 WGS-84、CGCS2000、GCJ-02 或 BD-09 经纬度。"),
    N_("请在制图软件中导出为 WGS-84（EPSG:4326）后重新上传。"),
)
NO_SYSTEM = N_("文件未标注坐标系，选择有误会导致位置偏移数百米。如不确定，请向制图人员询问所用底图。")
KML = _build_refusal(
    "kml",
    N_("该文件为 KML 格式，系统仅支持 GeoJSON。"),
    N_("请在制图软件中导出为 GeoJSON（WGS-84）后重新上传。"),
)
SHAPEFILE = _build_refusal("shapefile", N_("该文件为 Shapefile 或压缩包，系统仅支持 GeoJSON。"), KML.next)
LATITUDE_FIRST = _build_refusal(
    "latitude_first",
    N_("第 %(n)s 个要素的经纬度顺序颠倒（纬度在前）。"),
    N_("GeoJSON 要求经度在前（深圳约 114）、纬度在后（约 22.5）。请重新导出后上传。"),
)
NOT_FEATURE = _build_refusal("not_feature", N_("第 %(n)s 个要素不完整，须包含 geometry 和 properties。"))
WRONG_SHAPE = _build_refusal(
    "wrong_shape", N_("不支持第 %(n)s 个要素的几何类型：网格应为面，道路应为线，地标应为点。")
)
NO_CODE = _build_refusal("no_code", N_("第 %(n)s 个要素为面，但缺少网格编号（grid）。"))
UNKNOWN_GRID = _build_refusal("unknown_grid", N_("第 %(n)s 个要素的网格编号“%(grid)s”不属于本社区。"))
TWICE = _build_refusal("twice", N_("网格“%(grid)s”重复。如一个网格包含多个区域，请合并为一个 MultiPolygon。"))
WRONG_KIND = _build_refusal("wrong_kind", N_("第 %(n)s 个要素为线，类型（kind）须为 road 或 path。"))
WRONG_NAME = _build_refusal("wrong_name", N_("第 %(n)s 个要素为点，名称（name）须为 1 至 20 个字。"))
WRONG_POSITION = _build_refusal("wrong_position", N_("第 %(n)s 个要素的坐标不成对或不是数字。"))
OFF_EARTH = _build_refusal(
    "off_earth", N_("第 %(n)s 个要素的经纬度超出范围：应为经度在前（±180 以内）、纬度在后（±90 以内）。")
)
TOO_MANY = _build_refusal("too_many", N_("文件中的坐标点超过 20000 个。"), TOO_LARGE.next)
SHORT_LINE = _build_refusal("short_line", N_("第 %(n)s 个要素为线，须至少包含两个坐标点。"))
OPEN_RING = _build_refusal("open_ring", N_("第 %(n)s 个要素的边界须至少包含三个不同的点。"))
FLAT_RING = _build_refusal("flat_ring", N_("第 %(n)s 个要素的边界未围成有效区域。"))
NO_GRIDS = _build_refusal("no_grids", N_("文件中没有网格，地图须至少包含一个网格。"))
TOO_WIDE = _build_refusal(
    "too_wide", N_("地图跨度超过 0.3 度（约 30 公里），超出社区的合理范围，请核对坐标。")
)

Position = tuple[int, int]
Ring = tuple[Position, ...]
Polygon = tuple[Ring, ...]


class Grid(NamedTuple):
    """A grid's area: polygons, each an outer ring and its holes."""

    code: str
    polygons: tuple[Polygon, ...]


class Road(NamedTuple):
    kind: str
    points: tuple[Position, ...]


class Spot(NamedTuple):
    name: str
    at: Position


class Extent(NamedTuple):
    """A bounding box in millionths of a degree."""

    west: int
    south: int
    east: int
    north: int

    def holds(self, lon: int, lat: int) -> bool:
        """Return whether a position is inside the box or on its edge."""
        return self.west <= lon <= self.east and self.south <= lat <= self.north


@dataclass(frozen=True, slots=True)
class Map:
    grids: tuple[Grid, ...]
    lines: tuple[Road, ...]
    spots: tuple[Spot, ...]

    @property
    def extent(self) -> Extent:
        return _compute_extent(
            [point for grid in self.grids for polygon in grid.polygons for point in polygon[0]]
        )

    def grid_at(self, lon: int, lat: int) -> str:
        """Return the code of the map's grid that contains a position (in millionths of a degree), or ""."""
        for grid in self.grids:
            if any(_is_inside(polygon, lon, lat) for polygon in grid.polygons):
                return grid.code
        return ""

    def near(self, lon: int, lat: int, metres: int) -> list[str]:
        """Return the codes of the grids within `metres` of a position given in millionths of a degree."""
        return [
            grid.code
            for grid in self.grids
            if any(
                _is_inside(polygon, lon, lat) or _distance_to_border(polygon, lon, lat) <= metres
                for polygon in grid.polygons
            )
        ]

    def written(self) -> str:
        features = [
            _build_feature(
                "MultiPolygon",
                [[_to_degrees(ring) for ring in polygon] for polygon in grid.polygons],
                {"grid": grid.code},
            )
            for grid in self.grids
        ]
        features += [
            _build_feature("LineString", _to_degrees(road.points), {"kind": road.kind}) for road in self.lines
        ]
        features += [
            _build_feature("Point", _to_degrees((spot.at,))[0], {"name": spot.name}) for spot in self.spots
        ]
        document = {"type": "FeatureCollection", "features": features}
        return json.dumps(document, ensure_ascii=False, separators=(",", ":"))


def read(data: bytes, codes: Set[str], *, kept: bool = False, system: str = "wgs84") -> Map:
    """Parse GeoJSON as a map of the grids `codes`. Raises `Refused` (422) at the first error.

    `kept` skips the size limit for the output of `Map.written`, which may be longer than the upload. `system` is the
    coordinate system of a file that names none; the map is always in WGS-84.
    """
    require(kept or len(data) <= LARGEST, TOO_LARGE)
    require(b"<kml" not in data[:1000].lower(), KML)
    require(not data.startswith((b"PK", b"\0\0\x27\x0a")), SHAPEFILE)
    document = _parse_json(data)
    system = _read_system(document) or system
    if isinstance(document, dict) and document.get("type") == "Feature":
        document = {"type": "FeatureCollection", "features": [document]}
    require(isinstance(document, dict) and document.get("type") == "FeatureCollection", NOT_COLLECTION)
    require(isinstance(document.get("features"), list), NOT_COLLECTION)
    builder = _MapBuilder(codes, system)
    for feature_number, feature in enumerate(document["features"], 1):
        builder.take(feature_number, feature)
    return builder.made()


def codes_in(data: bytes) -> set[str]:
    """Return the grid codes in a GeoJSON file (empty if it is malformed), for validating it without a community."""
    try:
        document = _parse_json(data)
        features = document.get("features", [document])
        codes = [
            properties.get(name)
            for feature in features
            if (properties := feature.get("properties"))
            for name in GRID
        ]
    except Refused, AttributeError, TypeError:
        return set()  # `read` reports the error
    return {code.strip().upper() for code in codes if isinstance(code, str)}


def find_system(data: bytes) -> str | None:
    """Return the coordinate system that a valid map file names, if any."""
    return _read_system(_parse_json(data))


# Planning offices use CGCS2000 (EPSG:4490), which is within about a metre of WGS-84.
_SYSTEM_NAMES = {
    "wgs84": r"(CRS:?84|EPSG:+(4326|4490)|WGS[-_ ]?84|CGCS[-_ ]?2000)$",
    "gcj02": r"GCJ[-_: ]?02$",
    "bd09": r"BD[-_: ]?09(LL)?$",
}


def _read_system(document: Any) -> str | None:
    """Return the system in a GeoJSON object's `crs`, or None without one. Raises `Refused` for an unknown one."""
    crs = document.get("crs") if isinstance(document, dict) else None
    if crs is None:
        return None
    properties = crs.get("properties") if isinstance(crs, dict) else None
    name = properties.get("name") if isinstance(properties, dict) else crs
    for system, pattern in _SYSTEM_NAMES.items():
        if isinstance(name, str) and re.search(pattern, name, re.IGNORECASE):
            return system
    raise Refused(OTHER_SYSTEM)


def _parse_json(data: bytes) -> Any:
    try:
        return json.loads(data.decode("utf-8-sig"), parse_constant=_reject_json_constant)
    except (ValueError, RecursionError) as error:
        raise Refused(NOT_JSON) from error


def _reject_json_constant(constant: str) -> NoReturn:
    raise ValueError(constant)


class _MapBuilder:
    """Accumulates and validates the features of one file."""

    def __init__(self, codes: Set[str], system: str) -> None:
        self.codes = codes
        self.system = system
        self.left = COORDINATES
        self.grids: dict[str, Grid] = {}
        self.lines: list[Road] = []
        self.spots: list[Spot] = []

    def take(self, n: int, feature: Any) -> None:
        """Validate feature number `n` and add it as a grid, line or landmark."""
        is_feature = isinstance(feature, dict) and feature.get("type") == "Feature"
        require(is_feature, NOT_FEATURE, n=n)
        shape = feature.get("geometry")
        properties = feature.get("properties")
        require(isinstance(shape, dict) and isinstance(properties, dict), NOT_FEATURE, n=n)
        kind = shape.get("type")
        coordinates = shape.get("coordinates")
        if kind in ("Polygon", "MultiPolygon"):
            self._grid(
                n,
                next((properties[name] for name in GRID if properties.get(name)), None),
                [coordinates] if kind == "Polygon" else coordinates,
            )
        elif kind in ("LineString", "MultiLineString"):
            require(properties.get("kind") in KINDS, WRONG_KIND, n=n)
            for line in [coordinates] if kind == "LineString" else _require_list(n, coordinates):
                points = self._positions(n, line)
                require(len(points) > 1, SHORT_LINE, n=n)
                self.lines.append(Road(properties["kind"], points))
        else:
            require(kind == "Point", WRONG_SHAPE, n=n)
            name = properties.get("name")
            name = " ".join(name.split()) if isinstance(name, str) else ""
            require(0 < len(name) <= LONGEST_NAME and name.isprintable(), WRONG_NAME, n=n)
            self.spots.append(Spot(name, self._positions(n, [coordinates])[0]))

    def _grid(self, feature_number: int, code: Any, polygons: Any) -> None:
        require(isinstance(code, str) and code.strip(), NO_CODE, n=feature_number)
        code = next(
            (grid_code for grid_code in self.codes if grid_code.casefold() == code.strip().casefold()), code
        )
        require(code in self.codes, UNKNOWN_GRID, n=feature_number, grid=code[:40])
        require(code not in self.grids, TWICE, grid=code)
        parsed = [
            [self._ring(feature_number, ring) for ring in _require_list(feature_number, polygon)]
            for polygon in _require_list(feature_number, polygons)
        ]
        # Merging plots leaves slivers, as holes or parts, that have no area after rounding; drop them.
        valid_polygons = tuple(
            tuple(filter(doubled_area, rings)) for rings in parsed if doubled_area(rings[0])
        )
        require(valid_polygons, FLAT_RING, n=feature_number)
        self.grids[code] = Grid(code, valid_polygons)

    def _ring(self, feature_number: int, ring: Any) -> Ring:
        """Validate a polygon ring and return it closed."""
        points = self._positions(feature_number, ring)
        if points[0] != points[-1]:
            points += points[:1]  # some tools omit the closing point
        require(len(points) > 3, OPEN_RING, n=feature_number)
        return points

    def _positions(self, feature_number: int, coordinates: Any) -> tuple[Position, ...]:
        """Return the coordinates in millionths of a degree, counting them against the file's limit."""
        self.left -= len(_require_list(feature_number, coordinates))
        require(self.left >= 0, TOO_MANY)
        return tuple(_parse_position(feature_number, point, self.system) for point in coordinates)

    def made(self) -> Map:
        """Return the finished map. Raises `Refused` if it has no grids or is too wide."""
        require(self.grids, NO_GRIDS)
        map_ = Map(
            tuple(self.grids[code] for code in sorted(self.grids)), tuple(self.lines), tuple(self.spots)
        )
        all_points = [
            point for grid in map_.grids for polygon in grid.polygons for ring in polygon for point in ring
        ]
        all_points += [point for line in map_.lines for point in line.points] + [
            spot.at for spot in map_.spots
        ]
        west, south, east, north = _compute_extent(all_points)
        require(east - west < WIDEST and north - south < WIDEST, TOO_WIDE)
        return map_


def _require_list(feature_number: int, value: Any) -> list[Any]:
    require(isinstance(value, list) and value, WRONG_POSITION, n=feature_number)
    return list(value)


def _parse_position(feature_number: int, pair: Any, system: str) -> Position:
    """Validate a coordinate pair of feature number `feature_number` and return it in millionths of a degree."""
    require(isinstance(pair, list) and len(pair) in (2, 3), WRONG_POSITION, n=feature_number)
    numbers = all(type(value) in (int, float) for value in pair)  # infinity fails the range check below
    require(numbers, WRONG_POSITION, n=feature_number)
    require(not (abs(pair[0]) <= 90 < abs(pair[1]) <= 180), LATITUDE_FIRST, n=feature_number)
    require(abs(pair[0]) <= 180 and abs(pair[1]) <= 90, OFF_EARTH, n=feature_number)
    lon, lat = convert_to_wgs84(pair[0], pair[1], system)
    return round(lon * UNIT), round(lat * UNIT)


def _compute_extent(points: list[Position]) -> Extent:
    lons = [point[0] for point in points]
    lats = [point[1] for point in points]
    return Extent(min(lons), min(lats), max(lons), max(lats))


def _iter_edges(ring: Ring) -> Iterator[tuple[Position, Position]]:
    return pairwise(ring)


def doubled_area(ring: Ring) -> int:
    """Return twice the area enclosed by a closed ring (shoelace formula)."""
    return abs(sum(a[0] * b[1] - b[0] * a[1] for a, b in _iter_edges(ring)))


def _is_inside(polygon: Polygon, x: int, y: int) -> bool:
    """Return whether a position is inside the polygon, by ray casting."""
    crossed = False
    for ring in polygon:
        for (ax, ay), (bx, by) in _iter_edges(ring):
            if (ay > y) != (by > y):
                # is the point left of the edge? (exact integer arithmetic)
                side = (x - ax) * (by - ay) - (bx - ax) * (y - ay)
                crossed ^= side < 0 if by > ay else side > 0
    return crossed


METRES = 0.11132
"""Metres per millionth of a degree of latitude."""


def _distance_to_border(polygon: Polygon, x: int, y: int) -> float:
    """Return the distance in metres from a position to the polygon's nearest edge, assuming a flat earth."""
    narrow = cos(radians(y / UNIT))
    return METRES * min(
        _distance_to_segment(((ax - x) * narrow, ay - y), ((bx - x) * narrow, by - y))
        for ring in polygon
        for (ax, ay), (bx, by) in _iter_edges(ring)
    )


def _distance_to_segment(a: tuple[float, float], b: tuple[float, float]) -> float:
    dx = b[0] - a[0]
    dy = b[1] - a[1]
    length = dx * dx + dy * dy
    along = min(1.0, max(0.0, -(a[0] * dx + a[1] * dy) / length)) if length else 0.0
    return hypot(a[0] + along * dx, a[1] + along * dy)


def _to_degrees(points: tuple[Position, ...]) -> list[list[float]]:
    """Convert positions from millionths of a degree to GeoJSON coordinates."""
    return [[lon / UNIT, lat / UNIT] for lon, lat in points]


def _build_feature(kind: str, coordinates: Any, properties: dict[str, str]) -> dict[str, Any]:
    shape = {"type": kind, "coordinates": coordinates}
    return {"type": "Feature", "properties": properties, "geometry": shape}

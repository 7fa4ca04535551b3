"""Convert the shifted coordinates of mainland web maps to WGS-84. Pure; angles are in degrees."""

from __future__ import annotations

from math import atan2, cos, hypot, pi, radians, sin, sqrt

from micro_projects.kernel.refusal import N_

SYSTEMS = {
    "wgs84": N_("WGS-84 或 CGCS2000（GPS、天地图、测绘部门、本站下载的文件）"),
    "gcj02": N_("GCJ-02（高德地图、腾讯地图）"),
    "bd09": N_("BD-09（百度地图）"),
}
# The Krasovsky 1940 ellipsoid, on which GCJ-02 is defined.
_RADIUS = 6_378_245
_ECCENTRICITY_SQUARED = 0.006693421622965943


def convert_to_wgs84(lon: float, lat: float, system: str) -> tuple[float, float]:
    """Return the WGS-84 position of a point given in one of `SYSTEMS`."""
    if system == "wgs84" or not _is_shifted(lon, lat):
        return lon, lat
    if system == "bd09":
        lon, lat = _convert_baidu(lon, lat)
    # The shift has no closed inverse, but varies so slowly that three rounds reach a centimetre.
    x = lon
    y = lat
    for _ in range(3):
        east, north = _compute_shift(x, y)
        x = lon - east
        y = lat - north
    return x, y


def convert_to_gcj02(lon: float, lat: float) -> tuple[float, float]:
    """Return where a WGS-84 position appears on a GCJ-02 map."""
    east, north = _compute_shift(lon, lat) if _is_shifted(lon, lat) else (0, 0)
    return lon + east, lat + north


def _is_shifted(lon: float, lat: float) -> bool:
    return 72 < lon < 138 and 0 < lat < 56  # nothing is shifted far from China


def _compute_shift(lon: float, lat: float) -> tuple[float, float]:
    """Return how far GCJ-02 moves a WGS-84 position east and north."""
    x = lon - 105
    y = lat - 35

    def add_waves(at: float, *waves: tuple[float, float]) -> float:
        """Sum sine waves given as (amplitude, half period)."""
        return sum(amplitude * sin(pi * at / length) for amplitude, length in waves) * 2 / 3

    shared = 0.1 * x * y + add_waves(x, (20, 1 / 6), (20, 1 / 2))
    east = shared + 300 + x + 2 * y + 0.1 * x * x + 0.1 * sqrt(abs(x))
    east += add_waves(x, (20, 1), (40, 3), (150, 12), (300, 30))
    north = shared - 100 + 2 * x + 3 * y + 0.2 * y * y + 0.2 * sqrt(abs(x))
    north += add_waves(y, (20, 1), (40, 3), (160, 12), (320, 30))
    curvature = 1 - _ECCENTRICITY_SQUARED * sin(radians(lat)) ** 2
    metres = radians(_RADIUS) / sqrt(curvature)
    return east / (metres * cos(radians(lat))), north / (metres * (1 - _ECCENTRICITY_SQUARED) / curvature)


def _convert_baidu(lon: float, lat: float) -> tuple[float, float]:
    """Return the GCJ-02 position of a BD-09 point."""
    x = lon - 0.0065
    y = lat - 0.006
    distance = hypot(x, y) - 0.00002 * sin(radians(3000 * y))
    angle = atan2(y, x) - 0.000003 * cos(radians(3000 * x))
    return distance * cos(angle), distance * sin(angle)

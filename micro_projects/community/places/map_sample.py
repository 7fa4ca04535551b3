"""A GeoJSON template for drawing a community's map."""

from __future__ import annotations

import json
from collections.abc import Iterable


def build_geojson(codes: Iterable[str]) -> str:
    """Return GeoJSON with a placeholder square for each grid code."""
    squares = []
    for index, code in enumerate(codes):
        west = 114.0 + 0.002 * index
        south = 22.5
        side = 0.002
        corners = [(0, 0), (side, 0), (side, side), (0, side), (0, 0)]
        ring = [[round(west + x, 6), round(south + y, 6)] for x, y in corners]
        shape = {"type": "Polygon", "coordinates": [ring]}
        squares.append({"type": "Feature", "properties": {"grid": code}, "geometry": shape})
    return json.dumps({"type": "FeatureCollection", "features": squares}, ensure_ascii=False, indent=1)

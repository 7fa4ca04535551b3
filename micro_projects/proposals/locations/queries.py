"""Queries for proposals' map positions."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from sqlalchemy import Select, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places import map_queries
from micro_projects.community.places.models import Place, PlaceMap
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.proposals.locations.models import ProposalPoint


class Point(NamedTuple):
    """A proposal's position on the map. `lon` and `lat` are None if only the grid is known; `grid` may be empty."""

    code: str
    map_id: int
    lon: int | None
    lat: int | None
    grid: str


def newest(proposal_id: int) -> Point | None:
    return next(iter(_load_points(*_select_by_id(proposal_id)).values()), None)


def by_codes(codes: Sequence[str]) -> dict[str, Point]:
    return _load_points(*_select_by_codes(codes)) if codes else {}


def _load_points(query: Located, params: dict[str, Any]) -> dict[str, Point]:
    rows = db.session.execute(query, params)
    points = [
        _recompute_grid(Point(code, id_, lon, lat, grid or ""), original_map_id)
        for code, id_, lon, lat, grid, original_map_id in rows
    ]
    for map_id, grid in {(row.map_id, row.grid) for row in points if row.grid}:
        map_queries.refresh_if_grid_unknown(map_id, grid)
    return {row.code: row for row in points if row.lon is not None or row.grid}


def _recompute_grid(point: Point, original_map_id: int) -> Point:
    """Return the point with its grid recomputed if the map has changed since edition `original_map_id`."""
    if original_map_id == point.map_id or point.lon is None or point.lat is None:
        return point
    map_ = map_queries.edition(point.map_id).map
    position = (point.lon, point.lat)
    return point._replace(grid=map_.grid_at(*position)) if map_.extent.holds(*position) else point


Located = Select[*tuple[Any, ...]]


@built_once
def _select_by_id(proposal_id: int) -> Located:
    return _select_latest_points().where(SubjectRow.id == proposal_id)


@built_once
def _select_by_codes(codes: Sequence[str]) -> Located:
    return _select_latest_points().where(SubjectRow.code.in_(codes))


def _select_latest_points() -> Located:
    """Select (proposal code, current map id, longitude, latitude, grid code, original map id)."""
    last = (
        select(func.max(ProposalPoint.id))
        .where(ProposalPoint.proposal_id == SubjectRow.id)
        .correlate(SubjectRow)
        .scalar_subquery()
    )
    map_ = (
        select(func.max(PlaceMap.id))
        .where(PlaceMap.place_id == SubjectRow.place_id)
        .correlate(SubjectRow)
        .scalar_subquery()
    )
    return (
        select(SubjectRow.code, map_, ProposalPoint.lon, ProposalPoint.lat, Place.code, ProposalPoint.map_id)
        .join(ProposalPoint, ProposalPoint.id == last)
        .outerjoin(Place, Place.id == ProposalPoint.grid_id)
        .where(SubjectRow.kind == "proposal")
    )

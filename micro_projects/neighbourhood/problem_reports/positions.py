"""Reported positions, shown only to handlers because a position may be someone's home."""

from __future__ import annotations

from typing import NamedTuple

from flask import url_for
from sqlalchemy import select

from micro_projects.community.places import map_queries
from micro_projects.community.places.map_drawing import Dot, spread_markers
from micro_projects.community.places.map_rules import UNIT
from micro_projects.extensions import db
from micro_projects.neighbourhood.service_requests.models import ServiceRequest

MOST = 20


class Positions(NamedTuple):
    """Formatted coordinates, with numbered map markers if the community has a map."""

    degrees: list[tuple[str, str]]
    map: map_queries.Edition | None
    dots: list[Dot]


def load_positions(matter: ServiceRequest) -> Positions | None:
    """Return the reported position of a service request, or those of a cluster's reports; None if there are none."""
    reports = [matter]
    if matter.kind == "signal":
        query = select(ServiceRequest).where(
            ServiceRequest.signal_id == matter.id, ServiceRequest.lon.is_not(None)
        )
        reports = list(db.session.scalars(query.order_by(ServiceRequest.id).limit(MOST)))
    marked = [
        (report.code, (report.lon, report.lat))
        for report in reports
        if report.lon is not None and report.lat is not None
    ]
    if not marked:
        return None
    degrees = [(f"{lon / UNIT:.6f}", f"{lat / UNIT:.6f}") for _code, (lon, lat) in marked]
    map_ = map_queries.in_force(matter.place_id)
    if map_ is None:
        return Positions(degrees, None, [])
    projection = map_.drawing.to
    dots = [
        Dot(number, code, url_for("neighbourhood.matter", code=code), *projection.place(*position))
        for number, (code, position) in enumerate(marked, 1)
        if projection.extent.holds(*position)
    ]
    return Positions(degrees, map_, spread_markers(dots, projection))

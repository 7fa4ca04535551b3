"""Save new versions of a community's map."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places import map_queries
from micro_projects.community.places.map_rules import Map
from micro_projects.community.places.models import Place, PlaceMap
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.web.access import permit


def import_map(by: Actor, community: Place, map_: Map, now: datetime) -> PlaceMap:
    """Save the map as a new version; older versions are retained."""
    permit(by, "places.import_map", community.id, community.path)
    return put_map(by, community, map_, now)


def put_map(by: Actor, community: Place, map_: Map, now: datetime) -> PlaceMap:
    """Save and return a new map version without a permission check; for the CLI."""
    extent = map_.extent
    row = PlaceMap(
        place_id=community.id,
        edition=map_queries.editions(community.id) + 1,
        geojson=map_.written(),
        west=extent.west,
        south=extent.south,
        east=extent.east,
        north=extent.north,
        by_id=by.person_id,
        at=now,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(by, "places.import_map", None, now, place=community.id, edition=row.edition)
    return row

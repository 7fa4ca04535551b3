"""Communities and their batches."""

from __future__ import annotations

from operator import itemgetter
from typing import Any

from marshmallow import Schema, fields

from micro_projects.api.blueprint import v1
from micro_projects.api.v1 import queries
from micro_projects.api.v1.paging import CommunityQuery, PageQuery, build_page, define_page
from micro_projects.api.v1.schemas import Choice, PageUrl, StateLabel
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import rules
from micro_projects.web.access import allow
from micro_projects.web.formatting import get_place_name


class Area(Schema):
    """An administrative area."""

    code = fields.String()
    name = fields.String()


class Community(Area):
    """A community and its service counter."""

    address = fields.String()
    phone = fields.String()
    url = PageUrl("front.community", "place")


class CommunityDetail(Community):
    """A community with its grids."""

    grids = fields.List(fields.Nested(Area))


class Phase(Schema):
    """A batch's planned dates; a notice period can delay them."""

    name = Choice(rules.PHASES)
    starts_at = fields.DateTime()
    ends_at = fields.DateTime(allow_none=True)


class Batch(Schema):
    """One batch of a community's year."""

    code = fields.String()
    community = fields.String()
    year = fields.Integer()
    number = fields.Integer()
    state = Choice(rules.STATES)
    state_label = StateLabel(rules.STATES)
    phases = fields.List(fields.Nested(Phase))


@v1.get("/communities")
@allow("api.read")
@v1.arguments(PageQuery, location="query")
@v1.response(200, define_page(Community))
def list_communities(query: dict[str, Any]) -> dict[str, Any]:
    """List communities by code."""
    return build_page([*map(_present_area, queries.list_communities(query))], query, itemgetter("code"))


@v1.get("/communities/<place>")
@allow("api.read")
@v1.response(200, CommunityDetail)
def get_community(place: str) -> dict[str, Any]:
    """Get a community and its grids."""
    community = place_queries.community(place)
    return _present_area(community) | {"grids": map(_present_area, place_queries.grids(community.id))}


@v1.get("/batches")
@allow("api.read")
@v1.arguments(CommunityQuery, location="query")
@v1.response(200, define_page(Batch))
def list_batches(query: dict[str, Any]) -> dict[str, Any]:
    """List opened batches, newest first."""
    return build_page(queries.list_batches(query), query)


@v1.get("/batches/<code>")
@allow("api.read")
@v1.response(200, Batch)
def get_batch(code: str) -> dict[str, Any]:
    """Get a batch and its dates."""
    return queries.require_one(queries.list_batches({"code": code}))


def _present_area(area: Place) -> dict[str, Any]:
    """Return an area's public details, named in the reader's language."""
    return {"code": area.code, "name": get_place_name(area), "address": area.address, "phone": area.phone}

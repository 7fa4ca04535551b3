"""Views for community maps: page, SVG, GeoJSON and upload."""

from __future__ import annotations

from flask import Response, make_response, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import map_actions, map_queries, map_rules, map_sample, queries
from micro_projects.community.places.blueprint import bp
from micro_projects.community.places.coordinates import SYSTEMS
from micro_projects.community.places.forms import ChooseSystem, ImportMap
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form


@bp.get("/c/<place>/map")
@allow("places.map")
def map_page(place: str) -> str:
    community = queries.community(place)
    return render_template(
        "community/map.html",
        place=community,
        map=map_queries.in_force(community.id),
        editions=map_queries.all_editions(community.id),
        may_import=may(get_actor_or_none(), "places.import_map", community.id, community.path),
        imported_edition=request.args.get("done", type=int),
    )


@bp.get("/c/<place>/map.svg")
@allow("places.map")
def map_picture(place: str) -> Response:
    """Serve the current map as an SVG, with an ETag and varying by the language cookie."""
    edition = require_found(map_queries.in_force(queries.community(place).id), map_queries.NO_MAP)
    response = make_response(render_template("community/map.svg", map=edition))
    response.mimetype = "image/svg+xml"
    response.vary.add("Cookie")
    response.add_etag()
    response.make_conditional(request)
    return response


@bp.get("/c/<place>/map.geojson")
@allow("places.map")
def map_file(place: str) -> Response:
    geojson = require_found(map_queries.get_geojson(queries.community(place).id), map_queries.NO_MAP)
    response = Response(geojson, mimetype="application/geo+json")
    save_as(response, f"{place}.geojson")
    return response


@bp.get("/c/<place>/map/upload")
@allow("places.import_map")
def import_map(place: str) -> ResponseReturnValue:
    return _render_upload_page(_get_permitted_community(place), ImportMap())


@bp.get("/c/<place>/map/sample.geojson")
@allow("places.import_map")
def sample_map(place: str) -> Response:
    """Download a GeoJSON template with a square for each of the community's grids."""
    community = _get_permitted_community(place)
    geojson = map_sample.build_geojson(grid.code for grid in queries.grids(community.id))
    response = Response(geojson, mimetype="application/geo+json")
    save_as(response, "map.geojson")
    return response


@bp.post("/c/<place>/map/look")
@allow("places.import_map")
def look_at_map(place: str) -> ResponseReturnValue:
    """Validate an uploaded map and preview it beside the current one, without saving."""
    community = _get_permitted_community(place)
    form = ImportMap()
    if not form.validate():
        return _render_upload_page(community, form), 422
    data = form.file.data.stream.read(map_rules.LARGEST + 1)
    try:
        parsed_map = map_rules.read(data, {grid.code for grid in queries.grids(community.id)})
    except Refused as refused:
        form.file.errors = format_refusal_lines(refused)
        return _render_upload_page(community, form), refused.refusal.status
    system = map_rules.find_system(data)
    return _render_preview(community, parsed_map, None if system else ChooseSystem(None), system)


def _render_preview(
    community: Place, parsed_map: map_rules.Map, question: ChooseSystem | None, system: str | None = None
) -> str:
    """Render a map beside the current one, with its file's coordinate `system` or the `question` about it."""
    return render_template(
        "community/map_preview.html",
        question=question,
        system=SYSTEMS.get(system or ""),
        place=community,
        old=map_queries.in_force(community.id),
        new=map_queries.build_preview_edition(community, parsed_map),
        written=parsed_map.written(),
    )


def _parse_submitted_map(
    community: Place, form: ImportMap, geojson: str, system: str = "wgs84"
) -> map_rules.Map:
    """Parse the previewed GeoJSON `geojson` if given, else the form's file."""
    data = geojson.encode() or form.file.data.stream.read(map_rules.LARGEST + 1)
    return map_rules.read(
        data, {grid.code for grid in queries.grids(community.id)}, kept=bool(geojson), system=system
    )


@bp.post("/c/<place>/map/upload")
@allow("places.import_map")
def import_map_post(place: str) -> ResponseReturnValue:
    """Validate an uploaded or previewed map and save it as the new version."""
    community = _get_permitted_community(place)
    form = ImportMap()
    geojson = request.form.get("written", "")
    # Clients that skip the preview are not asked: GeoJSON is in WGS-84 unless they say otherwise.
    question = ChooseSystem()
    asks_system = "ask_system" in request.form or "system" in request.form
    if asks_system and (geojson or form.validate()) and not question.validate():
        return _render_preview(community, _parse_submitted_map(community, form, geojson), question), 422

    def render_page(refused: Refused | None) -> ResponseReturnValue:
        form.file.errors = format_refusal_lines(refused) or form.file.errors
        return _render_upload_page(community, form)

    return handle_form(
        None if geojson else form,
        lambda at, parsed_map: map_actions.import_map(get_actor(), community, parsed_map, at),
        render_page,
        lambda row: url_for("places.map_page", place=community.code, done=row.edition),
        ahead=lambda: _parse_submitted_map(community, form, geojson, question.system.data or "wgs84"),
    )


def _render_upload_page(community: Place, form: ImportMap) -> str:
    return render_template(
        "community/map_upload.html", place=community, form=form, grids=queries.grids(community.id)
    )


def _get_permitted_community(code: str) -> Place:
    community = queries.community(code)
    require(may(get_actor(), "places.import_map", community.id, community.path), NOT_ALLOWED)
    return community

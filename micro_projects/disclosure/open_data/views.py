"""Routes for the open data pages and files."""

from __future__ import annotations

from flask import Response, render_template, request
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.open_data.blueprint import bp
from micro_projects.disclosure.open_data.refusals import NO_FILE
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import require_found
from micro_projects.web.access import allow
lazy from micro_projects.disclosure.open_data import archive_response, cache, pages, responses
lazy from micro_projects.disclosure.open_data.licence import LICENCE
lazy from micro_projects.disclosure.open_data.tables.dictionary import TABLES

FILES = (
    "open_data.file",
    "open_data.round_file",
    "open_data.dictionary_as",
    "open_data.firms",
    "open_data.catalog",
    "open_data.district",
    "open_data.notices_feed",
    "open_data.notices_calendar",
    "open_data.sessions_calendar",
)
"""The endpoints that allow cross-origin requests."""


@bp.get("/open-data")
@allow("open_data.read")
def index() -> str:
    """List the communities and years that have open data; `?place=` selects one community."""
    only = place_queries.community(request.args["place"]) if request.args.get("place") else None
    return render_template("disclosure/open_data/index.html", **pages.index(only))


@bp.get("/open-data/<place>/<cycle:year>")
@allow("open_data.read")
def cycle(place: str, year: Slug) -> str:
    return render_template(
        "disclosure/open_data/cycle.html", **pages.cycle(place_queries.community(place), year)
    )


@bp.get("/open-data/<place>/<cycle:year>/<name>")
@allow("open_data.read")
def file(place: str, year: Slug, name: str) -> ResponseReturnValue:
    return _serve_file(place, year, name)


@bp.get("/open-data/<place>/<cycle:year>/rounds/<name>")
@allow("open_data.read")
def round_file(place: str, year: Slug, name: str) -> ResponseReturnValue:
    """Serve a voting round's anonymous ballots or result file, once published with the result notice (D3)."""
    return _serve_file(place, year, f"rounds/{name}")


def _serve_file(place: str, year: Slug, name: str) -> Response:
    data_file = cache.file(place_queries.community(place), year, name)
    saved_as = f"{place}-{year}-{name.rpartition('/')[2]}"
    return responses.file_response(data_file.body, data_file.sha256, data_file.at, name, saved_as)


@bp.get("/open-data/firms.<ending>")
@allow("open_data.read")
def firms(ending: str) -> ResponseReturnValue:
    data_file = cache.contractor_payments(require_found(place_queries.district(), NO_FILE), ending)
    return responses.file_response(data_file.body, data_file.sha256, data_file.at, f"firms.{ending}")


@bp.get("/open-data/district.zip", defaults={"words": False})
@bp.get("/open-data/district.zh.zip", defaults={"words": True})
@allow("open_data.read")
def district(words: bool) -> ResponseReturnValue:
    """Stream a ZIP archive of all communities and years. `words` selects Chinese headings."""
    return archive_response.stream_archive(require_found(place_queries.district(), NO_FILE), words)


@bp.get("/open-data/catalog.jsonld")
@allow("open_data.read")
def catalog() -> ResponseReturnValue:
    """Serve the district's DCAT catalogue for open data portals to harvest."""
    data_file = cache.catalog()
    return responses.file_response(data_file.body, data_file.sha256, data_file.at, "catalog.jsonld")


@bp.get("/open-data/dictionary")
@allow("open_data.read")
def dictionary() -> str:
    return render_template("disclosure/open_data/dictionary.html", tables=TABLES.values(), licence=LICENCE)


@bp.get("/open-data/dictionary.<ending>")
@allow("open_data.read")
def dictionary_as(ending: str) -> ResponseReturnValue:
    data_file = cache.dictionary(ending)
    return responses.file_response(data_file.body, data_file.sha256, data_file.at, f"dictionary.{ending}")


@bp.after_request
def options(response: Response) -> Response:
    """Add CORS headers to preflight responses for the data file endpoints."""
    if request.method == "OPTIONS" and request.endpoint in FILES:
        responses.add_cors_headers(response)
    return response

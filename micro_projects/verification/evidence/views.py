"""Download routes that stream evidence bundles."""

from __future__ import annotations

from collections.abc import Generator

from flask import Flask, Response, current_app, request
from flask.typing import ResponseReturnValue

from micro_projects.kernel.batch import Slug
from micro_projects.verification.evidence.blueprint import bp
from micro_projects.web.access import allow
from micro_projects.web.concurrency_limit import SlotHoldingStream
from micro_projects.web.converters import parse_integer
from micro_projects.web.downloads import save_as
lazy from micro_projects.verification.evidence import bundle, queries
lazy from micro_projects.verification.evidence.queries import LogHead, Scope


@bp.get("/evidence/<code>.zip")
@allow("evidence.read")
def of_project(code: str) -> ResponseReturnValue:
    return _send_bundle(code, code)


@bp.get("/evidence/<place>/<cycle:year>.zip")
@allow("evidence.read")
def of_cycle(place: str, year: Slug) -> ResponseReturnValue:
    return _send_bundle(f"{place}/{year}", f"{place}-{year}")


def _send_bundle(code: str, name: str) -> Response:
    size = request.args.get("size")
    scope = queries.scope(code)
    heads = queries.heads(scope, None if size is None else parse_integer(size) or -1)
    app: Flask = current_app._get_current_object()  # type: ignore[attr-defined]
    chunks = SlotHoldingStream(_stream_in_app_context(app, scope, heads))
    response = Response(chunks, mimetype="application/zip")
    response.implicit_sequence_conversion = False
    response.headers["Cache-Control"] = "public, no-cache"
    save_as(response, f"{name}-evidence.zip")
    response.set_etag(bundle.compute_etag(scope, heads))
    response.make_conditional(request)
    chunks.sit_for(response)
    return response


def _stream_in_app_context(app: Flask, scope: Scope, heads: list[LogHead]) -> Generator[bytes]:
    """Yield the bundle's chunks in a new application context, because streaming outlives the request."""
    with app.app_context():
        yield from bundle.stream(scope, heads)

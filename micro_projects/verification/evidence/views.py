"""Download routes that stream evidence bundles."""

from __future__ import annotations

from collections.abc import Generator
from typing import Any

from flask import Flask, Response, current_app, request

from micro_projects.kernel.batch import Slug
from micro_projects.verification.evidence import bundle, queries
from micro_projects.verification.evidence.blueprint import bp
from micro_projects.verification.evidence.queries import Head, Scope
from micro_projects.web.access import allow
from micro_projects.web.concurrency_limit import Seated
from micro_projects.web.converters import parse_integer
from micro_projects.web.downloads import save_as


@bp.get("/evidence/<code>.zip")
@allow("evidence.read")
def of_project(code: str) -> Any:
    """Stream the evidence bundle of a project or proposal."""
    return _sent(code, code)


@bp.get("/evidence/<place>/<cycle:year>.zip")
@allow("evidence.read")
def of_cycle(place: str, year: Slug) -> Any:
    """Stream the evidence bundle of a community's cycle."""
    return _sent(f"{place}/{year}", f"{place}-{year}")


def _sent(code: str, name: str) -> Response:
    """Return a streamed download of the bundle for `code` at `?size=`, or 304."""
    size = request.args.get("size")
    about = queries.scope(code)
    heads = queries.heads(about, None if size is None else parse_integer(size) or -1)
    app: Flask = current_app._get_current_object()  # type: ignore[attr-defined]
    pieces = Seated(_made(app, about, heads))
    answer = Response(pieces, mimetype="application/zip")
    answer.implicit_sequence_conversion = False
    answer.headers["Cache-Control"] = "public, no-cache"
    save_as(answer, f"{name}-evidence.zip")
    answer.set_etag(bundle.tag(about, heads))
    answer.make_conditional(request)
    pieces.sit_for(answer)
    return answer


def _made(app: Flask, about: Scope, heads: list[Head]) -> Generator[bytes, None, None]:
    """Yield the bundle's chunks in a new application context, because streaming outlives the request."""
    with app.app_context():
        yield from bundle.stream(about, heads)

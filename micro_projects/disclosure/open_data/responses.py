"""HTTP responses for data files, with ETag, licence and CORS headers and no cookies."""

from __future__ import annotations

import base64
from collections.abc import Iterable, Mapping
from datetime import UTC, datetime
from typing import TYPE_CHECKING

from flask import Response, request

from micro_projects.disclosure.open_data.licence import LICENCE
from micro_projects.web.downloads import save_as

if TYPE_CHECKING:
    from _typeshed.wsgi import WSGIEnvironment
    from werkzeug.datastructures import Headers

TYPES = {
    "csv": "text/csv; charset=utf-8; header=present",
    "json": "application/json; charset=utf-8",
    "jsonld": "application/ld+json; charset=utf-8",
    "pb": "text/plain; charset=utf-8",
    "atom": "application/atom+xml; charset=utf-8",
    "ics": "text/calendar; charset=utf-8",
    "xml": "application/xml; charset=utf-8",
    "zip": "application/zip",
}
SECONDS = 60
"""How long clients may cache a file, in seconds."""
_DOWNLOAD_EXTENSIONS = ("csv", "pb", "zip")
"""Extensions served as downloads rather than displayed."""


class DataFile(Response):
    """A response that is identical for all users: it sets no cookie and does not vary by cookie."""

    implicit_sequence_conversion = False

    def get_wsgi_headers(self, environ: WSGIEnvironment) -> Headers:
        """Return the response headers without the `Vary` and `Set-Cookie` that session handling adds."""
        headers = super().get_wsgi_headers(environ)
        headers.remove("Vary")
        headers.remove("Set-Cookie")
        return headers


def file_response(body: bytes, sha256: str, at: datetime | None, name: str, saved_as: str = "") -> Response:
    """Return a cacheable response for the data file `name`, or 304 if the client's ETag matches `sha256`."""
    digest = f"sha-256=:{base64.b64encode(bytes.fromhex(sha256)).decode()}:"
    return _build_response(body, sha256, at, name, saved_as, {"Repr-Digest": digest})


def streamed_response(pieces: Iterable[bytes], tag: str, at: datetime, name: str, saved_as: str) -> Response:
    """Return a streamed response for a data file, or 304. `tag` is an ETag derived from the source data."""
    return _build_response(pieces, tag, at, name, saved_as, {})


def _build_response(
    body: bytes | Iterable[bytes],
    etag: str,
    at: datetime | None,
    name: str,
    saved_as: str,
    extra_headers: Mapping[str, str],
) -> Response:
    """Build a data file's conditional response with its ETag, cache, licence and CORS headers."""
    extension = name.rpartition(".")[2]
    response = DataFile(body, content_type=TYPES[extension], headers=extra_headers)
    response.set_etag(etag)
    response.cache_control.public = True
    response.cache_control.max_age = SECONDS
    response.headers["Content-Security-Policy"] = "default-src 'none'; sandbox"
    response.headers["Link"] = f'<{LICENCE.url}>; rel="license"'
    if extension in _DOWNLOAD_EXTENSIONS:
        save_as(response, saved_as or name)
    add_cors_headers(response)
    response.make_conditional(request)
    # Set after the conditional check so that only the ETag counts: a redaction changes a feed but not its
    # date.
    if at is not None:
        response.last_modified = at.astimezone(UTC).replace(microsecond=0)
    return response


def add_cors_headers(response: Response) -> Response:
    """Add CORS headers that let any site read the response without credentials, and return it."""
    headers = response.headers
    headers["Access-Control-Allow-Origin"] = "*"
    headers["Access-Control-Allow-Methods"] = "GET, HEAD, OPTIONS"
    headers["Access-Control-Allow-Headers"] = "If-None-Match"
    headers["Access-Control-Expose-Headers"] = "ETag, Last-Modified, Link, Repr-Digest, Content-Disposition"
    headers["Access-Control-Max-Age"] = "86400"
    headers["Cross-Origin-Resource-Policy"] = "cross-origin"
    return response

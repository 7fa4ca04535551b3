"""Views that serve photos and documents under a restrictive content security policy."""

from __future__ import annotations

from flask import Response, redirect, request, send_file, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.files import hookspecs, queries, rules, storage
from micro_projects.community.files.blueprint import bp
from micro_projects.community.files.models import DOCUMENT, SUFFIXES, File
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor_or_none

POLICY = "default-src 'none'; frame-ancestors 'none'; sandbox"
BRIEFLY = "private, max-age=600"
"""Files can be hidden or redacted later, so only the browser may cache them, for ten minutes."""


@bp.get("/files/<token>/<int:width>")
@allow("files.read")
def photo(token: str, width: int) -> ResponseReturnValue:
    """Serve a photo in one of its widths, or redirect to a placeholder if it is redacted."""
    row = queries.openable(token, get_actor_or_none())
    require(row.is_photo and width in rules.WIDTHS, rules.NO_FILE)
    return (
        redirect(url_for("static", filename="img/withheld.svg"))
        if _is_sealed_for_viewer(row)
        else build_file_response(row, width)
    )


@bp.get("/files/<token>/document")
@allow("files.read")
def document(token: str) -> ResponseReturnValue:
    """Serve a document, or a scanned page's own PDF, as a download, never inline."""
    row = queries.openable(token, get_actor_or_none())
    require(not row.is_photo or row.pdf_sha256, rules.NO_FILE)
    return _build_part_response(row, "document")


def build_file_response(row: File, width: int | None = None, *, on_record: bool = False) -> Response:
    return _build_part_response(row, queries.part_name(row, width), on_record=on_record)


def _build_part_response(row: File, part: str, *, on_record: bool = False) -> Response:
    """The response is sandboxed. A redacted file is served only if access is audited (`on_record`)."""
    require(on_record or not _is_sealed_for_viewer(row), rules.WITHHELD)
    response = _send_unless_cached(row, part)
    response.headers["Content-Security-Policy"] = POLICY
    response.headers["X-Content-Type-Options"] = "nosniff"
    response.headers["Cross-Origin-Resource-Policy"] = "same-origin"
    response.headers["Cache-Control"] = (
        BRIEFLY if row.public and not (on_record or row.is_withheld) else "private, no-store"
    )
    return response


def _is_sealed_for_viewer(row: File) -> bool:
    actor = get_actor_or_none() if row.is_withheld else None
    return row.is_withheld and not (actor and hookspecs.check_own_hidden_file(actor, row))


def _send_unless_cached(row: File, part: str) -> Response:
    """Send a file part, or 304 without touching the storage if the browser has it; content never changes."""
    etag = f"{row.token}.{part}"  # identical on every server
    if request.method in ("GET", "HEAD") and request.if_none_match.contains_weak(etag):
        return Response(status=304, headers={"ETag": f'"{etag}"'})
    try:
        body = storage.sendable(row.token, part)
    except FileNotFoundError as error:
        raise Refused(rules.NO_FILE) from error
    is_document = part == "document"
    media = DOCUMENT if is_document and row.is_photo else row.media
    name = f"document.{SUFFIXES[media]}" if is_document else "photo.jpg"
    return send_file(
        body, mimetype=media, as_attachment=is_document, download_name=name, etag=etag, max_age=None
    )

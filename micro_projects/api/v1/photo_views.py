"""Upload and download photos."""

from __future__ import annotations

from typing import Any

from flask import Response, request
from flask_smorest.fields import Upload
from marshmallow import Schema, fields
from marshmallow.validate import OneOf

from micro_projects.api.authentication import require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.errors import reject_fields
from micro_projects.api.v1.schemas import describe
from micro_projects.api.v1.uploads import sign_upload
from micro_projects.community.files import queries as file_queries
from micro_projects.community.files import rules
from micro_projects.community.files.models import PHOTO
from micro_projects.community.files.uploads import prepare_photo
from micro_projects.community.files.views import build_file_response
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.access import allow
from micro_projects.web.errors import format_refusal

_BINARY = {"type": "string", "format": "binary"}
_BYTES = "application/octet-stream"  # the only binary type that some client generators know


class NewPhoto(Schema):
    """A photo to upload."""

    file = Upload(required=True, **describe("JPEG, PNG, WebP, HEIC or AVIF, up to 30 MB."))


class UploadedPhoto(Schema):
    """A photo that is stored but not yet public."""

    id = fields.String(**describe("Use it once, within six hours."))


class PhotoQuery(Schema):
    """The size of a photo, in pixels."""

    width = fields.Integer(load_default=rules.WIDTHS[1], validate=OneOf(rules.WIDTHS))


@v1.post("/photos")
@allow("api.use")
@require_token("propose", "comment", "report", "manage")
@v1.arguments(NewPhoto, location="files")
@v1.response(201, UploadedPhoto)
def upload_photo(body: dict[str, Any]) -> dict[str, Any]:
    """Upload a photo for a proposal, comment or report."""
    try:
        return {"id": sign_upload(prepare_photo(body["file"].stream))}
    except Refused as refused:
        if refused.refusal.status >= 500:
            raise
        reject_fields({"file": [format_refusal(refused)]})


@v1.get("/photos/<token>")
@allow("files.read")
@v1.arguments(PhotoQuery, location="query")
@v1.response(200, _BINARY, content_type=PHOTO)
@v1.alt_response(200, schema=_BINARY, content_type=_BYTES, success=True)
def get_photo(query: dict[str, Any], token: str) -> Response:
    """Download a public photo."""
    file = file_queries.openable(token, None)
    require(file.is_photo, rules.NO_FILE)
    response = build_file_response(file, query["width"])
    response.headers["Cross-Origin-Resource-Policy"] = "cross-origin"  # apps show it in their own web views
    response.mimetype = request.accept_mimetypes.best_match([PHOTO, _BYTES], PHOTO)
    response.vary.add("Accept")
    return response

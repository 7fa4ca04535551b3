"""The OpenAPI document and the reference page made from it."""

from __future__ import annotations

from flask import Response, current_app, jsonify, render_template

from micro_projects.api.blueprint import PREFIX, bp
from micro_projects.api.openapi import build_document, list_operations
from micro_projects.web.access import allow


@bp.get(f"{PREFIX}/openapi.json")
@allow("api.read")
def show_openapi() -> Response:
    """Return the OpenAPI document."""
    return jsonify(build_document(current_app.extensions["settings"].base_url))


@bp.get("/api/docs")
@allow("api.read")
def show_reference() -> str:
    """Show every operation and schema."""
    document = build_document(current_app.extensions["settings"].base_url)
    schemas = document["components"]["schemas"]
    return render_template("api/reference.html", operations=list_operations(document), schemas=schemas)

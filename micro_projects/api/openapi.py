"""The OpenAPI document, built from the views on first use."""

from __future__ import annotations

from functools import cache
from typing import Any

from flask import Flask
from flask_smorest import Api

from micro_projects.api.blueprint import PREFIX, v1
from micro_projects.api.idempotency import KEY_PARAMETER
from micro_projects.api.tokens.rules import SCOPES
from micro_projects.api.v1.schemas import Problem
from micro_projects.web.errors import PROBLEM
from micro_projects.web.i18n.locale import in_english

_WITHOUT_KEY = ("issue_token", "revoke_token", "upload_photo")


class _Api(Api):  # type: ignore[misc]  # the library has no types
    ERROR_SCHEMA = Problem


@cache
def build_document(base_url: str) -> dict[str, Any]:
    """Return the OpenAPI 3.1 document of the site at `base_url`."""
    # On the real application, flask-smorest would replace the HTML error pages with JSON and slow every start.
    scratch = Flask(__name__)
    api = _Api(scratch, spec_kwargs={"title": "Micro-projects", "version": "1", "openapi_version": "3.1.0"})
    flow = {
        "authorizationUrl": f"{base_url}/oauth/authorize",
        "tokenUrl": f"{base_url}{PREFIX}/token",
        "scopes": {scope: in_english(label, "api.po") for scope, label in SCOPES.items()},
    }
    api.spec.components.security_scheme("resident", {"type": "oauth2", "flows": {"authorizationCode": flow}})
    api.register_blueprint(v1)
    document: dict[str, Any] = api.spec.to_dict()
    del document["tags"]
    for response in document["components"]["responses"].values():
        response["content"] = {PROBLEM: response["content"]["application/json"]}
    urls = scratch.url_map.bind("")
    for method, path, operation in list_operations(document):
        name = operation["operationId"] = urls.match(path, method)[0].partition(".")[2]
        operation["tags"] = [path.split("/")[3]]
        if method == "POST" and name not in _WITHOUT_KEY:
            operation.setdefault("parameters", []).append(KEY_PARAMETER)
    return document


def list_operations(document: dict[str, Any]) -> list[tuple[str, str, dict[str, Any]]]:
    """Return (method, path, operation) for each operation, ordered by path."""
    paths = sorted(document["paths"].items())
    return [
        (method.upper(), path, item[method])
        for path, item in paths
        for method in ("get", "post")
        if method in item
    ]

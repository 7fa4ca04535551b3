"""The OpenAPI document, built from the views on first use."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from typing import Any

from flask import Flask
from flask_smorest import Api

from micro_projects.api.blueprint import PREFIX, v1
from micro_projects.api.idempotency import KEY_PARAMETER
from micro_projects.api.tokens.rules import SCOPES
from micro_projects.api.v1.schemas import OPTIONAL, Problem
from micro_projects.web.errors import PROBLEM
from micro_projects.web.i18n.locale import in_english

_OAUTH = ("issue_token", "revoke_token")
_WITHOUT_KEY = (*_OAUTH, "upload_photo")
_JSON = "application/json"
_SCHEMAS = "#/components/schemas/"
_OAUTH_ERROR = {
    "description": "An OAuth error",
    "content": {_JSON: {"schema": {"$ref": f"{_SCHEMAS}Problem"}}},
}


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
        response["content"] = {PROBLEM: response["content"][_JSON]}
    urls = scratch.url_map.bind("")
    for method, path, operation in list_operations(document):
        name = operation["operationId"] = urls.match(path.replace("{number}", "1"), method)[0].partition(".")[
            2
        ]
        operation["tags"] = [path.split("/")[3]]
        if method == "POST" and name not in _WITHOUT_KEY:
            operation.setdefault("parameters", []).append(KEY_PARAMETER)
        if name in _OAUTH:
            del operation["responses"]["422"]
            operation["responses"]["400"] = _OAUTH_ERROR
    _describe_compatibility(document)
    return document


def _describe_compatibility(document: dict[str, Any]) -> None:
    """Document that responses may gain fields and values, and that optional request fields take null."""
    schemas = document["components"]["schemas"]
    operations = [operation for _method, _path, operation in list_operations(document)]
    for name in set(_find_schemas([operation["responses"] for operation in operations], schemas)):
        properties = schemas[name]["properties"]
        always = [key for key, field in properties.items() if not field.pop(OPTIONAL, False)]
        schemas[name].setdefault("required", always)
        schemas[name].pop("additionalProperties", None)
        for field in properties.values():
            if "enum" in field:
                field["x-extensible-enum"] = field.pop("enum")
    bodies = [operation.get("requestBody", {}).get("content", {}).get(_JSON) for operation in operations]
    for name in set(_find_schemas(bodies, schemas)):
        properties = schemas[name]["properties"]
        for key in properties.keys() - schemas[name].get("required", ()):
            field = properties[key]
            description = {"description": field.pop("description")} if "description" in field else {}
            properties[key] = {"anyOf": [field, {"type": "null"}], **description}


def _find_schemas(part: Any, schemas: dict[str, Any]) -> Iterator[str]:
    """Yield the names of the schemas that a part of the document uses, directly or not."""
    if isinstance(part, str) and part.startswith(_SCHEMAS):
        yield (name := part.removeprefix(_SCHEMAS))
        yield from _find_schemas(schemas[name], schemas)
    elif isinstance(part, dict | list):
        for child in part.values() if isinstance(part, dict) else part:
            yield from _find_schemas(child, schemas)


def list_operations(document: dict[str, Any]) -> list[tuple[str, str, dict[str, Any]]]:
    """Return (method, path, operation) for each operation, ordered by path."""
    paths = sorted(document["paths"].items())
    return [
        (method.upper(), path, item[method])
        for path, item in paths
        for method in ("get", "post")
        if method in item
    ]

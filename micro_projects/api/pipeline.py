"""What happens before and after every API view."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

from flask import Flask, Request, Response, abort, request
from werkzeug.exceptions import BadRequest, UnsupportedMediaType

from micro_projects.api.authentication import (
    PageSessions,
    check_token,
    get_bearer_token,
    is_api_request,
    load_token_user,
)
from micro_projects.api.blueprint import v1
from micro_projects.api.errors import INVALID_FIELDS, NOT_JSON, build_oauth_error, flatten_errors
from micro_projects.api.rate_limit import enforce_rate_limit
from micro_projects.community.people.sign_in.sessions import SignedIn, resume_remembered
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.errors import TOO_LARGE, build_problem

MAX_JSON_BYTES = 128 * 1024
_TOKEN_ENDPOINTS = ("api_v1.issue_token", "api_v1.revoke_token")
_FORM_ENDPOINTS = (*_TOKEN_ENDPOINTS, "api_v1.upload_photo")
_CORS = {
    "Access-Control-Allow-Origin": "*",  # safe, because cookies count for nothing here
    "Access-Control-Allow-Headers": "Authorization, Content-Type, Idempotency-Key",
    "Access-Control-Expose-Headers": "Idempotency-Replayed, Retry-After, X-Request-ID",
}


def init(app: Flask) -> None:
    """Register the API. Call it after the views have been imported."""
    app.session_interface = PageSessions()
    app.login_manager.request_loader(_load_user_without_session)  # type: ignore[attr-defined]
    app.extensions["csrf"].exempt(v1)
    app.register_blueprint(v1)
    app.after_request(_add_headers)


def _load_user_without_session(incoming: Request) -> SignedIn | None:
    """Return the user of an API token or, outside the API, the resident whom this phone remembers."""
    return load_token_user(incoming) if is_api_request(incoming) else resume_remembered()


@v1.before_request
def check_request() -> None:
    """Apply the rate limit, then check the token and the body."""
    if request.method == "OPTIONS":
        return
    enforce_rate_limit()
    check_token()
    if request.method == "POST" and request.endpoint not in _FORM_ENDPOINTS:
        _require_json()
    if request.endpoint in _TOKEN_ENDPOINTS and any(len(values) > 1 for values in request.form.listvalues()):
        abort(build_oauth_error("invalid_request", "A parameter is repeated."))


def _require_json() -> None:
    """Refuse a body that is not a small JSON object; an absent one counts as empty."""
    if (request.content_length or len(request.get_data())) > MAX_JSON_BYTES:
        raise Refused(TOO_LARGE)
    if not (request.content_length or request.get_data()):
        return
    try:
        body = request.get_json()
        json.dumps(body, ensure_ascii=False).encode()  # JSON can spell half a surrogate pair
    except (BadRequest, UnsupportedMediaType, RecursionError, UnicodeError) as error:
        raise Refused(NOT_JSON) from error
    require(isinstance(body, dict), NOT_JSON)


@v1.errorhandler(422)
def report_schema_errors(error: Any) -> Response:
    """Turn a schema's errors, which come grouped by location, into field errors."""
    (messages,) = error.data["messages"].values()
    errors = dict(flatten_errors(messages))
    if request.endpoint not in _TOKEN_ENDPOINTS:
        return build_problem(INVALID_FIELDS, errors=errors)
    if "grant_type" in errors and request.form.get("grant_type"):
        code = "unsupported_grant_type"
        description = "Only authorization_code is supported."
    elif request.is_json:
        code = "invalid_request"
        description = "Send application/x-www-form-urlencoded, not JSON."
    else:
        code = "invalid_request"
        description = f"Missing or invalid: {', '.join(errors)}."
    # RFC 6749 prescribes the status; apps still recognise field errors by their type.
    return build_oauth_error(code, description, replace(INVALID_FIELDS, status=400), errors=errors)


def _add_headers(response: Response) -> Response:
    """Add the CORS, authentication and cache headers to an API response."""
    if is_api_request(request):
        response.headers.update(_CORS)
        if response.status_code == 401:
            response.headers["WWW-Authenticate"] = (
                'Bearer error="invalid_token"' if get_bearer_token() else "Bearer"
            )
        if request.endpoint in _TOKEN_ENDPOINTS:
            response.headers["Pragma"] = "no-cache"
        if "Authorization" in request.headers or request.endpoint in _TOKEN_ENDPOINTS:
            response.headers["Cache-Control"] = "no-store"
    return response

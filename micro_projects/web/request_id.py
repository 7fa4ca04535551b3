"""A random ID for each request, by which an operator finds the log lines for an error page."""

from __future__ import annotations

from uuid import uuid4

from flask import Flask, Response, has_request_context, request

_KEY = "micro_projects.request_id"


def get_request_id() -> str:
    """Return the current request's ID, or "" outside a request.

    An ID sent by the client is ignored: it could carry personal data into the logs.
    """
    if not has_request_context():
        return ""
    return str(request.environ.setdefault(_KEY, uuid4().hex[-12:]))


def init(app: Flask) -> None:
    app.add_template_global(get_request_id)

    @app.after_request
    def add_request_id(response: Response) -> Response:
        response.headers["X-Request-ID"] = get_request_id()
        return response

"""What comes in: no NUL, which nobody types and PostgreSQL takes for an error; no HEAD that is taken for a form."""

from __future__ import annotations

from typing import Any

from flask import Flask, Request, abort, request
from werkzeug.datastructures import ImmutableMultiDict


class _Values(ImmutableMultiDict[str, Any]):
    """Of a query or a form, made of the pairs that were sent."""

    def __init__(self, sent: Any = None) -> None:
        if isinstance(sent, list):
            sent = [(name, one.replace("\0", "") if isinstance(one, str) else one) for name, one in sent]
        super().__init__(sent)


class _Request(Request):
    parameter_storage_class = _Values


def init(app: Flask) -> None:
    """In a value it is left out; an address with one is no page."""
    app.request_class = _Request

    @app.before_request
    def no_such_address() -> None:
        if "\0" in request.path:
            abort(404)

    @app.before_request
    def head_only_asks() -> None:
        """A view with a form tells GET from the rest. The answer still leaves without its body."""
        if request.method == "HEAD" and request.url_rule and "POST" in (request.url_rule.methods or ()):
            request.method = "GET"

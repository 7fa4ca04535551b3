"""An in-process HTTP client for demo scripts."""

from __future__ import annotations

from collections.abc import Iterable
from contextvars import Context
from wsgiref.types import StartResponse, WSGIEnvironment

import httpx
from flask import Flask


class _IsolatedTransport(httpx.WSGITransport):
    """A WSGI transport that isolates each request from the caller's context variables, such as ``g``."""

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        """Run one request in an empty context."""
        return Context().run(super().handle_request, request)


def browser(app: Flask) -> httpx.Client:
    """Return a new in-process HTTP client that requests Chinese pages, which the scripts rely on."""
    base_url = app.extensions["settings"].base_url

    def serve(environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        # httpx decodes a path as UTF-8, where WSGI asks for Latin-1.
        return app(environ | {"PATH_INFO": environ["PATH_INFO"].encode().decode("latin-1")}, start_response)

    return httpx.Client(
        transport=_IsolatedTransport(app=serve), base_url=base_url, headers={"Accept-Language": "zh"}
    )

"""A browser before the application, without a socket: for whoever plays a story inside it."""

from __future__ import annotations

from contextvars import Context

import httpx
from flask import Flask


class _Apart(httpx.WSGITransport):
    """Requests without a socket, each in a context of its own: nothing of ours, such as ``g``, leaks into them."""

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        """One request."""
        return Context().run(super().handle_request, request)


def browser(app: Flask) -> httpx.Client:
    """A fresh browser before the application, without a socket. Stories go by the Chinese words of pages."""
    base_url = app.extensions["settings"].base_url
    return httpx.Client(transport=_Apart(app=app), base_url=base_url, headers={"Accept-Language": "zh"})

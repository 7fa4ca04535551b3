"""A Flask test client that behaves like a browser and checks every page."""

from __future__ import annotations

import re
from contextvars import Context
from typing import Any

from flask import Response, has_app_context, request_finished
from flask.testing import FlaskClient
from itsdangerous import URLSafeTimedSerializer
from werkzeug.test import TestResponse

from micro_projects.demo.visitor import Page
from micro_projects.web.preview import SEEN
from support import html_layout, pages, resubmission

_CSRF = "0123456789abcdef0123456789abcdef01234567"

# A signal, so that the in-process httpx clients read the same pages as this client.
request_finished.connect(html_layout.compact_response)


def read_refusal(body: Any) -> str | None:
    """Return the code of the refusal that a page or problem document explains.

    `body` is its source, a response, or a simulated user's `Page`.
    """
    source = body if isinstance(body, str) else body.html if isinstance(body, Page) else body.text
    found = re.search(r'(?:<main [^>]*data-refusal="|"urn:micro-projects:refusal:)([^"]+)"', source)
    return found[1] if found else None


class PageText(str):
    """A page's text without markup, which still knows the code of its refusal."""

    refusal: str | None = None

    @classmethod
    def of(cls, text: str, body: Any) -> PageText:
        page_text = cls(text)
        page_text.refusal = read_refusal(body)
        return page_text


class _Response(TestResponse, Response):
    refusal = property(read_refusal)


class Client(FlaskClient):
    """A test client that adds CSRF tokens, checks HTML responses and confirms publication previews.

    Set `form_token`, `inspect` or `confirms` to False to turn each off.
    """

    form_token = True
    inspect = True
    confirms = True

    def __init__(self, application: Any, _response_wrapper: Any = None, **options: Any) -> None:
        super().__init__(application, _Response, **options)

    def open(self, *args: Any, **kwargs: Any) -> Any:
        """Send a request in its own context and check the response.

        Rolls back the test's session so it sees new data.
        """
        settings = self.application.extensions["settings"]
        if args and isinstance(args[0], str) and not args[0].startswith("http"):
            kwargs.setdefault("base_url", settings.base_url)
        _roll_back_session()
        response = Context().run(super().open, *args, **kwargs)
        _roll_back_session()
        unsendable = [
            name for name, value in response.headers if not (value.isascii() and value.isprintable())
        ]
        assert not unsendable, f"a server would refuse to send {unsendable}"
        if self.inspect and response.mimetype == "text/html":
            faults = pages.faults(response.get_data(as_text=True), response.headers)
            asked = args[0] if args and isinstance(args[0], str) else kwargs.get("path")
            assert not faults, f"{asked}: " + "; ".join(faults)
        return response

    def post(self, *args: Any, **kwargs: Any) -> Any:
        """POST a form with a CSRF token, confirming any publication preview."""
        data = kwargs.get("data")
        if self.form_token and "json" not in kwargs and (data is None or isinstance(data, dict)):
            kwargs["data"] = {"csrf_token": self._token(kwargs.get("base_url")), **(data or {})}
        kwargs["headers"] = {"Accept": "text/html", **dict(kwargs.get("headers") or {})}
        response = super().post(*args, **kwargs)
        if self.inspect and resubmission.is_reloadable_post_page(self.application, response):
            resubmission.assert_reload_is_harmless(response, self.open)
        shown = self._shown(response) if self.confirms else None
        return response if shown is None else super().post(shown.action, data=shown.values)

    def _shown(self, response: Any) -> Any:
        """Return the confirmation form if the response is a publication preview, otherwise None."""
        if response.mimetype != "text/html" or f'name="{SEEN}"' not in response.get_data(as_text=True):
            return None
        page = Page(response.request.url, response.status_code, response.get_data(as_text=True))
        return next(form for form in page.forms if SEEN in form.offered)

    def _token(self, base_url: str | None) -> str:
        """Return a valid CSRF token for the client's session."""
        app = self.application
        with self.session_transaction(base_url=base_url or app.extensions["settings"].base_url) as session:
            raw = session.setdefault("csrf_token", _CSRF)
        return str(URLSafeTimedSerializer(app.secret_key, salt="wtf-csrf-token").dumps(raw))


def _roll_back_session() -> None:
    """Roll back the test's database session, if there is an application context."""
    if has_app_context():
        from micro_projects.extensions import db

        db.session.rollback()

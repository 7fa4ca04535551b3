"""A form-filling HTTP client for installed releases; it imports nothing from the application."""

from __future__ import annotations

from contextvars import Context
from html.parser import HTMLParser
from typing import Any
from urllib.parse import urlsplit

import httpx


class _IsolatedTransport(httpx.WSGITransport):
    def handle_request(self, request: httpx.Request) -> httpx.Response:
        """Run one request in an empty context."""
        return Context().run(super().handle_request, request)


class Form(HTMLParser):
    """A parsed HTML form with its action, default values and choices."""

    def __init__(self, action: str) -> None:
        super().__init__()
        self.action = action
        self.values: dict[str, list[str]] = {}
        self.names: set[str] = set()
        self.choices: dict[str, list[str]] = {}
        self._open = ""

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        """Record a form control with its default value and choices."""
        at = {key: value or "" for key, value in attrs}
        name, kind = at.get("name", ""), at.get("type", "text" if tag == "input" else tag)
        if tag in ("select", "textarea"):
            self._open = name
        if tag == "option":
            self.choices.setdefault(self._open, []).append(at.get("value", ""))
            if "selected" in at or self._open not in self.values:
                self.values[self._open] = [at.get("value", "")]
        if not name:
            return
        self.names.add(name)
        if kind in ("checkbox", "radio"):
            self.choices.setdefault(name, []).append(at.get("value", "on"))
        if tag == "textarea":
            self.values[name] = [""]
        elif tag == "input" and (kind not in ("submit", "file", "checkbox", "radio") or "checked" in at):
            self.values.setdefault(name, []).append(at.get("value", ""))

    def handle_data(self, data: str) -> None:
        """Append text to the current textarea's value."""
        if self._open in self.values and self._open not in self.choices:
            self.values[self._open][0] += data.lstrip("\n")

    def handle_endtag(self, tag: str) -> None:
        """End the current select or textarea."""
        if tag in ("select", "textarea"):
            self._open = ""


class Page:
    """An HTTP response with its parsed forms."""

    def __init__(self, answer: httpx.Response) -> None:
        self.text, self.path, self.status = answer.text, answer.url.path, answer.status_code
        self.forms = []
        for part in self.text.split("<form ")[1:]:
            tag, _, inside = part.partition(">")
            action = tag.partition('action="')[2].partition('"')[0].replace("&amp;", "&")
            form = Form(urlsplit(action).path or self.path)
            form.feed(inside.partition("</form>")[0])
            if not form.action.endswith("/preferences"):
                self.forms.append(form)

    def form(self, end: str = "", names: frozenset[str] = frozenset()) -> Form | None:
        """Return the first form whose action ends with `end` and that has all fields `names`, or None."""
        return next((f for f in self.forms if f.action.endswith(end) and names <= f.names), None)


class FormClient:
    """One user's in-process HTTP client."""

    def __init__(self, app: Any, base_url: str) -> None:
        self.client = httpx.Client(
            transport=_IsolatedTransport(app=app), base_url=base_url, follow_redirects=True
        )

    def get(self, path: str) -> Page:
        """Fetch a page and assert that its status is 200."""
        page = Page(self.client.get(path))
        assert page.status == 200, (path, page.status, page.text[-3000:])
        return page

    def submit(self, path: str | Page, end: str = "", files: Any = None, **fields: Any) -> Page:
        """Submit a page's form with `fields`, confirm any publication preview and return the resulting page."""
        page = self.get(path) if isinstance(path, str) else path
        form = page.form(end, frozenset(fields) | frozenset(files or ()))
        assert form is not None, (
            page.path,
            end,
            sorted(fields),
            [(f.action, sorted(f.names)) for f in page.forms],
        )
        answer = Page(
            self.client.post(
                form.action,
                data={**form.values, **fields},
                files=files,
                headers={"Referer": f"{self.client.base_url}{page.path}"},
            )
        )
        assert answer.status < 400, (form.action, answer.status, answer.text[-4000:])
        shown = answer.form(names=frozenset({"preview-seen"}))
        return answer if shown is None else self.submit(answer, shown.action)

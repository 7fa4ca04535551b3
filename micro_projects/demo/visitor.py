"""A simulated user who reads HTML pages and submits their forms.

The demo and the tour act through it, so they do only what a real user can.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import cached_property
from html.parser import HTMLParser
from typing import Any
from urllib.parse import urljoin, urlsplit

import httpx

from micro_projects.web.preview import SEEN

Value = str | list[str]


class Stuck(Exception):  # noqa: N818 - said to whoever wrote the script
    """Raised when a page lacks what the script expects or returns an error."""


@dataclass(slots=True)
class Form:
    """A parsed HTML form with its action and default values."""

    action: str
    method: str
    values: dict[str, Value] = field(default_factory=dict)
    offered: set[str] = field(default_factory=set)
    """The names of all fields and buttons."""
    choices: dict[str, list[str]] = field(default_factory=dict)
    """The selectable values, by field name."""


class Page:
    """An HTTP response with its parsed forms, heading and links."""

    def __init__(self, url: str, status: int, html: str, file: bytes = b"") -> None:
        """Hold an HTTP response for a simulated demo user to read; `file` is the body if it is not HTML."""
        self.file = file
        """The body of a non-HTML response."""
        self.url = url
        self.path = urlsplit(url).path
        self.status = status
        self.html = html

    @cached_property
    def _reader(self) -> _PageParser:
        """The parsed HTML; lazy because most pages are never inspected."""
        reader = _PageParser(self.url)
        reader.feed(self.html)
        return reader

    @property
    def forms(self) -> list[Form]:
        """The page's forms, in order."""
        return self._reader.forms

    @property
    def links(self) -> list[str]:
        """The absolute URLs of the page's links."""
        return self._reader.links

    @cached_property
    def text(self) -> str:
        """The text of the ``main`` element, with whitespace collapsed."""
        return " ".join("".join(self._reader.texts).split())

    @cached_property
    def heading(self) -> str:
        """The text of the ``h1`` heading."""
        return " ".join("".join(self._reader.heading).split())

    @cached_property
    def errors(self) -> str:
        """The text of the page's error messages."""
        return " ".join(" ".join(self._reader.errors).split())

    def form(self, action: str = "", names: frozenset[str] = frozenset()) -> Form:
        """Return the first form whose path ends with `action` and that has all fields `names`.

        Raises `Stuck` if there is none.
        """
        for form in self.forms:
            if urlsplit(form.action).path.endswith(action) and names <= form.offered and _is_page_form(form):
                return form
        offers = [
            (urlsplit(candidate.action).path, sorted(candidate.offered))
            for candidate in self.forms
            if _is_page_form(candidate)
        ]
        raise Stuck(
            f"{self.path} ({self.heading}) has no form {action!r} with {sorted(names)}; it has {offers}"
        )

    def link(self, part: str) -> str:
        """Return the first link URL that contains `part`. Raises `Stuck` if there is none."""
        for url in self.links:
            if part in url:
                return url
        raise Stuck(f"{self.path} ({self.heading}) has no link with {part!r}")


def _is_page_form(form: Form) -> bool:
    """Return whether a form belongs to the page itself rather than the base template's preference switches."""
    return not urlsplit(form.action).path.endswith("/preferences")


class Visitor:
    """A simulated user with an HTTP client, signed in or anonymous."""

    def __init__(self, client: httpx.Client, name: str = "") -> None:
        """Create a simulated demo user who browses with `client`; `name` is their login, empty if anonymous."""
        self.client = client
        self.name = name

    def sign_in(self, password: str) -> Visitor:
        """Sign this simulated user in through the sign-in page and return the same object."""
        # The help page costs far less than the home page or the tasks, which nobody would read.
        page = self.get("/sign-in?next=/help")
        page.form("/sign-in").values.pop("remember", None)  # a remembered resident could not take up a role
        self.send(page, login=self.name, password=password)
        return self

    def get(self, path: str) -> Page:
        """Fetch a page, following redirects. Raises `Stuck` on an error page."""
        return self._page(self.client.get(path, follow_redirects=True), f"{self.name} opens {path}")

    def submit(self, path: str, action: str = "", files: Any = None, **fields: Value) -> Page:
        """Fetch `path`, submit its form that ends in `action` with `fields`, and return the resulting page."""
        return self.send(self.get(path), action, files, **fields)

    def send(self, page: Page, action: str = "", files: Any = None, **fields: Value) -> Page:
        """Submit a form of `page` with `fields`, confirm any publication preview and return the resulting page."""
        names = frozenset(fields) | frozenset(dict(files or ()))
        form = page.form(action, names)
        reason = {"lead_reason": "已向经办人核实。"} if "lead_reason" in form.offered else {}  # zh only
        values = {**form.values, **reason, **fields}
        response = self.client.request(
            form.method,
            form.action,
            follow_redirects=True,
            **({"params": values} if form.method == "GET" else {"data": values, "files": files}),
            headers={"Referer": page.url},
        )
        return self._read(self._page(response, f"{self.name} sends {urlsplit(form.action).path}"))

    def _read(self, page: Page) -> Page:
        """If `page` is the preview shown before something is published, confirm it as the simulated user and return
        the next page; otherwise return `page`.
        """
        if SEEN not in page.html:
            return page
        preview_form = next((form for form in page.forms if SEEN in form.offered), None)
        if preview_form is None:
            return page
        response = self.client.post(
            preview_form.action,
            data=preview_form.values,
            follow_redirects=True,
            headers={"Referer": page.url},
        )
        next_page = self._page(response, f"{self.name} confirms {urlsplit(preview_form.action).path}")
        if SEEN in next_page.html and any(SEEN in form.offered for form in next_page.forms):
            raise Stuck(f"{next_page.path} shows what would be published again: {next_page.text[:600]}")
        return next_page

    def tries(self, path: str, action: str = "", **fields: Value) -> Page:
        """Fetch `path` and submit its form whose URL ends in `action`, as the simulated user.

        Return the resulting page, even if it is an error page.
        """
        page = self.get(path)
        form = page.form(action, frozenset(fields))
        response = self.client.post(form.action, data={**form.values, **fields}, follow_redirects=True)
        result = Page(str(response.url), response.status_code, response.text)
        return self._read(result) if result.status == 200 else result

    def _page(self, response: httpx.Response, description: str) -> Page:
        """Wrap a response in a `Page`. Raises `Stuck`, mentioning `description`, for an HTML error page."""
        if not response.headers.get("content-type", "").startswith("text/html"):
            return Page(str(response.url), response.status_code, "", response.content)
        page = Page(str(response.url), response.status_code, response.text)
        if response.status_code >= 400:
            raise Stuck(
                f"{description}: {response.status_code} {page.heading}: {page.errors or page.text[:600]}"
            )
        return page


class _PageParser(HTMLParser):
    """HTML parser that collects forms with their default values, links, the heading and the main text."""

    def __init__(self, url: str) -> None:
        """Create an HTML parser that collects the forms, links, heading and main text of the page at `url`."""
        super().__init__()
        self.url = url
        self.forms: list[Form] = []
        self.links: list[str] = []
        self.texts: list[str] = []
        self.heading: list[str] = []
        self.errors: list[str] = []
        self._error_tag = ""
        self._form: Form | None = None
        self._select: tuple[str, bool] | None = None
        self._area: str | None = None
        self._silent = 0
        self._in_heading = False
        self._in_main = False

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        """Record the form, field, link or section that a start tag opens."""
        attributes = {name: value or "" for name, value in attrs}
        if tag == "form":
            method = attributes.get("method", "get").upper()
            self._form = Form(urljoin(self.url, attributes.get("action", "")), method)
            self.forms.append(self._form)
        elif tag in ("input", "button"):
            self._control(tag, attributes, dict(attrs))
        elif tag == "select":
            self._select = (attributes.get("name", ""), "multiple" in dict(attrs))
            self._offer(attributes.get("name", ""))
        elif tag == "option":
            self._option(attributes, "selected" in dict(attrs))
        elif tag == "textarea":
            self._area = attributes.get("name", "")
            self._offer(self._area)
            self._set(self._area, "")
        elif tag == "a" and attributes.get("href"):
            self.links.append(urljoin(self.url, attributes["href"]))
        elif tag in ("script", "style"):
            self._silent += 1
        if attributes.get("class") in ("errors", "error"):
            self._error_tag = tag
        self._in_heading = self._in_heading or tag == "h1"
        self._in_main = self._in_main or tag == "main"

    def handle_endtag(self, tag: str) -> None:
        """Leave the form, field or section that an end tag closes."""
        if tag == self._error_tag:
            self._error_tag = ""
        if tag == "form":
            self._form = None
        elif tag == "select":
            self._select = None
        elif tag == "textarea":
            self._area = None
        elif tag in ("script", "style"):
            self._silent -= 1
        elif tag == "h1":
            self._in_heading = False
        elif tag == "main":
            self._in_main = False

    def handle_data(self, data: str) -> None:
        """Collect text for the main content, the heading or the current textarea."""
        if self._area and self._form:
            before = self._form.values.get(self._area, "")
            self._form.values[self._area] = (str(before) + data).lstrip("\n")
        if self._silent:
            return
        if self._error_tag:
            self.errors.append(data)
        if self._in_main:
            self.texts.append(data)
        if self._in_heading:
            self.heading.append(data)

    def _control(self, tag: str, attributes: dict[str, str], raw: dict[str, str | None]) -> None:
        """Record an input or button, with its default value, on the current form."""
        name = attributes.get("name", "")
        kind = attributes.get("type", "submit" if tag == "button" else "text")
        if not name:
            return
        self._offer(name)
        if kind in ("submit", "button", "file", "image"):
            return
        if kind in ("checkbox", "radio"):
            self._choice(name, attributes.get("value", "on"))
            if "checked" in raw:
                self._set(name, attributes.get("value", "on"), many=kind == "checkbox")
        else:
            self._set(name, attributes.get("value", ""), many=True)

    def _option(self, attributes: dict[str, str], selected: bool) -> None:
        """Record an option of the current select, and its value if it is the default."""
        if self._select is None or self._form is None:
            return
        name, many = self._select
        self._choice(name, attributes.get("value", ""))
        if selected or (not many and name not in self._form.values):
            self._set(name, attributes.get("value", ""), many=many)

    def _offer(self, name: str) -> None:
        """Record that the HTML form being parsed has a field called `name`."""
        if self._form is not None:
            self._form.offered.add(name)

    def _choice(self, name: str, value: str) -> None:
        """Record `value` as an allowed choice of field `name` in the HTML form being parsed."""
        if self._form is not None:
            self._form.choices.setdefault(name, []).append(value)

    def _set(self, name: str, value: str, *, many: bool = False) -> None:
        """Set a field's value in the HTML form being parsed; with `many`, append to existing values."""
        if self._form is None or not name:
            return
        before = self._form.values.get(name)
        if many and before is not None:
            self._form.values[name] = [*_iter_values(before), value]
        else:
            self._form.values[name] = value


def _iter_values(value: Value) -> Iterator[str]:
    """Yield the items of a list value, or the single value."""
    yield from value if isinstance(value, list) else [value]

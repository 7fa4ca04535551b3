"""What a page offers: its links, pictures and buttons, each with a kind by which a walk knows what it has tried."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import lru_cache
from typing import Any
from urllib.parse import parse_qsl, urldefrag, urljoin, urlsplit

from flask import Flask
from werkzeug.exceptions import HTTPException

from micro_projects.demo.simulation.pages import Form, Page, read_text

_WORD = re.compile(r"[a-z_.-]{1,24}")
_PUBLIC_CODE = re.compile(r"[A-Z][A-Z0-9-]*-([A-Z]\d|[A-Z]*)\d*(\.\d+)?")
_BUTTONS = (
    ".//button[not(@type) or @type='submit'][not(@disabled)] | .//input[@type='submit'][not(@disabled)]"
)


@dataclass(frozen=True, slots=True)
class Offer:
    """A link, or one button of a form."""

    kind: str
    """The same for all offers that do the same to records of one sort."""
    method: str
    url: str
    label: str
    page_url: str
    is_task: bool = False
    form: Form | None = None
    button: Any = None

    @property
    def is_pdf(self) -> bool:
        return self.method == "GET" and urlsplit(self.url).path.endswith(".pdf")

    @property
    def is_action(self) -> bool:
        """Whether it is a button that changes something, other than those in the frame of every page."""
        return self.method == "POST" and bool(self.button.xpath("ancestor::main"))

    @property
    def endpoint(self) -> str:
        return self.kind.split()[1]

    def repeats(self, other: Offer) -> bool:
        return (self.kind, self.url) == (other.kind, other.url)


def iter_offers(app: Flask, page: Page) -> Iterator[Offer]:
    """Yield the offers that stay on the site."""
    if not page.response.headers.get("Content-Type", "").startswith("text/html") or not page.response.content:
        return
    site = app.extensions["settings"].base_url
    tasks = {
        link: item.get("data-step", "")
        for item in page.root.find_class("desk-item")
        for link in item.iter("a")
    }
    for element in page.root.xpath("//a[@href][not(starts-with(@href, '#'))] | //img[@src]"):
        url = urldefrag(urljoin(page.url, element.get("href") or element.get("src") or "")).url
        if url.startswith(f"{site}/"):
            kind = f"{_describe_target(app, 'GET', url)} {tasks.get(element, '')}".strip()
            yield Offer(kind, "GET", url, read_text(element), page.url, is_task=element in tasks)
    for element in page.root.iter("form"):
        form = Form(page, element)
        hidden = element.xpath(".//input[@type='hidden']")
        for button in element.xpath(_BUTTONS):
            method = button.get("formmethod", element.get("method", "get")).upper()
            url = urldefrag(urljoin(form.url, button.get("formaction", ""))).url
            words = {field.get("value") for field in hidden if _WORD.fullmatch(field.get("value", ""))}
            pressed = _generalise(f"{button.get('name', '')}".lower()), _generalise(button.get("value", ""))
            kind = " ".join([_describe_target(app, method, url), "button", *pressed, *sorted(words)])
            if url.startswith(f"{site}/"):
                yield Offer(kind, method, url, read_text(button), page.url, form=form, button=button)


@lru_cache(maxsize=20_000)
def _describe_target(app: Flask, method: str, url: str) -> str:
    parts = urlsplit(url)
    try:
        endpoint, arguments = app.url_map.bind("").match(parts.path, method)
    except HTTPException:
        return f"{method} {parts.path}"
    shapes = [_generalise(str(value)) for _name, value in sorted(arguments.items())]
    return " ".join([method, endpoint, *shapes, *sorted({name for name, _value in parse_qsl(parts.query)})])


def _generalise(value: str) -> str:
    """Keep a word, and of a public code what tells its sort, such as D3; numbers and tokens are all alike."""
    if _WORD.fullmatch(value) or not value:
        return value
    code = _PUBLIC_CODE.fullmatch(value)
    return f"<{code[1]}>" if code else "*"

"""Pages and forms as a player sees them: with the types, labels and choices of their fields."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any
from urllib.parse import urljoin, urlsplit

import httpx
from lxml import html


class DeadEndError(Exception):
    """A page refused a player, or lacks the link or form that they came for."""


def read_text(element: Any) -> str:
    """Return an element's text with its whitespace collapsed."""
    return " ".join(element.text_content().split())


@dataclass(slots=True)
class Field:
    """An input, or a group of radio buttons, check boxes or submit buttons with one name."""

    name: str
    kind: str
    required: bool
    attributes: dict[str, str]
    values: list[str] = field(default_factory=list)
    """What the browser would send if the player left it alone."""
    choices: dict[str, str] = field(default_factory=dict)
    """The label of each value on offer."""


class Form:
    """A form of a page."""

    def __init__(self, page: Page, element: Any) -> None:
        self.page = page
        self.element = element
        self.url: str = urljoin(page.url, element.get("action", ""))
        self.path = urlsplit(self.url).path

    @cached_property
    def fields(self) -> dict[str, Field]:
        """The enabled fields by name, in the page's order."""
        fields: dict[str, Field] = {}
        for control in self.element.iter("input", "select", "textarea", "button"):
            name = control.get("name")
            attributes = dict(control.attrib)
            if name and "disabled" not in attributes:
                kind = control.get(
                    "type", {"input": "text", "button": "submit"}.get(control.tag, control.tag)
                )
                empty = Field(name, kind, "required" in attributes, attributes)
                _read_control(control, kind, fields.setdefault(name, empty))
        return fields


def _read_control(control: Any, kind: str, form_field: Field) -> None:
    """Add one element's value and choices to its field."""
    if kind == "select":
        options = control.xpath(".//option[not(@disabled)]")
        form_field.choices = {option.get("value", ""): read_text(option) for option in options}
        selected = [option.get("value", "") for option in options if "selected" in option.attrib]
        form_field.values = selected if selected or control.multiple else list(form_field.choices)[:1]
    elif kind in ("checkbox", "radio", "submit"):
        value = control.get("value", "on")
        form_field.choices[value] = read_text(control if kind == "submit" else control.getparent())
        if "checked" in control.attrib:
            form_field.values.append(value)
    elif kind != "file":
        form_field.values.append((control.value or "").lstrip("\r\n"))


class Page:
    """A response, parsed only if somebody reads it."""

    def __init__(self, response: httpx.Response) -> None:
        self.response = response
        self.url = str(response.url)
        self.path = response.url.path

    @cached_property
    def root(self) -> Any:
        """The ``html`` element."""
        return html.document_fromstring(self.response.text)

    @cached_property
    def text(self) -> str:
        """The text of the main content."""
        return " ".join(map(read_text, self.root.iter("main")))

    @property
    def errors(self) -> str:
        """The summary of errors, or else the start of the page."""
        return " ".join(map(read_text, self.root.find_class("errors")))[:600] or self.text[:300]

    @cached_property
    def forms(self) -> list[Form]:
        """The forms of the main content that change something."""
        return [Form(self, element) for element in self.root.xpath("//main//form[@method='post']")]

    def find_form(self, pattern: str = "", anchor: str = "") -> Form | None:
        """Return the first form whose path ends with the regular expression `pattern`, reading on from `anchor`."""
        forms = [form for form in self.forms if re.search(f"({pattern})$", form.path)]
        if anchor:
            axes = ("ancestor", "descendant-or-self", "following")
            below = self.root.xpath("|".join(f"//*[@id=$id]/{axis}::form" for axis in axes), id=anchor)
            forms = [form for form in forms if form.element in below]
        return next(iter(forms), None)

    def find_link(self, pattern: str) -> str | None:
        """Return the first link whose path ends with the regular expression `pattern`."""
        search = re.compile(f"^[^?#]*({pattern})($|[?#])").search
        return next((urljoin(self.url, url) for url in self.root.xpath("//a/@href") if search(url)), None)

"""HTML checks applied to every page in tests: structure, accessibility and content security policy."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping
from html import unescape

_VOID = frozenset("area base br col embed hr img input link meta source track wbr".split())
_LOOKED_AT = frozenset("html h1 h2 h3 h4 h5 h6 script style img select textarea input".split())
"""Elements that matter without any attribute."""
LONGEST_CODE = 60
"""Only fields for codes and search words may use `maxlength`; longer ones get a counter."""
_TYPED = frozenset("text search email tel url password number date time file checkbox radio".split())
_SILENT = frozenset(("script", "style", "pre", "code", "textarea"))
_REFUSING = frozenset(("errors", "error", "refusal"))
_PLACE = re.compile(r"%\(\w+\)[sd]|\{\{|\{%")

_MARKUP = re.compile(
    r"""<!--.*?-->|<![^>]*>|<(/?)([a-zA-Z][^\s/>]*+)((?:[^"'>]++|"[^"]*+"|'[^']*+')*+)>""", re.S
)
_ATTRIBUTE = re.compile(r"""([^\s"'=<>/]++)(?:\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s"'>]+)))?""")
_RAW = {name: re.compile(f"</{name}", re.I) for name in ("script", "style")}
"""What ends the elements in which nothing is markup."""

INLINE_STYLE, NO_NONCE = "an inline style sheet", "a script without a nonce"


def faults(html: str, headers: Mapping[str, str]) -> list[str]:
    """Return the problems of an HTML page. Document-level checks are skipped for a fragment without ``<html>``."""
    page = _Page()
    page.read(html)
    found = list(page.found)
    if "'sha256-" in headers.get(
        "Content-Security-Policy", ""
    ):  # a standalone file allows inline code by hash
        found = [problem for problem in found if problem not in (INLINE_STYLE, NO_NONCE)]
    found += [f"id {name} is there {n} times" for name, n in page.ids.items() if n > 1]
    found += [
        f"{what} points at #{name}, which is not there" for what, name in page.points if name not in page.ids
    ]
    found += [f"an {tag} has no label" for tag, name in page.unlabelled if name not in page.labels]
    found += [f"left in the text: {m[0]}" for m in _PLACE.finditer(" ".join(page.text))]
    if page.whole:
        if not page.lang:
            found.append("the page says no language")
        if page.headings.count(1) != 1:
            found.append(f"{page.headings.count(1)} h1 instead of one")
        if not page.title.strip(" ·"):
            found.append("no title")
        found += [
            f"h{b} follows h{a}" for a, b in zip(page.headings, page.headings[1:], strict=False) if b > a + 1
        ]
        if "Content-Security-Policy" not in headers:
            found.append("no Content-Security-Policy")
    return found


class _Page:
    """A minimal HTML scanner that collects page problems; several times faster than html.parser."""

    def __init__(self) -> None:
        self.whole = False
        self.lang = self.title = ""
        self.ids: Counter[str] = Counter()
        self.labels: set[str] = set()
        self.points: list[tuple[str, str]] = []
        self.unlabelled: list[tuple[str, str]] = []
        self.headings: list[int] = []
        self.text: list[str] = []
        self.found: list[str] = []
        self._open: list[str] = []
        self._shut: list[bool] = []
        """For each enclosing ``details`` element, whether it is closed."""
        self._form: dict[str, str] = {}
        """The attributes of the form that was opened last."""

    def read(self, html: str) -> None:
        """Scan the HTML, recording its structure and problems."""
        at = 0
        while found := _MARKUP.search(html, at):
            if found.start() > at:
                self._text(html[at : found.start()])
            at = found.end()
            closes, name, attributes = found.groups()
            tag = name.lower() if name else ""
            if closes:
                self._end(tag)
            elif tag:
                self._start(tag, _parse_attributes(attributes) if attributes else {})
                if tag in _RAW and (end := _RAW[tag].search(html, at)):
                    self._text(html[at : end.start()])
                    at = end.start()
        self._text(html[at:])

    def _start(self, tag: str, a: dict[str, str]) -> None:
        """Check a start tag and record its id, heading level and need for a label."""
        if tag in ("form", "input"):
            self._sendable(tag, a)
        if tag not in _VOID:
            self._open.append(tag)
        if tag == "details":
            self._shut.append("open" not in a)
        if any(self._shut) and _REFUSING.intersection(a.get("class", "").split()):
            self.found.append("a refusal in a closed fold")
        if not a and tag not in _LOOKED_AT:
            return
        if tag == "html":
            self.whole, self.lang = True, a.get("lang", "")
        if len(tag) == 2 and tag[0] == "h" and tag[1].isdigit():
            self.headings.append(int(tag[1]))
        if "id" in a:
            self.ids[a["id"]] += 1
        self._references(tag, a)
        self._forbidden(tag, a)
        if tag in ("select", "textarea") or (tag == "input" and a.get("type", "text") in _TYPED):
            named = a.keys() & {"aria-label", "aria-labelledby"} or "label" in self._open
            if not named:
                self.unlabelled.append((tag, a.get("id", "")))

    def _sendable(self, tag: str, a: dict[str, str]) -> None:
        """Record form problems that the test client tolerates but a browser or server would not."""
        within, kind, name = "form" in self._open, a.get("type", "text"), a.get("name")
        if tag == "form":
            self._form = a
            self.found += ["a form within a form"] * within
        elif within and name:
            method = self._form.get("method")
            if method == "post" and kind == "file" and self._form.get("enctype") != "multipart/form-data":
                self.found.append(f"the form of {name} sends no files")
            if method == "get" and kind in ("text", "search") and "maxlength" not in a:
                self.found.append(f"{name} takes more than an address holds")
            if method == "post" and kind == "text" and int(a.get("maxlength", 0)) > LONGEST_CODE:
                self.found.append(f"{name} cuts pasted text silently; use limit_text()")

    def _references(self, tag: str, a: dict[str, str]) -> None:
        """Record the ids that an element refers to by label, ARIA attribute or fragment link."""
        if tag == "label" and "for" in a:
            self.labels.add(a["for"])
            self.points.append(("a label", a["for"]))
        for name in ("aria-describedby", "aria-labelledby", "aria-controls"):
            if name in a:
                self.points += [(name, ref) for ref in a[name].split()]
        if tag == "a" and len(a.get("href", "")) > 1 and a["href"][0] == "#":
            self.points.append(("a link", a["href"][1:]))

    def _forbidden(self, tag: str, a: dict[str, str]) -> None:
        """Record inline styles, event handlers, scripts without a nonce, images without alt text and bad form
        methods.
        """
        if "style" in a:
            self.found.append(f"{tag} has an inline style")
        self.found += [f"{tag} has {name}" for name in a if name.startswith("on")]
        if tag == "style":
            self.found.append(INLINE_STYLE)
        if (
            tag == "script"
            and "nonce" not in a
            and a.get("type") not in ("application/json", "application/ld+json")
        ):
            self.found.append(NO_NONCE)
        if tag == "img" and "alt" not in a:
            self.found.append(f"a picture without alt: {a.get('src', '')}")
        if tag == "form" and a.get("method", "get").lower() not in ("get", "post"):
            self.found.append(f"a form with method {a['method']}")

    def _end(self, tag: str) -> None:
        """Close the element `tag` and any left open inside it."""
        if tag in _VOID:
            return
        if tag == "details":
            self._shut.pop()
        if tag in self._open:
            while self._open.pop() != tag:
                pass

    def _text(self, text: str) -> None:
        """Record title text and visible text."""
        if "title" in self._open and "svg" not in self._open:
            self.title += unescape(text)
        if _SILENT.isdisjoint(self._open):
            self.text.append(unescape(text))


def _parse_attributes(attributes: str) -> dict[str, str]:
    """Parse a tag's attribute string into a dictionary."""
    return {
        found[1].lower(): unescape(found[2] or found[3] or found[4] or "")
        for found in _ATTRIBUTE.finditer(attributes)
    }

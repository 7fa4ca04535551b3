"""Every page passes axe and fits the viewport for its intended users."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

import pytest
from babel.messages.pofile import read_po
from flask import template_rendered
from werkzeug.datastructures import Headers

from support import axe, first_screen
from support.code import ROOT
from support.pages import faults

if TYPE_CHECKING:
    from playwright.sync_api import Page

    from tests.browser.conftest import Person

pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.xdist_group("pages"), pytest.mark.essential]

COMMUNITY, CYCLE, ONE = "/c/FT-LH", "/c/FT-LH/2026", "FT-LH-2026-001"
SESSION, ROUND = "/sessions/FT-LH-2026-S02", "/rounds/FT-LH-2026-R1"
D1, D2 = "/notices/FT-LH-2026-D1", "/notices/FT-LH-2026-D2"

PAGES: dict[str, tuple[tuple[str, str], ...]] = {
    "proposing": (
        ("", "/"),
        ("", COMMUNITY),
        ("", CYCLE),
        ("", f"{CYCLE}/proposals"),
        ("resident30", f"{CYCLE}/proposals/new"),
        ("resident01", f"/proposals/{ONE}/receipt"),
        ("resident30", "/proposals/FT-LH-2026-007"),
        ("resident30", "/desk"),
        ("worker1", "/desk"),
        ("worker1", f"/proposals/{ONE}/screening"),
        ("officer", "/desk"),
        ("officer", f"/proposals/{ONE}/screening"),
        ("", "/sign-in"),
        ("", "/help"),
        ("", "/nowhere"),
        ("resident30", "/people"),
        ("moderator", f"{COMMUNITY}/cycles/new"),
    ),
    "noticed": (
        ("", "/"),
        ("", D1),
        ("resident30", f"{D1}/object"),
        ("worker1", f"{D1}/report"),
        ("worker1", f"{D1}/enter"),
    ),
    "talking": (
        ("resident30", f"/proposals/{ONE}"),
        ("resident30", f"/proposals/{ONE}/discussion"),
        ("resident02", "/proposals/FT-LH-2026-002/amend"),
        ("officer", f"/proposals/{ONE}/opinion"),
        ("moderator", "/desk"),
        ("moderator", f"{COMMUNITY}/sessions/new"),
    ),
    "session": (
        ("", SESSION),
        ("", f"{SESSION}/projector"),
        ("moderator", f"{SESSION}/chair"),
        ("council12", f"{SESSION}/seat"),
        ("council12", "/desk"),
    ),
    "voting": (
        ("", "/"),
        ("", ROUND),
        ("resident40", f"{ROUND}/vote"),
        ("resident01", f"{ROUND}/recorded"),
        ("", "/vote"),
        ("worker1", f"{ROUND}/letters"),
        ("worker1", f"{ROUND}/booths"),
        ("worker1", f"/proposals/{ONE}/conditions"),
    ),
    "over": (
        ("", "/"),
        ("", CYCLE),
        ("", f"/proposals/{ONE}"),
        ("", "/proposals/FT-LH-2026-002/versions/2"),
        ("", f"{COMMUNITY}/sessions"),
        ("", SESSION),
        ("", f"{SESSION}/minutes"),
        ("", f"{COMMUNITY}/council"),
        ("", ROUND),
        ("", f"{ROUND}/result"),
        ("", f"{COMMUNITY}/notices"),
        ("", D2),
        ("", f"{CYCLE}/projects"),
        ("", f"{COMMUNITY}/votes"),
        ("resident01", "/me"),
        ("", f"/projects/{ONE}"),
        ("", f"/projects/{ONE}/procurement"),
        ("", f"/projects/{ONE}/payments/1"),
        ("", f"/projects/{ONE}/milestones/1"),
        ("", f"/projects/{ONE}/postings"),
        ("", f"/projects/{ONE}/oversight"),
        ("", f"{COMMUNITY}/oversight"),
        ("", f"{CYCLE}/money"),
        ("", "/search?q=路灯"),
        ("", "/log"),
        ("", "/log/QH"),
        ("", "/v/QH/20"),
        ("", "/disclosures/QH/20"),
        ("resident01", "/account"),
        ("resident01", "/roll"),
        ("resident01", "/letters"),
        ("finance", "/desk"),
        ("contractor1", "/desk"),
        ("auditor", "/audit"),
        ("auditor", "/audit/journal"),
        ("auditor", "/audit/journal/1"),
        ("admin", "/people"),
        ("admin", "/people/FT-LH"),
        ("worker1", f"{COMMUNITY}/roll"),
    ),
}
REFUSED = {("", "/nowhere"): 404, ("resident30", "/people"): 403}
RECORD_PAGES = {
    "noticed": {D1},
    "talking": {f"/proposals/{ONE}"},
    "over": {
        f"/proposals/{ONE}",
        SESSION,
        f"{SESSION}/minutes",
        D2,
        f"{COMMUNITY}/notices",
        f"{ROUND}/result",
        f"/projects/{ONE}",
    },
}
"""Those of `PAGES` that must be short on a phone, and lead with their outcome and main action."""
LOOKED_AT = (
    ("voting", "", "/"),
    ("voting", "", COMMUNITY),
    ("over", "", f"/proposals/{ONE}"),
    ("voting", "resident40", f"{ROUND}/vote"),
    ("over", "", f"/projects/{ONE}"),
)
"""The main pages, also seen in English, in large print, in the dark and on a very narrow screen."""
READ = """() => { const main = document.querySelector("main");
main.querySelectorAll("pre, code, .hash").forEach((raw) => raw.remove());
return main.innerText }"""
"""What is read on a page: not its raw data, which is the machines'."""
CODE_WORD = re.compile(r"\b[a-z]+_[a-z_]+\b|\bNone\b|%\(\w+\)")


SHAPES = """() => [...new Set([...document.querySelectorAll("body *")].map((one) =>
[one.tagName, one.className.baseVal ?? one.className, one.getAttribute("role"), one.type].join(" ")))]"""
"""What kinds of elements a page is made of."""


@pytest.fixture(scope="module")
def templates() -> Iterator[dict[str, str]]:
    """Path → the template its page was made from: the application is served by this process."""
    by_path: dict[str, str] = {}

    def note(_app: object, template: Any, context: dict[str, Any], **_more: object) -> None:
        by_path[context["request"].path] = template.name

    with template_rendered.connected_to(note):
        yield by_path


class AxeCoverage:
    """What axe was asked about. A page of a known template, made of elements that all passed, is not asked again."""

    def __init__(self) -> None:
        self.passed: dict[int, set[str]] = {}

    def new(self, page: Page, template: str) -> bool:
        """Whether the page has anything that axe did not see at this width."""
        passed = self.passed.setdefault(page.evaluate("innerWidth"), set())
        kinds = {template, *page.evaluate(SHAPES)}
        if kinds <= passed:
            return False
        passed |= kinds
        return True


@pytest.fixture(scope="module")
def asked() -> AxeCoverage:
    """Nothing yet."""
    return AxeCoverage()


def _page(person: Person, station: str, login: str) -> Page:
    """The one page of somebody's browser."""
    context = person(station, login)
    return context.pages[0] if context.pages else context.new_page()


@pytest.mark.parametrize("station", PAGES)
def test_pages_are_accessible_and_fit(
    person: Person, station: str, templates: dict[str, str], asked: AxeCoverage
) -> None:
    problems: list[str] = []
    record_pages = RECORD_PAGES.get(station, set())
    assert record_pages <= {path for _login, path in PAGES[station]}
    for login, path in PAGES[station]:
        page, what = _page(person, station, login), f"{login} {path}"
        page.set_viewport_size({"width": 390, "height": 900})
        answer = page.goto(path)
        assert answer is not None
        expected = REFUSED.get((login, path), 200)
        if answer.status != expected:
            problems.append(f"{what}: {answer.status} instead of {expected}")
        if path in record_pages:
            problems += [f"{what}: {problem}" for problem in first_screen.find_problems(page)]
        for width in (390, 1280):
            page.set_viewport_size({"width": width, "height": 900})
            problems += [f"{what}: {problem}" for problem in axe.too_wide(page)]
            if asked.new(page, templates.get(urlsplit(page.url).path, "")):
                problems += [f"{what} {width}: {problem}" for problem in axe.violations(page)]
        text = page.evaluate(READ)
        problems += [f"{what} shows a word of the inside: {m[0]}" for m in CODE_WORD.finditer(text)]
        headers = Headers([(header["name"], header["value"]) for header in answer.headers_array()])
        problems += [f"{what}: {fault}" for fault in faults(answer.text(), headers)]
    assert not problems, "\n".join(problems)


@pytest.mark.parametrize("look", ["en", "large", "dark", "narrow"])
def test_main_pages_are_accessible_and_fit_in_every_display_mode(person: Person, look: str) -> None:
    problems: list[str] = []
    for station, login, path in LOOKED_AT:
        page = _page(person, station, login)
        page.set_viewport_size({"width": 320 if look == "narrow" else 390, "height": 900})
        page.emulate_media(color_scheme="dark" if look == "dark" else "light")
        page.goto(path)
        cookies = {"en": ("lang", "en"), "large": ("size", "large")}
        if look in cookies:
            name, value = cookies[look]
            page.context.add_cookies([{"name": name, "value": value, "url": page.url}])
            page.reload()
        problems += [f"{look} {path}: {problem}" for problem in axe.too_wide(page)]
        if look != "narrow":
            problems += [f"{look} {path}: {problem}" for problem in axe.violations(page)]
        if look == "en":
            text = page.inner_text("body").replace("中文", "")
            ours = page.evaluate("document.documentElement.lang") == "en"
            chinese = [
                line
                for line in text.splitlines()
                if re.search(r"[，。；：？！]", line) and _is_interface_text(line)
            ]
            problems += [f"en {path}: still Chinese: {line[:60]}" for line in chinese if ours]
        if look in cookies:
            page.context.clear_cookies(name=cookies[look][0])
    assert not problems, "\n".join(problems)


@lru_cache
def _load_chinese_messages() -> list[str]:
    """What the program says in Chinese, as far as nothing is filled in."""
    found = (
        read_po(path.open("rb")) for path in (ROOT / "micro_projects" / "translations" / "en").rglob("*.po")
    )
    return [m.id for po in found for m in po if isinstance(m.id, str) and len(m.id) > 5 and "%(" not in m.id]


def _is_interface_text(line: str) -> bool:
    """Whether the program says it: what people typed stays as they typed it."""
    return any(message in line for message in _load_chinese_messages())

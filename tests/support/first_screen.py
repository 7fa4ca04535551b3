"""Checks that pages are short on a phone, and that a record's leads with its outcome and main action."""

from __future__ import annotations

from typing import TYPE_CHECKING

from micro_projects.web.i18n.locale import COOKIE

if TYPE_CHECKING:
    from playwright.sync_api import Page

LIMITS = {"page": 3260, "outcome": 850, "main action": 850}
"""Where each must end, in pixels. The page's 3,000 has a margin for fonts, and for a sentence about extra cost."""
FRONT_PAGE_LIMIT = 3800
"""The length of the home page and of a community's, in pixels."""
MEASURE = """() => {
  const box = (selector) => document.querySelector(selector)?.getBoundingClientRect();
  const bottom = (selector) => box(selector)?.height ? Math.round(box(selector).bottom + scrollY) : null;
  return {
    "page": Math.round(document.documentElement.scrollHeight - (box("#comments")?.height ?? 0)),
    "outcome": bottom("[data-outcome]"),
    "main action": bottom("[data-main-action] :is(a, button)"),
  };
}"""


def find_long_front_pages(page: Page, *paths: str) -> dict[tuple[str, str], int]:
    """Return the length of each of these pages that is too long on a phone, by language and path."""
    page.set_viewport_size({"width": 390, "height": 844})
    lengths = {}
    for language in ("en", "zh"):
        page.context.add_cookies([{"name": COOKIE, "value": language, "domain": "127.0.0.1", "path": "/"}])
        for path in paths:
            page.goto(path)
            lengths[language, path] = page.evaluate("document.documentElement.scrollHeight")
    return {key: length for key, length in lengths.items() if length >= FRONT_PAGE_LIMIT}


def find_problems(page: Page) -> list[str]:
    """Return a line for each part that is missing or ends too far down. Comments do not count."""
    return [
        f"no {part}" if bottom is None else f"the {part} ends at {bottom} px, beyond {LIMITS[part]}"
        for part, bottom in page.evaluate(MEASURE).items()
        if bottom is None or bottom > LIMITS[part]
    ]

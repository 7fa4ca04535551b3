"""Checks that a record's page is short on a phone and leads with its outcome and main action."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from playwright.sync_api import Page

LIMITS = {"page": 3260, "outcome": 850, "main action": 850}
"""Where each must end, in pixels. The page's 3,000 has a margin for fonts, and for a sentence about extra cost."""
MEASURE = """() => {
  const box = (selector) => document.querySelector(selector)?.getBoundingClientRect();
  const bottom = (selector) => box(selector)?.height ? Math.round(box(selector).bottom + scrollY) : null;
  return {
    "page": Math.round(document.documentElement.scrollHeight - (box("#comments")?.height ?? 0)),
    "outcome": bottom("[data-outcome]"),
    "main action": bottom("[data-main-action] :is(a, button)"),
  };
}"""


def find_problems(page: Page) -> list[str]:
    """Return a line for each part that is missing or ends too far down. Comments do not count."""
    return [
        f"no {part}" if bottom is None else f"the {part} ends at {bottom} px, beyond {LIMITS[part]}"
        for part, bottom in page.evaluate(MEASURE).items()
        if bottom is None or bottom > LIMITS[part]
    ]

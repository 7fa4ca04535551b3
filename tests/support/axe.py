"""Accessibility checks for a browser page: axe violations and horizontal scrolling."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from playwright.sync_api import Page


def violations(page: Page) -> list[str]:
    """Return a line for each violated axe rule, with its first offending elements."""
    from axe_playwright_python.base import AXE_SCRIPT  # not installed for the fast tier

    if not page.evaluate("'axe' in window"):
        page.evaluate(f"{AXE_SCRIPT};0")
    found = page.evaluate("axe.run({ resultTypes: ['violations'] }).then((all) => all.violations)")
    return [f"{v['id']}: {[n['html'][:120] for n in v['nodes']][:3]}" for v in found]


def too_wide(page: Page) -> list[str]:
    """Return a problem line if the page scrolls horizontally, otherwise an empty list."""
    wide, width = page.evaluate("[document.documentElement.scrollWidth, innerWidth]")
    return [f"{wide} px wide on a screen of {width}"] if wide > width else []


def find_problems(page: Page, what: str = "") -> list[str]:
    """Return the page's width and axe problems, each prefixed with `what`."""
    return [f"{what} {problem}".strip() for problem in too_wide(page) + violations(page)]

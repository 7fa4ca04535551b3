"""A list read to its end by its own links."""

from __future__ import annotations

import re
from html import unescape
from typing import Any


def leafed(browser: Any, path: str, row: str) -> list[list[str]]:
    """What fits the pattern `row` on each page, going on by the first "next" of each."""
    pages = []
    while path:
        answer = browser.get(path)
        assert answer.status_code == 200, path
        pages.append(re.findall(row, answer.text))
        on = re.search(r'href="([^"#]+)[^"]*" rel="next"', answer.text)
        path = unescape(on[1]) if on else ""
    return pages

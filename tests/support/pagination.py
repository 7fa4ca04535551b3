"""Follow a paginated list to its last page."""

from __future__ import annotations

import re
from html import unescape
from typing import Any


def read_all_pages(browser: Any, path: str, row: str) -> list[list[str]]:
    """Follow the "next" links from `path` and return the matches of the regex `row` on each page."""
    pages = []
    while path:
        answer = browser.get(path)
        assert answer.status_code == 200, path
        pages.append(re.findall(row, answer.text))
        on = re.search(r'href="([^"#]+)[^"]*" rel="next"', answer.text)
        path = unescape(on[1]) if on else ""
    return pages

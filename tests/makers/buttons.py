"""People who press the button they read: its own form is sent, with what it holds."""

from __future__ import annotations

import re
from typing import Any

from micro_projects.demo.visitor import Page
from support.founded import PASSWORD


class Person:
    """Somebody signed in, with a browser of their own."""

    def __init__(self, app: Any, login: str) -> None:
        self.client = app.test_client()
        assert self.client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303

    def open(self, path: str) -> Page:
        """A page."""
        return self._page(self.client.get(path), 200)

    def press(self, page: Page | str, label: str, status: int = 200, nth: int = 0, **typed: str) -> Page:
        """Fill in the form of the `nth` button with these words and press it: the page one ends on."""
        page = self.open(page) if isinstance(page, str) else page
        button = re.compile(rf'<button [^>]*?(?:name="(\w+)" value="([^"]*)")?>{re.escape(label)}</button>')
        parts = zip(page.forms, page.html.split("<form ")[1:], strict=True)
        found = [(form, one) for form, part in parts if (one := button.search(part.partition("</form>")[0]))]
        assert len(found) > nth, (label, page.text)
        form, one = found[nth]
        assert typed.keys() <= form.offered
        data = form.values | typed | ({one[1]: one[2]} if one[1] else {})
        return self._page(self.client.post(form.action, data=data), status)

    def _page(self, answer: Any, status: int) -> Page:
        if answer.status_code == 303:
            answer = self.client.get(answer.headers["Location"].partition("#")[0])
        page = Page(answer.request.url, answer.status_code, answer.text)
        assert page.status == status, (page.path, page.status, page.text)
        return page


def unfolded(page: Page, summary: str) -> bool:
    """Whether the part with this heading stands open."""
    return f"<details open><summary>{summary}</summary>" in page.html

"""Several users who visit pages in turn, each with their own client."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import Any
from urllib.parse import urlsplit

from flask import Flask

from micro_projects.demo.visitor import Page
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.server.scheduler import tick
from support.client import Client, PageText
from support.founded import PASSWORD


class Visits:
    """Reads pages and submits forms as users identified by login."""

    def __init__(self, app: Flask, clock: ManualClock) -> None:
        self.app, self.clock = app, clock
        self._browsers: dict[str, Client] = {}

    def browser(self, who: str) -> Client:
        """Return a user's client; an empty login gives an anonymous one."""
        if who not in self._browsers:
            client = self._browsers[who] = self.app.test_client()  # type: ignore[assignment]
            if who:
                sent = {"login": who, "password": PASSWORD, "next": ""}
                assert client.post("/sign-in", data=sent).status_code == 303
        return self._browsers[who]

    def sees(self, who: str, path: str, status: int = 200) -> PageText:
        """Return a page's text without markup."""
        answer = self.browser(who).get(path)
        assert answer.status_code == status, (who, path, answer.status_code)
        return PageText.of(re.sub(r"\s+", " ", re.sub(r"<[^>]+>", " ", answer.text)), answer)

    def sends(self, who: str, path: str, status: int = 303, **typed: Any) -> str:
        """Submit a form and return the redirect target or the page's text."""
        answer = self.browser(who).post(path, data=typed)
        text = answer.get_data(as_text=True)
        assert answer.status_code == status, (who, path, answer.status_code, text[-2500:])
        return str(answer.headers.get("Location", "")) or text

    def opens(self, who: str, path: str) -> Page:
        """Return a page with its forms, like a tab left open."""
        return self._page(who, self.browser(who).get(path), 200)

    def presses(self, who: str, at: str | Page, end: str, status: int = 200, **typed: Any) -> Page:
        """Submit the page's form whose action has this ending, and follow redirects."""
        form = (self.opens(who, at) if isinstance(at, str) else at).form(end, frozenset(typed))
        answer = self.browser(who).post(urlsplit(form.action).path, data={**form.values, **typed})
        return self._page(who, answer, status)

    def _page(self, who: str, answer: Any, status: int) -> Page:
        if answer.status_code == 303:
            answer = self.browser(who).get(answer.headers["Location"])
        page = Page(answer.request.url, answer.status_code, answer.get_data(as_text=True))
        assert page.status == status, (who, page.path, page.status, page.text[:1500])
        return page

    def days(self, days: int) -> None:
        """Advance the clock and run due jobs."""
        db.session.rollback()
        self.clock.forward(timedelta(days=days))
        tick(self.app)
        db.session.rollback()
        db.session.expire_all()

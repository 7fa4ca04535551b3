"""A simulated person, who knows three addresses: the home page, their task list and the board."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import Any
from urllib.parse import urljoin, urlsplit

import httpx

from micro_projects.demo.simulation.answers import Answers, fill_form
from micro_projects.demo.simulation.pages import DeadEndError, Form, Page, read_text
from micro_projects.kernel.clock import Clock
from micro_projects.web.formatting import ZONE
from micro_projects.web.preview import SEEN


@dataclass(frozen=True, slots=True)
class Task:
    """A line of a task list, or a step on the board."""

    step: str
    """Empty for a chore, which belongs to no record."""
    code: str
    text: str
    url: str
    ready: bool
    optional: bool
    stuck: bool
    people: list[str]
    time: datetime | None
    """The date that it waits for, or else its deadline."""

    @property
    def anchor(self) -> str:
        """The part of the page that its link leads to."""
        return urlsplit(self.url).fragment


def read_tasks(page: Page, css_class: str) -> list[Task]:
    """Return the steps of a task list (``desk-item``) or of the board (``board-step``)."""
    return [_read_task(page, element) for element in page.root.find_class(css_class)]


def _read_task(page: Page, element: Any) -> Task:
    urls = element.xpath(".//a/@href")
    times = element.xpath(".//time/@datetime")
    return Task(
        step=element.get("data-step", ""),
        code=element.get("data-code", ""),
        text=read_text(element),
        url=urljoin(page.url, urls[0]) if urls else "",
        ready=element.get("data-ready") != "false" and not element.find_class("desk-blocked"),
        optional=element.get("data-optional") == "true",
        stuck=element.get("data-stuck") == "true",
        people=[
            name for names in element.xpath(".//*[@data-people]") for name in read_text(names).split("、")
        ],
        time=datetime.fromisoformat(times[0]).astimezone(ZONE) if times else None,
    )


class Player:
    """A person with a browser. Every refusal raises `DeadEndError`."""

    def __init__(self, login: str, client: httpx.Client, clock: Clock) -> None:
        self.login = login
        self.client = client
        self.clock = clock
        self.desk: Page | None = None
        """Their task list, as they last saw it."""

    def list_tasks(self) -> list[Task]:
        """Open their task list."""
        self.desk = self.open("/desk")
        return read_tasks(self.desk, "desk-item")

    def open(self, url: str) -> Page:
        """Fetch a page."""
        return _check_response(self.client.get(url, follow_redirects=True))

    def follow(self, page: Page, *patterns: str) -> Page:
        """Follow one link after another, each named by the end of its path."""
        for pattern in patterns:
            url = page.find_link(pattern)
            if url is None:
                raise DeadEndError(f"{page.path} has no link to {pattern}: {page.errors}")
            page = self.open(url)
        return page

    def submit(
        self, page: Page, pattern: str = "", answers: Answers | None = None, *, anchor: str = ""
    ) -> Page:
        """Fill in a form of the page, submit it and confirm its preview. A redirect is not followed."""
        return self.confirm(self.send(require_form(page, pattern, anchor), answers or {}))

    def send(self, form: Form, answers: Answers) -> Page:
        """Fill in a form and submit it once."""
        values, files = fill_form(form, answers, self.clock.now().astimezone(ZONE))
        return _check_response(
            self.client.post(form.url, data=values, files=files, headers={"Referer": form.page.url})
        )

    def confirm(self, page: Page) -> Page:
        """Confirm the page if it is a preview."""
        if SEEN in page.response.text:
            page = self.send(next(form for form in page.forms if SEEN in form.fields), {})
        if SEEN in page.response.text:
            raise DeadEndError(f"{page.path} asks for confirmation again: {page.errors}")
        return page

    def open_result(self, page: Page) -> Page:
        """Return the page that a submission led to."""
        return self.open(page.response.headers["Location"]) if page.response.is_redirect else page


def require_form(page: Page, pattern: str = "", anchor: str = "") -> Form:
    """Return a form as `Page.find_form` does, or raise `DeadEndError`."""
    form = page.find_form(pattern, anchor)
    if form is None:
        raise DeadEndError(f"{page.path} has no form {pattern or anchor}: {page.errors}")
    return form


def _check_response(response: httpx.Response) -> Page:
    page = Page(response)
    if response.is_error:
        raise DeadEndError(f"{response.request.method} {page.path}: {response.status_code} {page.errors}")
    return page

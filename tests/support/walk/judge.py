"""Send a walk's requests, and report the answers that no page may lead to."""

from __future__ import annotations

import logging
import re
import traceback
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import unquote, urlsplit

import httpx
import pypdfium2

from micro_projects.demo.simulation.pages import Page
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import ManualClock
from micro_projects.web.formatting import ZONE
from support.walk.offers import Offer
from support.walk.randomness import repeatable

DEAD = (403, 404, 405)


@dataclass(slots=True)
class Person:
    """Somebody at a browser. Without a login, they never sign in."""

    login: str
    role: str
    client: httpx.Client
    actor: Actor | None = None
    """Who they were when the leg began."""
    seen: dict[str, Offer] = field(default_factory=dict)
    """The latest offer of each kind that they have seen and not taken."""


class _LoggedErrors(logging.Handler):
    def __init__(self) -> None:
        super().__init__(logging.ERROR)
        self.messages: list[str] = []

    def emit(self, record: logging.LogRecord) -> None:
        self.messages.append(_describe_error(record.exc_info[1]) if record.exc_info else record.getMessage())


class Judge:
    """Watches one leg. It adds each request to `trail`, and the first fault of each kind to `faults`."""

    def __init__(self, title: str, clock: ManualClock, trail: list[str], faults: dict[str, str]) -> None:
        self.title, self.clock, self.trail, self.faults = title, clock, trail, faults
        self.step = 0
        self._logged = _LoggedErrors()
        self._presses: list[str] = []

    @contextmanager
    def watching_log(self) -> Iterator[None]:
        logger = logging.getLogger("micro_projects")
        logger.addHandler(self._logged)
        try:
            yield
        finally:
            logger.removeHandler(self._logged)

    def send(
        self,
        person: Person,
        method: str,
        url: str,
        offer: Offer | None = None,
        *,
        is_stale: bool = False,
        **content: Any,
    ) -> Page:
        """Send a request and follow its redirects. A server error is always a fault; a refusal only of a fresh offer."""
        self.step += 1
        headers = {"Accept": "text/html,*/*;q=0.8"} | ({"Referer": offer.page_url} if offer else {})
        request = person.client.build_request(method, url, headers=headers, **content)
        with repeatable(f"{self.title} {self.step}"):
            page = Page(self._fetch(person.client, request))
        status = page.response.status_code
        line = f"{method} {_shorten(url)}"
        if page.url != str(request.url):
            line += f" leads to {_shorten(page.url)}, which"
        line += f" answers {status}"
        if page.response.is_error and page.response.content:
            line += f": {page.errors[:160]}"
        if is_damaged := _is_damaged_pdf(page.response):
            line += " with a PDF that does not open"
        who = f"{person.login or 'somebody'} ({person.role})"
        self.trail.append(f"step {self.step}, {who}: {line}")
        if (
            status >= 500
            or (offer and not is_stale and status in DEAD)
            or is_damaged
            or self._logged.messages
        ):
            origin = f"{_shorten(offer.page_url)} offers “{offer.label}”\n  " if offer else ""
            self.report(f"{offer.kind if offer else urlsplit(url).path} {status}", f"{who}\n  {origin}{line}")
        return page

    def note_press(self, person: Person, offer: Offer) -> None:
        """Remember an accepted form, since the latest ones often explain a fault."""
        self._presses.append(f"step {self.step}, {person.login}: “{offer.label}” {_shorten(offer.url)}")

    def check_log(self) -> None:
        """Report what the scheduler, the signer or the typesetter has logged."""
        if self._logged.messages:
            self.report(self._logged.messages[0], "the server's own work fails")

    def report(self, kind: str, what: str) -> None:
        heading = (
            f"{self.title}, step {self.step}, {self.clock.now().astimezone(ZONE):%Y-%m-%d %H:%M}: {what}"
        )
        presses = [f"  after {press}" for press in self._presses[-3:]]
        self.faults.setdefault(kind, "\n".join([heading, *self._logged.messages, *presses]))
        self._logged.messages.clear()

    def _fetch(self, client: httpx.Client, request: httpx.Request) -> httpx.Response:
        try:
            response = client.send(request)
            for _redirect in range(client.max_redirects):
                if not response.next_request or response.next_request.url.host != request.url.host:
                    return response
                response = client.send(response.next_request)
            self._logged.messages.append("The redirects do not end.")
        except Exception as error:  # a streamed download fails after its status was sent
            self._logged.messages.append(_describe_error(error))
        return httpx.Response(500, request=request)


def _is_damaged_pdf(response: httpx.Response) -> bool:
    if response.headers.get("Content-Type") != "application/pdf":
        return False
    try:
        with closing(pypdfium2.PdfDocument(response.content)) as document:
            return len(document) == 0
    except pypdfium2.PdfiumError:
        return True


def _shorten(url: str) -> str:
    return unquote(re.sub("^https?://[^/]+", "", url))[:200]


def _describe_error(error: BaseException | None) -> str:
    return "".join(traceback.format_exception(error, limit=-2, chain=False)).rstrip()[-1500:]

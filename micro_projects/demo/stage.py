"""The context that demo scripts run in: simulated users, a controllable clock and a progress callback."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime, time, timedelta
from http.cookiejar import CookieJar

import httpx
from flask import Flask

from micro_projects.demo.casting import LIANHUA, Cast
from micro_projects.demo.visitor import Page, Visitor
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.kernel.clock import ManualClock, StoredOffsetClock
from micro_projects.server.scheduler import tick
from micro_projects.web.formatting import ZONE

Say = Callable[[str], object]


def _drop_referrer(request: httpx.Request) -> None:
    """Open a form's result as if from a bookmark, which spares the server the costly offer of the next task."""
    if request.method == "GET":
        request.headers.pop("Referer", None)


class Stage:
    """An application with its clock and simulated users.

    `connect` creates an HTTP client; `say` receives progress lines.
    """

    def __init__(
        self,
        app: Flask,
        clock: ManualClock | StoredOffsetClock,
        connect: Callable[[], httpx.Client],
        password: str,
        say: Say,
        cast: Cast = LIANHUA,
    ) -> None:
        """Create the context that demo scripts run in, for the demo community `cast`.

        `connect` creates an HTTP client, `password` signs in the simulated users and `say` receives progress lines.
        """
        self.app = app
        self.clock = clock
        self.connect = connect
        self.password = password
        self.say = say
        self.cast = cast
        self.stand: Say = lambda path: None
        """Called with a URL path at notable moments, so that a caller can snapshot the state."""
        self.show_steps: Callable[[Sequence[str], str], object] = lambda steps, current: None
        """Called with a skip's steps and the one that it has reached."""
        self.posts: list[tuple[str, str]] = []
        """The login and URL path of every POST that was sent."""
        self.sign_ins: dict[str, CookieJar] = {}
        """The cookies of each login that has signed in. Stages may share them."""
        self._visitors: dict[str, Visitor] = {}

    def by(self, login: str) -> Visitor:
        """Return the signed-in simulated user for a demo login; an empty login gives an anonymous visitor."""
        login = self.cast.login(login)
        if login not in self._visitors:
            self._visitors[login] = self.create_visitor(login)
        visitor = self._visitors[login]
        if login not in self.sign_ins:
            visitor.client.cookies = CookieJar()
            self.sign_ins[login] = (visitor.sign_in(self.password) if login else visitor).client.cookies.jar
        visitor.client.cookies = self.sign_ins[login]
        return visitor

    def create_visitor(self, login: str) -> Visitor:
        """Create a simulated user, not yet signed in, whose POSTs are recorded."""

        def record_post(request: httpx.Request) -> None:
            """Note a POST as it leaves the client."""
            if request.method == "POST":
                self.posts.append((login, request.url.path))

        client = self.connect()
        client.event_hooks["request"] += [record_post, _drop_referrer]
        return Visitor(client, login)

    def step(self, rule: str, what: str, page: Page | str) -> None:
        """Print a demo progress line: the procedure rule number, the simulated time, what was done and the page's
        URL.
        """
        url = page if isinstance(page, str) else page.path
        at = self.clock.at.astimezone(ZONE)
        self.say(f"{rule:<5} {at:%Y-%m-%d %H:%M}  {what}  {url}")

    def go(self, at: datetime, at_most: timedelta = timedelta(days=1)) -> None:
        """Advance the demo clock to `at` in steps of `at_most`.

        After each, run scheduled jobs, sign the public log and generate due documents.
        """
        while True:
            self.clock.move_to(min(at, self.clock.at + at_most))
            tick(self.app)
            sign_due(self.app)
            make_due(self.app)
            if self.clock.at >= at:
                return

    def spend_minutes(self, minutes: int) -> None:
        """Let something take its time, so that the demo's records look real. Jobs do not run."""
        if self.app.extensions["settings"].demo:
            self.clock.forward(timedelta(minutes=minutes))

    def pass_days(self, days: int) -> None:
        """Advance the demo clock by `days` days, running scheduled jobs."""
        self.go(self.clock.at + timedelta(days=days))

    def until(self, there: Callable[[], bool], most_days: int, what: str) -> None:
        """Advance the demo clock day by day until `there()` is true. Raises `RuntimeError` after `most_days`."""
        for _ in range(most_days):
            if there():
                return
            self.pass_days(1)
        raise RuntimeError(f"after {most_days} days still not: {what}")

    def to_hour(self, hour: int, days: int = 0) -> None:
        """Advance the demo clock to `hour` o'clock `days` days from today, or a day later if that time has passed."""
        local = self.clock.at.astimezone(ZONE)
        at = datetime.combine(local.date() + timedelta(days=days), time(hour), ZONE)
        self.go(at if at > local else at + timedelta(days=1))

    def close(self) -> None:
        """Close the HTTP clients of all simulated users."""
        for visitor in self._visitors.values():
            visitor.client.close()

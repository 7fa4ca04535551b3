"""Helpers that read and submit a project's pages."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from builders.projects import Works
from builders.visitors import Visits
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.demo.visitor import Page
from micro_projects.execution.on_screen.contracts import actions as contract_actions
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.project import queries
from micro_projects.web.transactions import begin_write
from support.client import PageText


@dataclass
class ProjectPages:
    """Users sign in for each request, because days can pass between two."""

    works: Works

    def _visits(self) -> Visits:
        return Visits(self.works.app, self.works.clock)

    def opens(self, who: str, tail: str = "") -> Page:
        """The project's page, or one below it."""
        return self._visits().opens(who, f"/projects/{self.works.code}{tail}")

    def read(self, who: str, tail: str = "") -> str:
        """Return a page's text."""
        return self.opens(who, tail).text

    def offers(self, who: str, tail: str) -> bool:
        """Whether the project's page links to a step, apart from the list of payments that all staff see."""
        html = re.sub(r'<section id="payments">.*?</section>', "", self.opens(who).html, flags=re.DOTALL)
        return f'href="/projects/{self.works.code}{tail}"' in html

    def press(self, who: str, tail: str, status: int = 200, **typed: Any) -> PageText:
        """Submit a page's form and return the text of the final page."""
        page = self._visits().presses(who, f"/projects/{self.works.code}{tail}", tail, status, **typed)
        return PageText.of(page.text, page)

    def letters(self, who: str) -> str:
        """Return a user's inbox."""
        return self._visits().opens(who, "/letters").text

    def waits(self) -> list[str]:
        """Return the project's open tasks."""
        return [wait.what for wait in queries.list_open_tasks(self.works.project.id)]

    def vary(self, yuan: int, number: int = 2, status: int = 200) -> str:
        """A worker proposes another price for a milestone."""
        milestone = queries.milestone(self.works.project.id, number)
        typed = {"direction": "more" if yuan > 0 else "less", "amount": str(abs(yuan)), "reason": "现场变化"}
        return self.press("worker1", "/vary", status, milestone=milestone.id, **typed)

    def carried(self) -> None:
        """The council agrees to the variation."""
        works = self.works
        with begin_write() as now:
            cycle_hookspecs.apply_motion_decision(
                "project.vary", works.project.id, "carry", works.as_("moderator"), now
            )

    def next_firm(self, login: str, yuan: int) -> None:
        """Start a replacement contract for the remaining work, with one milestone and no advance."""
        works = self.works
        with begin_write() as now:
            rest = ("余下的工作", now + timedelta(days=1), now)
            procurement_actions.reinvite(works.as_("officer"), works.project, *rest)
        works.quoted(**{login: yuan}).awarded(login)
        with begin_write() as now:
            terms, parts = works.terms(yuan, 0), works.parts(((100, yuan),))
            contract_actions.contract(works.as_("officer"), works.project, terms, parts, now)
        works.executing()

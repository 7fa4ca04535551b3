"""The state of a simulated year: its clock, its people, their intentions and what has happened so far."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from random import Random

from flask import Flask

from micro_projects.demo.browsing import browser
from micro_projects.demo.ideas import Idea
from micro_projects.demo.simulation import admissions
from micro_projects.demo.simulation.answers import Answers
from micro_projects.demo.simulation.installation import (
    DISTRICT,
    OFFICE_HOLDERS,
    RESIDENTS,
    SUCCESSOR,
    Installation,
)
from micro_projects.demo.simulation.marks import MarkedPost
from micro_projects.demo.simulation.pages import DeadEndError, Page
from micro_projects.demo.simulation.player import Player, Task
from micro_projects.demo.simulation.scenario import Scenario
from micro_projects.demo.snapshot import PASSWORD
from micro_projects.demo.stage import Say
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import ZONE

Papers = dict[str, dict[str, str]]
"""The fields of one paper of each kind."""


@dataclass(slots=True)
class Mishap:
    """Something that goes wrong when a person is about to take a task."""

    name: str
    trigger: str
    """A regular expression for the start of "step code"."""
    play: Callable[[World, Player, Task], str | None]
    """Returns what happened; nothing if a later step will tell; or None if the task is no occasion for it."""
    occasions: int = 1
    """At which occasion it happens; in the catalogue, the latest that a seed may choose."""
    moves_money: bool = False


@dataclass
class World:
    """One simulated year."""

    app: Flask
    clock: ManualClock
    scenario: Scenario
    installation: Installation
    rng: Random
    say: Say
    pending: list[Mishap]
    players: dict[str, Player] = field(default_factory=dict)
    authors: dict[Idea, str] = field(default_factory=dict)
    plans: list[tuple[datetime, Callable[[World], None]]] = field(default_factory=list)
    """What people will start of their own accord, and when."""
    absences: dict[str, datetime] = field(default_factory=dict)
    """Until when somebody does nothing, by login."""
    resigned: set[str] = field(default_factory=set)
    delays: dict[tuple[str, str], datetime] = field(default_factory=dict)
    """Until when nobody takes a task, by step and code; an empty code means every record."""
    opinions: dict[tuple[str, str], Answers] = field(default_factory=dict)
    """Unusual answers that whoever takes a task will give, by step and code."""
    papers: dict[str, Papers] = field(default_factory=dict)
    """What has not been typed yet, by project code."""
    mishaps: list[str] = field(default_factory=list)
    refusals: list[str] = field(default_factory=list)
    money_findings: list[str] = field(default_factory=list)
    posts: list[MarkedPost] = field(default_factory=list)
    expects_redaction: bool = False
    """Whether the officers may have a redaction to request or confirm, which the board does not show."""
    phones: dict[str, Player] = field(default_factory=dict)
    """Residents without a password, at the phones on which they applied, by login."""

    @property
    def now(self) -> datetime:
        """The local time."""
        return self.clock.now().astimezone(ZONE)

    def format_day(self, days: int = 0) -> str:
        """Return the date `days` days from today as a form takes it."""
        return (self.now + timedelta(days=days)).date().isoformat()

    def open_browser(self, login: str) -> Player:
        """Return a person at a browser in which nobody has signed in."""
        return Player(login, browser(self.app), self.clock)

    def get_player(self, login: str) -> Player:
        """Return a person, who signs in on their first visit, and fetches a slip if a new role calls for one."""
        if self._is_locked_out(login):
            codes = admissions.print_slips(self.get_player(self.installation.admin), self.installation.place)
            self.players |= admissions.use_slips(codes, self.open_browser)
            if self._is_locked_out(login):
                return self.open_browser(login)
        if login in self.phones:
            return self.players.setdefault(login, self.phones[login])
        if login not in self.players:
            player = self.players[login] = self.open_browser(login)
            # A remembered resident would be signed out on becoming a supervisor.
            answers: Answers = {"login": login, "password": PASSWORD, "remember": []}
            player.submit(player.open("/sign-in"), "/sign-in", answers)
        return self.players[login]

    def _is_locked_out(self, login: str) -> bool:
        with self.app.app_context():
            return self.scenario.standalone and login in RESIDENTS and admissions.is_locked_out(login)

    def open_home(self, player: Player) -> Page:
        """Open the community's home page."""
        return player.open(f"/c/{self.installation.place}")

    def open_board(self) -> Page:
        """Open the top area's board as the administrator, the one office that never changes hands."""
        return self.get_player(self.installation.admin).open(
            f"/board/{self.installation.place if self.scenario.standalone else DISTRICT}?part=records"
        )

    def open_record(self, player: Player, code: str) -> Page:
        """Open the page of a batch, proposal or project by its link on the board."""
        return player.follow(self.open_board(), f"/{code}")

    def find_staff(self, code: str, pattern: str) -> tuple[Player, Page] | None:
        """Return somebody at work whom a record's page offers a link, and the page that it leads to."""
        url = self.open_board().find_link(f"/{code}")
        for player in map(self.get_player, filter(self.is_present, (*OFFICE_HOLDERS, SUCCESSOR))):
            if url and (link := player.open(url).find_link(pattern)):
                return player, player.open(link)
        return None

    def is_present(self, login: str) -> bool:
        """Return whether a person is at work today."""
        return self.absences.get(login, self.now) <= self.now

    def is_delayed(self, task: Task) -> bool:
        """Return whether people leave a task undone for now."""
        return any(self.delays.get((task.step, code), self.now) > self.now for code in (task.code, ""))

    def find_idea(self, task: Task) -> Idea:
        """Return what a task is about. People know a project by its title."""
        for idea in self.authors:
            if idea.title in task.text:
                return idea
        raise DeadEndError(f"the task names no project: {task.text}")

    def choose_price(self, task: Task, least: int, most: int) -> Money:
        """Return an odd amount between two percentages of the estimate, so that rounding errors show."""
        estimate = self.find_idea(task).estimate
        return Money(self.rng.randint(estimate * least, estimate * most))

    def report(self, who: str, what: str) -> None:
        """Print a line of progress."""
        self.say(f"{self.now:%Y-%m-%d %H:%M}  {who:<11}  {what}")

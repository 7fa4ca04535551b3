"""A template database of twenty project scenarios, simulated through the pages once per run.

It uses a migrated PostgreSQL database. Each scenario is a `Scenario`; all take each step together, so time passes once.
"""

from __future__ import annotations

import shutil
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy import NullPool

from micro_projects.db.engine import create_engine
from support.databases import Databases
from support.staging import new_stage

if TYPE_CHECKING:
    from micro_projects.demo.stage import Stage

BEGAN = datetime.fromisoformat("2026-01-12T09:00+08:00")


class ExpectedAmounts(NamedTuple):
    """A project's expected amounts at the end of its cycle, in yuan, calculated by hand."""

    public: int
    """Resolved, and added by variations."""
    others: int
    """From partners and residents."""
    paid: int
    kept: int
    """As retention."""
    back: int


class Scenario(NamedTuple):
    """One project scenario: its amounts in yuan, its incidents and its final state."""

    title: str
    kind: str
    cost: int
    contract: int
    """The quotation that wins, and is signed."""
    advance: int
    parts: tuple[int, ...]
    """What is paid for each milestone, before variations."""
    befalls: str
    """Space-separated incident keywords, some as ``keyword:amount``."""
    ends: str
    money: ExpectedAmounts

    def has(self, *words: str) -> bool:
        """Return whether the scenario includes any of these incident keywords."""
        return not set(words).isdisjoint(self._said())

    def yuan(self, word: str) -> int:
        """Return the amount attached to an incident keyword."""
        return int(self._said()[word])

    def _said(self) -> dict[str, str]:
        """Parse the incidents into keyword to amount text."""
        parted = (word.partition(":") for word in self.befalls.split())
        return {word: amount for word, _, amount in parted}


@dataclass(slots=True)
class SimulatedProject:
    """A scenario with the state of its project during the simulation."""

    life: Scenario
    code: str
    contractor: str = "contractor1"
    supervisors: Sequence[str] = ()
    payments: int = 0

    @property
    def path(self) -> str:
        """The URL path of the project's page."""
        return f"/projects/{self.code}"


SimulatedProjects = list[SimulatedProject]
Scene = Callable[["Stage", SimulatedProjects], None]


def with_incident(cast: SimulatedProjects, *words: str) -> SimulatedProjects:
    """Return the projects whose scenario includes any of these incident keywords."""
    return [project for project in cast if project.life.has(*words)]


def scenes() -> Sequence[Scene]:
    """Return the simulation steps that follow approval, in order."""
    from support import scenario_closing, scenario_construction, scenario_procurement

    return (*scenario_procurement.SCENES, *scenario_construction.SCENES, *scenario_closing.SCENES)


def url(databases: Databases, lives: Sequence[Scenario], folder: Path, home: Path) -> str:
    """Return the URL of a fresh database with `lives` simulated, copying its keys and files into `home`."""
    played = databases.fresh("postgres", "twenty", partial(_play, lives, folder))
    shutil.copytree(folder / "twenty-home", home, dirs_exist_ok=True)
    return played


def ended_at(folder: Path) -> datetime:
    """Return the time at which the simulation ended."""
    return datetime.fromisoformat((folder / "twenty-ended").read_text())


def _play(scenarios: Sequence[Scenario], folder: Path, url: str) -> None:
    """Migrate the database at `url` and simulate all scenarios while checking the ledger."""
    from micro_projects.ops import migrations
    from support import scenario_approval
    from support.ledger_watch import checking_ledger

    engine = create_engine(url, poolclass=NullPool)
    migrations.clear(engine)
    migrations.upgrade(engine)
    engine.dispose()
    with new_stage(folder / "twenty-home", url, BEGAN) as stage, checking_ledger(stage.app):
        cast = scenario_approval.simulate_to_approval(stage, scenarios)
        for scene in scenes():
            scene(stage, cast)
        (folder / "twenty-ended").write_text(stage.clock.now().isoformat())

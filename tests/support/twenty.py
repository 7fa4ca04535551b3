"""Twenty lives of projects, played once per run over the pages people use, and kept for the tests that look at them.

They are played on PostgreSQL, in a database that was migrated as a real one is; the year of `year.py` on SQLite.

What befalls each stands in a row (`Life`); everybody goes through a step together, so that time passes once for all.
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
from support.staging import staged

if TYPE_CHECKING:
    from micro_projects.demo.stage import Stage

BEGAN = datetime.fromisoformat("2026-01-12T09:00+08:00")


class Money(NamedTuple):
    """What a project had and what became of it when its cycle ended, in yuan, worked out by hand."""

    public: int
    """Resolved, and added by variations."""
    others: int
    """From partners and residents."""
    paid: int
    kept: int
    """As retention."""
    back: int


class Life(NamedTuple):
    """One project: what was resolved, what was signed, what befalls it, how it ends. Amounts are whole yuan."""

    title: str
    kind: str
    cost: int
    contract: int
    """The quotation that wins, and is signed."""
    advance: int
    parts: tuple[int, ...]
    """What is paid for each milestone, before variations."""
    befalls: str
    """Words, each of which some step of the play knows."""
    ends: str
    money: Money

    def has(self, *words: str) -> bool:
        """Whether one of these befalls it."""
        return not set(words).isdisjoint(self._said())

    def yuan(self, word: str) -> int:
        """The amount after a word's colon."""
        return int(self._said()[word])

    def _said(self) -> dict[str, str]:
        parted = (word.partition(":") for word in self.befalls.split())
        return {word: amount for word, _, amount in parted}


@dataclass(slots=True)
class Played:
    """A life on the stage."""

    life: Life
    code: str
    contractor: str = "contractor1"
    supervisors: Sequence[str] = ()
    payments: int = 0

    @property
    def path(self) -> str:
        """Its public page."""
        return f"/projects/{self.code}"


Cast = list[Played]
Scene = Callable[["Stage", Cast], None]


def among(cast: Cast, *words: str) -> Cast:
    """Those whom one of these befalls."""
    return [one for one in cast if one.life.has(*words)]


def scenes() -> Sequence[Scene]:
    """All that happens after the approval, in order."""
    from support import twenty_building, twenty_buying, twenty_ending

    return (*twenty_buying.SCENES, *twenty_building.SCENES, *twenty_ending.SCENES)


def url(databases: Databases, lives: Sequence[Life], folder: Path, home: Path) -> str:
    """A fresh database in which `lives` were played; its keys and files come into `home`."""
    played = databases.fresh("postgres", "twenty", partial(_play, lives, folder))
    shutil.copytree(folder / "twenty-home", home, dirs_exist_ok=True)
    return played


def ended(folder: Path) -> datetime:
    """When it was all over: a year after most of it."""
    return datetime.fromisoformat((folder / "twenty-ended").read_text())


def _play(lives: Sequence[Life], folder: Path, url: str) -> None:
    from micro_projects.ops import migrations
    from support import twenty_approving
    from support.ledger_watch import watched

    engine = create_engine(url, poolclass=NullPool)
    migrations.clear(engine)
    migrations.upgrade(engine)
    engine.dispose()
    with staged(folder / "twenty-home", url, BEGAN) as stage, watched(stage.app):
        cast = twenty_approving.approved(stage, lives)
        for scene in scenes():
            scene(stage, cast)
        (folder / "twenty-ended").write_text(stage.clock.now().isoformat())

"""Due work (到期事项): what the clock finds in the database and does once."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextvars import ContextVar
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from micro_projects.kernel.refusal import require
from micro_projects.kernel.state_machine import WRONG_STATE


@dataclass(frozen=True, slots=True)
class Due:
    """One thing to do: a key unique within its job for ever (or per occasion), and since when it was due."""

    key: str
    due_at: datetime


@dataclass(frozen=True, slots=True)
class Job:
    """A kind of due work: `due(now)` reads what waits (at most three statements), `run` does one inside an act.

    A `Refused` out of `run` leaves the work for the next tick; anything it returns from counts as done.
    `ahead` does slow reading and figuring before the act begins, so that nobody waits for the lock meanwhile; `run`
    is then given its answer as well, and must see for itself that it still holds.
    One that may take minutes says `pause()` now and then.

    `piece` does a short part of what is too much for one act, and says whether there was one. Each is an act of its
    own, before `ahead` and `run`; none is claimed, so each must find for itself what is left.

    `among` is a condition that holds for a row whenever anything is due, or a function that says it once every package
    is connected; its times are those of `community.journal.waiting`. The clock asks for all kinds of work at once
    whether there is such a row, and goes into those only where there is.

    `turns_on` is for a `due` that goes through years: it reads, at little cost, what is different whenever something
    may have become due within the hour: by an act, or at an instant that is no whole hour. Once nothing was due, the
    clock asks again when that is different, or in the next hour.
    """

    name: str
    due: Callable[[datetime], Iterable[Due]]
    run: Callable[..., None]
    ahead: Callable[[Due], Any] | None = None
    among: Any = None
    piece: Callable[[Due, datetime], bool] | None = None
    turns_on: Callable[[datetime], object] | None = None


def require_due(still: object) -> None:
    """In a `run`: refuse unless its own subject still waits. Others may have acted since the clock looked."""
    require(still, WRONG_STATE)


meanwhile: ContextVar[Callable[[], None] | None] = ContextVar("meanwhile", default=None)
"""What the clock does in a pause; set while it waits for an `ahead`."""


def pause() -> None:
    """Let the clock see to its other work; the rows read so far are read again after it. Anywhere else: nothing."""
    if (other := meanwhile.get()) is not None:
        other()

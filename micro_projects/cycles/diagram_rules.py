"""The seven steps of the cycle diagram (_parts/cycle.html): three discussions, each with its disclosure, and delivery.

Steps are numbered like the stages of `stage_rules`.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime

from micro_projects.cycles.stage_rules import AFTER, D1, D2, D3, DELIBERATE, EXECUTE, PROPOSE, RESOLVE

DISCLOSURES = {D1: "D1", D2: "D2", D3: "D3"}
"""The kind of notice at each step that is a disclosure."""


@dataclass(frozen=True, slots=True)
class Step:
    state: str
    """``past``, ``next``, ``skipped`` or, for the current step, ``now``, ``held``, ``paused`` or ``stopped``."""
    url: str = ""
    mark: str = ""
    """Markup in place of the words for its state."""
    dates: str = ""
    days_left: int | None = None
    posted_at: datetime | None = None
    is_here: bool = False
    """Whether it is the notice being read."""


@dataclass(frozen=True, slots=True)
class Position:
    """The step that something has reached, its state there, and the steps that do not apply to it."""

    at: int
    state: str = "now"
    skipped: Collection[int] = ()

    def get_state(self, step: int) -> str:
        """Return a step's state. Nothing follows a stop except the disclosure that reports it."""
        if step in self.skipped:
            return "skipped"
        if step <= self.at:
            return self.state if step == self.at else "past"
        is_report = step == self.at + 1 and step in (D1, D3)
        return "skipped" if self.state == "stopped" and not is_report else "next"


_PROPOSALS = {
    **dict.fromkeys(("pooled", "submitted", "seconded", "screened_in"), Position(PROPOSE)),
    **dict.fromkeys(("not_seconded", "screened_out"), Position(PROPOSE, "stopped")),
    **dict.fromkeys(("deliberating", "advanced"), Position(DELIBERATE)),
    "deferred": Position(DELIBERATE, "next"),
    **dict.fromkeys(("not_advanced", "referred"), Position(DELIBERATE, "stopped")),
    **dict.fromkeys(("on_ballot", "selected"), Position(RESOLVE)),
    "not_funded": Position(RESOLVE, "stopped"),
    **dict.fromkeys(("approved", "reconsidering"), Position(EXECUTE, "next")),
    **dict.fromkeys(("refused", "refused_finally"), Position(EXECUTE, "stopped")),
    **dict.fromkeys(("urgent", "ratified", "not_ratified"), Position(EXECUTE, "next", range(EXECUTE))),
}
AWAITED = {"screened_in": "D1", "advanced": "D2", "selected": "D3"}
"""The notice that a proposal waits for, by its state."""


def locate_proposal(state: str, notice: str = "", *, is_held: bool = False) -> Position | None:
    """Return a proposal's position; None for a draft and for one that was withdrawn, merged or lapsed.

    `notice` is ``running`` or ``over`` once the notice that it waits for is posted.
    """
    position = _PROPOSALS.get(state)
    if position is None or position.state != "now":
        return position
    if notice == "over" and not is_held:
        return Position(position.at + 2, "next")
    return Position(position.at + bool(notice), "held" if is_held else "now")


def locate_delivery(state: str, *, is_direct: bool) -> Position:
    """Return a project's position in the procedure.

    A direct project, which is urgent or imported, had no discussion or disclosure here.
    """
    skipped = range(EXECUTE) if is_direct else ()
    return Position(AFTER if state == "past" else EXECUTE, state, skipped)

"""Tie-breaking rules, and the report of a tie that affected the winners."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Literal

from micro_projects.voting.counting.round_data import Number, Project

TieRule = Literal["file", "cost", "id", "lot"]

Key = tuple[Any, ...]
"""A sort key for projects; comparable only with keys from the same tie-breaking rule."""

DRAWN = 0
UNDRAWN = 1
SUPPOSED = 2


@dataclass(frozen=True, slots=True)
class Ties:
    """A tie-breaking rule.

    Files use ``file`` (file order), ``cost`` (lower cost, more votes, id) or ``id``. Rounds use ``lot``: lower
    cost, then the public random draw.

    `lot`: project id → drawn rank. Empty until a count needs it; the draw is held only then, after closing. Raises
    ValueError if two projects share a rank.
    `reported`: whether to find the ties that mattered. Under Equal Shares this takes up to sixty recounts, so it is
    switched off when only the winners are needed.
    `joint`: whether to also report a draw that matters only through a purchase and the completion combined. Off
    when recounting a published result, which stands as published.
    """

    rule: TieRule = "file"
    lot: Mapping[str, int] = field(default_factory=dict)
    reported: bool = True
    joint: bool = True

    def __post_init__(self) -> None:
        if len(set(self.lot.values())) != len(self.lot):
            raise ValueError("two projects have the same rank in the lot")

    def key(self, project: Project, cost: Number, votes: int, place: int, supposed: bool = False) -> Key:
        """Return the sort key that orders `project`, at `cost`, among tied projects.

        Projects not yet drawn come last among equal costs, provisionally by id. A `supposed` (counterfactual)
        project loses any draw that was not held, so that claims about it hold for every draw.
        """
        if self.rule == "file":
            return (place,)
        if self.rule == "cost":
            return (cost, -votes, project.id)
        if self.rule == "id":
            return (project.id,)
        if (rank := self.lot.get(project.id)) is not None:
            return (cost, DRAWN, rank, "")
        return (cost, SUPPOSED if supposed else UNDRAWN, 0, project.id)


@dataclass(frozen=True, slots=True)
class Tie:
    """A tie that affected the winners: the order used and an alternative order with a different result.

    `funded` and `other_funded` are the tied projects funded under each order. `decided_by` is the tie-breaking rule
    (``cost`` or ``lot`` in a round). `undrawn`: a random draw is still needed, so the order is provisional.

    Under Equal Shares, `score` is the tied effective vote count 1/ρ, and the funded lists also name other projects
    that the order affects. If several successive ties are needed to change the result, `order` holds the projects
    of all of them and `score` is the first one's.
    """

    score: Number
    decided_by: TieRule
    order: tuple[str, ...]
    funded: tuple[str, ...]
    other_order: tuple[str, ...]
    other_funded: tuple[str, ...]
    undrawn: bool = False

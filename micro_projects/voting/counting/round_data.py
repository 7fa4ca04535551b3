"""The input of a count, as plain values: projects, distinct ballots with multiplicities, and the budget.

Amounts are integers in the smallest unit (fen in a round) or exact fractions (a file with decimals), never floats.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from fractions import Fraction
from itertools import chain
from math import lcm
from operator import itemgetter
from typing import Literal, NamedTuple

Number = int | Fraction
"""An exact amount, score or number of points."""

Form = Literal["approval", "ranked", "points"]
"""How a ballot is scored. Budgeted approval and choose-1 count as ``approval``."""


@dataclass(frozen=True, slots=True)
class Project:
    """A project on the ballot. A `withdrawn` project stays listed but is never funded."""

    id: str
    cost: Number
    name: str = ""
    withdrawn: bool = False


class Ballot(NamedTuple):
    """One voter's choices: project ids (by preference if ranked) and, on a points ballot, the points for each."""

    projects: tuple[str, ...]
    points: tuple[Number, ...] = ()


@dataclass(frozen=True, slots=True)
class RoundData:
    """The complete input of a counting rule. `projects` are in list or file order.

    `ballots` pairs each distinct ballot with the number of voters who cast it. `borda_top` is the Borda score of a
    first preference; if None, it is each ballot's own length, as in published files. Raises ValueError for
    inconsistent data, which is a programming error.
    """

    projects: tuple[Project, ...]
    ballots: tuple[tuple[Ballot, int], ...]
    budget: Number
    form: Form = "approval"
    borda_top: int | None = None

    def __post_init__(self) -> None:
        ids = {project.id for project in self.projects}
        if len(ids) != len(self.projects):
            raise ValueError("two projects have the same id")
        min_count = min(map(itemgetter(1), self.ballots), default=1)
        chosen_ids = chain.from_iterable(ballot.projects for ballot, _ in self.ballots)
        if self.form == "approval" and min_count > 0 and ids.issuperset(chosen_ids):
            return  # Fast path: the checks below have passed in bulk.
        for ballot, times in self.ballots:
            if times < 1 or not ids.issuperset(ballot.projects):
                raise ValueError(f"a ballot names an unknown project or is cast {times} times: {ballot}")
            if self.form == "points" and len(ballot.points) != len(ballot.projects):
                raise ValueError(f"a ballot needs as many points as projects: {ballot}")
            if self.form == "ranked" and self.borda_top and len(ballot.projects) > self.borda_top:
                raise ValueError(f"a ballot ranks more than it may: {ballot}")

    @property
    def cast(self) -> int:
        return sum(map(itemgetter(1), self.ballots))

    @property
    def step(self) -> Number:
        """The unit that divides the budget and every cost: 1 over their common denominator."""
        amounts = [self.budget, *(project.cost for project in self.projects)]
        denominator = lcm(*(amount.denominator for amount in amounts))
        return 1 if denominator == 1 else Fraction(1, denominator)


def distinct(ballots: Iterable[Ballot]) -> tuple[tuple[Ballot, int], ...]:
    """Group equal ballots into (ballot, count) pairs, sorted so that the casting order is not revealed."""
    return in_order(Counter(ballots))


def in_order(times: Mapping[Ballot, int]) -> tuple[tuple[Ballot, int], ...]:
    """Return (ballot, count) pairs sorted by ballot content."""
    return tuple(sorted(times.items(), key=lambda item: (item[0].projects, item[0].points)))

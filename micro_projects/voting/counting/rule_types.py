"""The values passed to and from a counting rule: `Rule`, `ScoredRound` and `Allocation`."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from fractions import Fraction

from micro_projects.voting.counting.budget_state import AllocationStep, BudgetState, Terms
from micro_projects.voting.counting.equal_shares.trace import Trace
from micro_projects.voting.counting.round_data import Number, Project, RoundData
from micro_projects.voting.counting.ties import Key, Tie, Ties


@dataclass(frozen=True, slots=True)
class Rule:
    """A counting rule and the parameters frozen with it.

    `min_score`: the threshold for ``greedy_threshold``, and for ``greedy_no_skip`` if set.
    `exclusive`: group name → project ids of which at most one is funded.
    `overshoot`: the fraction of the budget by which the last funded project may exceed what remains.
    `step`: the Add1 increment of the per-voter budget, in the data's amounts (default 1).
    `whole`: Add1's first per-voter budget is rounded down to a multiple of this, so that a file in yuan and a round
    in fen agree.

    Raises ValueError if `overshoot` is negative or `step` or `whole` is not positive.
    """

    name: str
    min_score: Number | None = None
    exclusive: Mapping[str, frozenset[str]] = field(default_factory=dict)
    overshoot: Fraction = Fraction(0)
    step: Number | None = None
    whole: Number = 1

    def __post_init__(self) -> None:
        if self.overshoot < 0:
            raise ValueError("an overshoot allowance cannot be negative")
        if self.step is not None and self.step <= 0:
            raise ValueError("a step must be more than nothing")
        if self.whole <= 0:
            raise ValueError("a start is a whole number of something")

    def groups(self) -> dict[str, tuple[str, ...]]:
        """Map each project id to the sorted names of its exclusive groups."""
        groups_by_project: dict[str, list[str]] = {}
        for group in sorted(self.exclusive):
            for project in self.exclusive[group]:
                groups_by_project.setdefault(project, []).append(group)
        return {project: tuple(groups) for project, groups in groups_by_project.items()}


@dataclass(frozen=True, slots=True)
class ScoredRound:
    """A round with votes and scores computed, before allocation. `places`: project id → index in the data."""

    data: RoundData
    rule: Rule
    ties: Ties
    votes: Mapping[str, int]
    scores: Mapping[str, Number]
    places: Mapping[str, int]

    def key(self, project: Project) -> Key:
        """Return the project's ranking sort key: higher score first, then the tie-breaking rule."""
        tie = self.ties.key(project, project.cost, self.votes[project.id], self.places[project.id])
        return (-self.scores[project.id], *tie)

    def supposed_key(self, project: Project, more: int = 0, cost: Number | None = None) -> Key:
        """Return the sort key that the project would have.

        Suppose `more` points or another `cost`. In an approval round a point is also a vote.
        """
        votes = self.votes[project.id] + (more if self.data.form == "approval" else 0)
        assumed_cost = project.cost if cost is None else cost
        tie = self.ties.key(project, assumed_cost, votes, self.places[project.id], supposed=True)
        return (-(self.scores[project.id] + more), *tie)

    def ranked(self) -> list[Project]:
        """Return the projects that are not withdrawn, in rank order."""
        return sorted((project for project in self.data.projects if not project.withdrawn), key=self.key)


@dataclass(frozen=True, slots=True)
class Allocation:
    """The result of a counting rule.

    `turns`: one step per project, in the order considered. `purses[i]` (greedy rules only): the budget state before
    project i of those above the threshold, plus a final one. `trace`: the record of an Equal Shares count, else
    None.
    """

    winners: tuple[str, ...]
    spent: Number
    turns: tuple[AllocationStep, ...]
    ties: tuple[Tie, ...]
    threshold: Number | None = None
    terms: Terms | None = None
    contest: tuple[Project, ...] = ()
    purses: tuple[BudgetState, ...] = ()
    trace: Trace | None = None

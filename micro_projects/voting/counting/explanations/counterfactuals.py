"""Greedy counterfactuals: the extra votes, or the highest cost, at which a project would have been funded.

A project does not affect those ranked before it, so one pass over all the others shows at which positions it would
be funded; the later the position, the less budget remains. Both answers are searches in that pass. They are exact
and tight: one step short, the project is not funded.

The other projects and the number of ballots stay unchanged. In an approval round, extra votes therefore come only
from voters who did not choose the project, and a threshold derived from the ballot count stays the same. Where
ballots give points, the answer is in points.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Sequence
from dataclasses import dataclass
from math import ceil

from micro_projects.voting.counting.budget_state import BudgetState, Terms, spend
from micro_projects.voting.counting.round_data import Number, Project, RoundData
from micro_projects.voting.counting.rule_types import ScoredRound
from micro_projects.voting.counting.ties import Key


@dataclass(frozen=True, slots=True)
class PassWithoutProject:
    """A greedy pass without one project: the others' sort keys, and the budget state before each and at the end."""

    terms: Terms
    keys: list[Key]
    purses: list[BudgetState]

    def funds(self, project: Project, place: int, cost: Number) -> bool:
        """Return whether `project` would be funded at `cost` if `place` other projects were ranked before it."""
        return self.purses[place].look(self.terms, project.id, cost).funded


def count_non_supporters(data: RoundData) -> dict[str, int]:
    """Return, for each project, the number of ballots that do not name it: the most extra votes it could get."""
    counts = dict.fromkeys((project.id for project in data.projects), data.cast)
    for ballot, times in data.ballots:
        for project in set(ballot.projects):
            counts[project] -= times
    return counts


class WhatIf:
    """Counterfactual queries on a greedy pass, all else unchanged.

    `contest`: the projects in rank order. `purses`: the budget state before each and at the end. `least`: the score
    threshold. `choosing`: each extra point is also an extra voter, as is always so for approval ballots.
    """

    def __init__(
        self,
        standing: ScoredRound,
        terms: Terms,
        contest: Sequence[Project],
        purses: Sequence[BudgetState],
        least: Number | None = None,
        *,
        choosing: bool = False,
    ) -> None:
        """Prepare what-if queries on a greedy count of `standing` under the funding constraints `terms`.

        `contest` lists the projects in rank order and `purses` the budget state before each and at the end. `least`
        is the score threshold; `choosing` means that each extra point is also an extra voter.
        """
        self.standing = standing
        self.least = least
        self.step = standing.data.step
        self._choosing = choosing or standing.data.form == "approval"
        self._others = count_non_supporters(standing.data) if self._choosing else {}
        self._terms = terms
        self._contest = list(contest)
        self._purses = list(purses)
        self._keys = [self.standing.key(project) for project in self._contest]
        self._places = {project.id: position for position, project in enumerate(self._contest)}

    def without(self, project: Project) -> PassWithoutProject:
        """Return the greedy pass without `project`, recomputing only the part after it, and only if needed."""
        position = self._places.get(project.id)
        if position is None:  # Withdrawn or below the threshold, so never considered.
            return PassWithoutProject(self._terms, self._keys, self._purses)
        before = self._purses[: position + 1]
        after = self._purses[position + 2 :]
        if self._purses[position + 1] is not self._purses[position]:  # Its step changed the budget state.
            after = spend(self._purses[position], self._terms, self._contest[position + 1 :])[1][1:]
        return PassWithoutProject(
            self._terms, self._keys[:position] + self._keys[position + 1 :], before + after
        )

    def more(self, project: Project, others: PassWithoutProject) -> int | None:
        """Return the fewest extra voters (or points) with which `project` would be funded.

        None if it is withdrawn, costs more than the whole budget allows, or would lose even with every voter's
        support.
        """
        positions = range(len(others.purses))
        first_unfunded = bisect_left(
            positions, True, key=lambda position: not others.funds(project, position, project.cost)
        )
        if project.withdrawn or not first_unfunded:
            return None
        score = self.standing.scores[project.id]
        extra = 0 if self.least is None else max(0, ceil(self.least - score))
        if first_unfunded < len(
            positions
        ):  # It must outrank the first project that leaves too little for it.
            rival = others.keys[first_unfunded - 1]
            extra = max(extra, ceil(-rival[0] - score))
            if self._supposed(project, extra) > rival:
                extra += 1
        return extra if not self._choosing or extra <= self._others[project.id] else None

    def _supposed(self, project: Project, extra: int) -> Key:
        """Return the project's sort key with `extra` extra points, counted as voters too if `choosing` is set."""
        scored = self.standing
        votes = scored.votes[project.id] + (extra if self._choosing else 0)
        tie = scored.ties.key(project, project.cost, votes, scored.places[project.id], supposed=True)
        return (-(scored.scores[project.id] + extra), *tie)

    def highest_cost(self, project: Project, others: PassWithoutProject) -> Number | None:
        """Return a multiple of the data's unit; None if it is withdrawn or no positive cost would do."""
        if project.withdrawn or (self.least is not None and self.standing.scores[project.id] < self.least):
            return None
        start = others.purses[0]
        low = 0
        high = int((start.remaining + start.allowance) // self.step) + 1
        # Bisect: a lower cost never ranks later or needs more. Funded at low, not at high.
        while high - low > 1:
            middle = (low + high) // 2
            cost = middle * self.step
            position = bisect_left(others.keys, self.standing.supposed_key(project, cost=cost))
            if others.funds(project, position, cost):
                low = middle
            else:
                high = middle
        return low * self.step if low else None

"""Budget bookkeeping for a greedy rule: what remains, and whether the next project is funded from it."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Literal

from micro_projects.voting.counting.round_data import Number, Project

Outcome = Literal[
    "funded",
    "funded_over",
    "too_dear",
    "after_stop",
    "excluded",
    "below_threshold",
    "withdrawn",
    "bought",
    "bought_over",
    "unaffordable",
    "completed",
    "completed_over",
]
"""What happened to a project in a count.

Under Equal Shares it is ``bought`` by its supporters, ``unaffordable`` for them, or ``completed`` (or ``too_dear``)
in the greedy completion. The suffix ``_over`` means that the overshoot allowance was used.
"""

FUNDED: tuple[Outcome, ...] = (
    "funded",
    "funded_over",
    "bought",
    "bought_over",
    "completed",
    "completed_over",
)


@dataclass(frozen=True, slots=True)
class AllocationStep:
    """What happened to one project. `remaining` is the budget left when it was considered.

    `by`: the project at which a no-skip count stopped, or the one funded from its exclusive `group`.
    """

    project: str
    outcome: Outcome
    remaining: Number
    by: str = ""
    group: str = ""

    @property
    def funded(self) -> bool:
        return self.outcome in FUNDED


@dataclass(frozen=True, slots=True)
class Terms:
    """The fixed parameters of a greedy pass. `groups`: project id → its exclusive groups."""

    no_skip: bool
    groups: Mapping[str, tuple[str, ...]]


@dataclass(frozen=True, slots=True)
class BudgetState:
    """The state of a greedy pass between two projects.

    The overshoot `allowance` is used once: the first project that fits only with it is funded, leaving nothing for
    later ones. `taken`: exclusive group → the project funded from it. `stopped_by`: the project that ended a
    no-skip count.
    """

    remaining: Number
    allowance: Number = 0
    stopped_by: str = ""
    taken: Mapping[str, str] = field(default_factory=dict)

    def look(self, terms: Terms, project: str, cost: Number) -> AllocationStep:
        """Return what a greedy count would do with `project` at `cost`, without changing the state."""
        if self.stopped_by:
            return AllocationStep(project, "after_stop", self.remaining, by=self.stopped_by)
        for group in terms.groups.get(project, ()):
            if group in self.taken:
                return AllocationStep(project, "excluded", self.remaining, by=self.taken[group], group=group)
        if cost <= self.remaining:
            return AllocationStep(project, "funded", self.remaining)
        if cost <= self.remaining + self.allowance:
            return AllocationStep(project, "funded_over", self.remaining)
        return AllocationStep(project, "too_dear", self.remaining)

    def after(self, terms: Terms, turn: AllocationStep, cost: Number) -> BudgetState:
        """Return the budget state after applying the step `turn`; the identical object if nothing changed."""
        if turn.outcome == "too_dear" and terms.no_skip:
            return replace(self, stopped_by=turn.project)
        if not turn.funded:
            return self
        groups = terms.groups.get(turn.project, ())
        taken_groups = {**self.taken, **dict.fromkeys(groups, turn.project)} if groups else self.taken
        if turn.outcome == "funded_over":
            return replace(self, remaining=0, allowance=0, taken=taken_groups)
        return replace(self, remaining=self.remaining - cost, taken=taken_groups)


def spend(
    purse: BudgetState, terms: Terms, projects: Iterable[Project]
) -> tuple[list[AllocationStep], list[BudgetState]]:
    """Return each project's step and the budget states from `purse` on, one more than the steps."""
    steps: list[AllocationStep] = []
    states = [purse]
    for project in projects:
        step = purse.look(terms, project.id, project.cost)
        purse = purse.after(terms, step, project.cost)
        steps.append(step)
        states.append(purse)
    return steps, states

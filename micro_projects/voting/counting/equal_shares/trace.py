"""The exact record of an Equal Shares count, from which every step can be explained and verified.

`Allocation.trace` is a `Trace` under the Equal Shares rules and None under the greedy rules. Every voter starts
with `start`. At each purchase a supporter pays `price`, or their whole balance if that is less, so every balance
follows from `purchases`. `flows.py` derives each project's `SupporterFunds`.
"""

from __future__ import annotations

from dataclasses import dataclass
from fractions import Fraction

from micro_projects.voting.counting.budget_state import BudgetState, Terms
from micro_projects.voting.counting.round_data import Number, Project


@dataclass(frozen=True, slots=True)
class Purchase:
    """One project bought by its supporters.

    `rho`: the price per unit of cost, the least ρ with Σ min(balance, ρ·cost) = cost over its supporters.
    `price`: ρ·cost, paid by each supporter who had that much.
    `full`: the number of voters who paid `price`.
    `part`: the number who paid their whole, smaller, non-zero balance.

    A project of cost 0 is bought at ρ = 0.
    """

    project: str
    cost: Number
    rho: Fraction
    price: Fraction
    full: int
    part: int

    @property
    def effective_votes(self) -> Fraction | None:
        """The effective vote count 1/ρ: how many voters paying equally would give the same price. None if ρ is 0."""
        return 1 / self.rho if self.rho else None


@dataclass(frozen=True, slots=True)
class Completion:
    """The greedy completion.

    `contest` has the projects in rank order; `purses` the budget before each, plus a final one.
    """

    contest: tuple[Project, ...]
    purses: tuple[BudgetState, ...]
    terms: Terms


@dataclass(frozen=True, slots=True)
class Trace:
    """The record of an Equal Shares count.

    `voters`: n, the number of counted ballots, including empty ones.
    `start`: the per-voter budget: budget/n, or for Add1 that rounded down to `Rule.whole` plus raises·step.
    `purchases`: in order.
    `raises`: the number of Add1 steps; 0 without Add1.
    `step`: the Add1 increment in the data's amounts; None without Add1.
    `dearer`: the over-budget cost of the outcome one Add1 step further; None without Add1, or if more money could
    have bought nothing more.
    `completion`: the greedy completion, or None.
    """

    voters: int
    start: Fraction
    purchases: tuple[Purchase, ...]
    raises: int = 0
    step: Number | None = None
    dearer: Number | None = None
    completion: Completion | None = None


@dataclass(frozen=True, slots=True)
class SupporterFunds:
    """The money of one project's supporters, where start = left + Σ paid exactly.

    `votes` counts supporters: a voter who names the project twice counts once, and one who gives it no positive
    points not at all. `paid` has one amount per purchase, in order; for the project's own purchase that is its
    cost.
    """

    project: str
    votes: int
    start: Fraction
    paid: tuple[Fraction, ...]
    left: Fraction
